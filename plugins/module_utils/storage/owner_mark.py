# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The mark with which a cluster claims its prefix in an object store.

HoraeDB's object paths don't contain the cluster's name, and every cluster is called defaultCluster. Two clusters with the
same prefix overwrite each other's files without an error.
"""

from __future__ import annotations

import json
from typing import Any, Dict, Mapping, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.connection import StorageAnswer

# The content of a mark that can't be read. It never matches our cluster.
UNREADABLE: Dict[str, Any] = {"cluster": "?", "members": {}}


def mark_of(
    topology: Topology, machines: Mapping[str, str], running: Mapping[str, str], place: str, kafka: str, stored_mark: Optional[Mapping[str, Any]]
) -> Dict[str, Any]:
    """Return the mark that this cluster should have.

    machines: host -> digest of its machine ID, if known. Other hosts keep the values of the present mark.
    running: host -> the peer URL with which its member runs. It differs from the inventory's until move.yml has run.
    place: bucket and prefix. They show the origin of a mark that was copied with the objects.
    kafka: ID of the Kafka cluster with the WAL, empty if unknown.
    """
    before = dict((stored_mark or {}).get("members") or {})
    own = {member.host: machines.get(member.host) or before.get(member.peer_url, "") for member in topology.members}
    # Keep a member's former URLs, so that an interrupted move can be undone and the run after a move has nothing to change.
    members = {url: machine for url, machine in before.items() if machine and machine in own.values()}
    members.update((running[host], machine) for host, machine in own.items())
    members.update((member.peer_url, own[member.host]) for member in topology.members)
    return {"cluster": topology.cluster, "members": members, "place": place, "kafka": kafka or (stored_mark or {}).get("kafka", "")}


def is_ours(topology: Topology, machines: Mapping[str, str], running: Mapping[str, str], stored_mark: Mapping[str, Any]) -> bool:
    """Return True if the mark has the cluster's name and one of its members, by present or future URL and machine ID.

    The URL isn't enough, because addresses repeat between closed networks.
    """
    if stored_mark.get("cluster") != topology.cluster:
        return False
    members = stored_mark.get("members") or {}
    for member in topology.members:
        machine = machines.get(member.host, "")
        recorded = [members[url] for url in (member.peer_url, running[member.host]) if url in members]
        if any(not machine or not recorded_machine or machine == recorded_machine for recorded_machine in recorded):
            return True
    return False


def described(stored_mark: Mapping[str, Any]) -> str:
    """Describe the mark's cluster for a message."""
    members = ", ".join(sorted(stored_mark.get("members") or {})) or "unknown members"
    return "cluster %s with %s" % (stored_mark.get("cluster"), members)


def to_bytes(mark: Mapping[str, Any]) -> bytes:
    return (json.dumps(mark, sort_keys=True, indent=1) + "\n").encode()


def of_answer(answer: StorageAnswer) -> Optional[Dict[str, Any]]:
    """Return the mark in an answer, or None if there is none."""
    if answer.status == 404:
        return None
    try:
        stored_mark = json.loads(answer.body)
    except ValueError:
        return dict(UNREADABLE)
    if not isinstance(stored_mark, dict) or not isinstance(stored_mark.get("members"), dict):
        return dict(UNREADABLE)
    members = {str(url): str(machine) for url, machine in stored_mark["members"].items()}
    # Marks from before 0.6.0 contain neither their place nor their Kafka cluster.
    return {"cluster": str(stored_mark.get("cluster")), "members": members, **{key: str(stored_mark.get(key, "")) for key in ("place", "kafka")}}
