# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Summarise the state of a cluster: its daemons, leader, shards and problems."""

from __future__ import annotations

from typing import Any, Dict

from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import (
    READY,
    MemberStatus,
    NodeStatus,
    Observation,
    shards_by_host,
)
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology

# Number of the most recent cures in the summary.
CURES = 5


def summary(topology: Topology, observation: Observation) -> Dict[str, Any]:
    """Return the summary as JSON types."""
    entry = observation.cluster.entry if observation.cluster else None
    shards = shards_by_host(topology, observation)
    problems = [str(problem) for problem in checks.problems(topology, observation)]
    members = {m.host: observation.member(m.host) or MemberStatus(m.host) for m in topology.members}
    nodes = {n.host: observation.node(n.host) or NodeStatus(n.host) for n in topology.nodes}
    downtimes = observation.cluster.downtimes if observation.cluster else {}
    serving = [node for node in topology.nodes if checks.node_problem(topology, observation, node.host) is None]
    lacking = {host: [shard for shard in shards[host] if (node.shards or {}).get(shard) != READY] for host, node in nodes.items()}
    return {
        "cluster": topology.cluster,
        "topology_type": entry.topology_type if entry else topology.topology_type,
        "healthy": not problems,
        "simulator": observation.simulator,
        "leader": observation.leader,
        "shard_total": entry.shard_total if entry else topology.shard_total,
        "members": {
            m.host: {
                "name": m.name,
                "address": m.api.url,
                "healthy": checks.member_problem(topology, observation, m.host) is None,
                "state": members[m.host].state.value,
                "leads": m.host == observation.leader,
                "version": members[m.host].version,
                "etcd_version": members[m.host].etcd_version,
            }
            for m in topology.members
        },
        "nodes": {
            n.host: {
                "name": n.name,
                "address": n.http.url,
                "healthy": n in serving and not lacking[n.host],
                "shards": list(shards[n.host]),
                "lacks": lacking[n.host],
                "version": nodes[n.host].version,
                "downtime": str(downtimes[n.host]) if n.host in downtimes else None,
            }
            for n in topology.nodes
        },
        "cures": [str(cure) for cure in (observation.cluster.cures if observation.cluster else ())[-CURES:]],
        "endpoint": serving[0].http.url if serving else None,
        "problems": problems,
    }


def query(endpoint: str, needs_login: bool) -> str:
    """Return a shell command that reads the table of the write-read test. SHOW TABLES would only list the tables of one data node.

    curl prompts for the password.
    """
    return "curl -s %s-d 'SELECT * FROM horaedb_cluster_smoke' %s/sql" % ("-u USER " if needs_login else "", endpoint)
