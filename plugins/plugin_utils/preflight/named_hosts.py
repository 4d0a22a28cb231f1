# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Keep the addresses of a cluster that release 0.6.0 or earlier has deployed with ansible_ssh_host. Pure.

These releases only used that variable for the first host of a run. All other daemons got their inventory names as addresses.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace

from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology

# The values in HostState.runs with addresses. Each host lists all members, and a keeper all data nodes.
KEYS = ("initial-cluster", "node.addr", "cluster_deployment.etcd_client.server_addrs", "asks", "nodes")


def with_deployed_names(topology: Topology, runs: Mapping[str, Mapping[str, Mapping[str, str]]]) -> Topology:
    """Replace addresses by inventory names if a checked host shows that the cluster uses them. runs: HostState.runs by host."""
    texts = [values.get(key, "") + ":" for daemons in runs.values() for values in daemons.values() for key in KEYS]
    in_use = set(re.findall(r"([\w.-]+):", " ".join(texts)))
    processes: list[Member | Node] = [*topology.members, *topology.nodes]
    names = {process.address: process.host for process in processes if process.has_ssh_address and process.address not in in_use}
    if in_use.isdisjoint(names.values()):
        return topology

    def rename(text: str) -> str:
        return re.sub(r"[\w.-]+", lambda match: names.get(match[0], match[0]), text)

    members = tuple(replace(m, address=rename(m.address), client_url=rename(m.client_url), peer_url=rename(m.peer_url)) for m in topology.members)
    nodes = tuple(
        replace(n, address=rename(n.address), server_addr=rename(n.server_addr), meta_addr=rename(n.meta_addr), etcd_addrs=tuple(map(rename, n.etcd_addrs)))
        for n in topology.nodes
    )
    return replace(topology, members=members, nodes=nodes)
