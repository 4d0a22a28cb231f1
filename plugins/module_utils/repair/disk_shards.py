# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Find the former data nodes of forgotten shards without an assignment record: from the nodes' reports and the files on their disks.

HoraeDB creates a segment for every shard that it opens, so an empty segment proves nothing.
"""

from __future__ import annotations

import os
import stat
from dataclasses import dataclass
from typing import Any, Dict, Iterator, List, Mapping, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import LOGS, NUMBER, SEGMENT
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.segment import HEADER
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import READY, Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import shards_are, shards_text

# Bytes after the header in which the first record begins.
RECORD = 4096

# Inventory host -> shards with files on its disk.
Evidence = Mapping[str, Sequence[int]]


@dataclass(frozen=True)
class Proposal:
    """Proposed data nodes for lost shards. `shards`: shard -> inventory host, if there is a likely one. `reasons`: the evidence, one sentence each."""

    shards: Mapping[int, str]
    sure: bool
    reasons: Tuple[str, ...]

    def to_dict(self) -> Dict[str, Any]:
        return {"shards": {str(shard): host for shard, host in sorted(self.shards.items())}, "sure": self.sure, "why": list(self.reasons)}


class DiskEmpty(Failure):
    """The data directory doesn't exist, for example on a new disk. The text names it."""

    kind = "disk.empty"


class DiskUnreadable(Failure):
    """The data directory can't be read, so it may contain data. The text names the directory and the reason."""

    kind = "disk.unreadable"


def on_disk(folder: str) -> Dict[int, List[str]]:
    """Return shard -> directories below the WAL's `folder` that contain its data. Raises DiskEmpty or DiskUnreadable."""
    try:
        return _scan_logs(folder)
    except OSError as error:
        # A file that disappears during the scan doesn't mean that the disk is new.
        if isinstance(error, FileNotFoundError) and error.filename == folder:
            raise DiskEmpty("there is no data directory %s" % folder) from error
        raise DiskUnreadable("the data directory can't be read: %s: %s" % (error.filename, error.strerror)) from error


def _scan_logs(folder: str) -> Dict[int, List[str]]:
    directories: Dict[int, List[str]] = {}
    for log in LOGS:
        parent = os.path.join(folder, log)
        for name in sorted(os.listdir(parent)) if log in os.listdir(folder) else ():
            path = os.path.join(parent, name)
            # Not str.isdigit(), which accepts other scripts' digits. HoraeDB writes no leading zeros.
            numbered = NUMBER.fullmatch(name) and stat.S_ISDIR(os.stat(path).st_mode)
            if numbered and any(_has_data(os.path.join(path, entry)) for entry in os.listdir(path)):
                directories.setdefault(int(name), []).append(path)
    return directories


def _has_data(path: str) -> bool:
    """Return True if the file contains data of a shard. Don't use os.path here: it reports unreadable files as missing."""
    file_stat = os.stat(path)
    if not stat.S_ISREG(file_stat.st_mode) or not file_stat.st_size:
        return False
    segment = SEGMENT.fullmatch(os.path.basename(path))
    if segment is None or int(segment.group(1)):
        # HoraeDB creates a second segment only when the first one is full.
        return True
    with open(path, "rb") as stream:
        stream.seek(len(HEADER))
        return any(stream.read(RECORD))


def tables(topology: Topology, observation: Observation, shards: Sequence[int], timeout: float) -> Dict[int, int]:
    """Return shard -> number of its tables in HoraeMeta. Raises http.CallFailed."""
    leader = topology.member(observation.leader or "")
    if leader is None:
        return {}
    shard_tables = HoraeMeta(leader.api, Client(timeout)).tables(topology.cluster, shards)
    return {shard: len(shard_tables[shard]) for shard in shards if shard in shard_tables}


def propose(
    topology: Topology,
    observation: Observation,
    shards: Sequence[int],
    evidence: Evidence,
    table_counts: Optional[Mapping[int, int]] = None,
    history: Optional[Mapping[int, str]] = None,
) -> Proposal:
    """Propose a data node for each lost shard. table_counts: shard -> number of its tables; a shard without tables can go to any node.
    history: shard -> inventory host that had it last in HoraeMeta's shard map. It is proposed if the files don't name one host.

    The proposal is only sure if every data node was checked, each shard was found on exactly one of them, and the files of the
    mapped shards are on their nodes. Otherwise shards have moved before, and some files may be outdated.
    """
    return _Proposer(topology, observation, evidence, table_counts or {}, history or {}).propose(shards)


def misplaced(assignment: Mapping[int, str], evidence: Evidence) -> Tuple[str, ...]:
    """Return a message for each shard that is assigned to a node without its files, while another node has them. assignment: shard -> inventory host."""
    messages = []
    for shard, host in sorted(assignment.items()):
        others = [other for other, numbers in sorted(evidence.items()) if shard in map(int, numbers)]
        if others and host in evidence and host not in others:
            details = (shard, ", ".join(others), host)
            messages.append("the files of shard %d are on %s, but horaedb_assignment_file assigns it to %s. Correct the file" % details)
    return tuple(messages)


class _Proposer:
    def __init__(self, topology: Topology, observation: Observation, evidence: Evidence, table_counts: Mapping[int, int], history: Mapping[int, str]) -> None:
        self._topology = topology
        self._nodes = observation.nodes
        self._view = (observation.cluster.view if observation.cluster else None) or {}
        self._table_counts = table_counts
        self._history = history
        self._hosts_with_files: Dict[int, List[str]] = {}
        for host, numbers in sorted(evidence.items()):
            for number in numbers:
                self._hosts_with_files.setdefault(int(number), []).append(host)
        self._checked_hosts = set(evidence)
        self._places: Dict[int, str] = {}
        self._reasons: List[str] = []
        self._doubts: List[str] = []

    def propose(self, shards: Sequence[int]) -> Proposal:
        unreported = [shard for shard in shards if not self._place_by_report(shard)]
        without_files = [shard for shard in unreported if not self._place_by_files(shard)]
        for shard in without_files:
            self._place_without_files(shard)
        for shard in (shard for shard in shards if shard in self._history):
            self._places.setdefault(shard, self._history[shard])
            self._reasons.append("shard %d: the history of the shard map has it last on %s" % (shard, self._history[shard]))
        if unreported:
            self._doubts += self._gaps()
            self._doubts += self._contradictions()
        sure = not self._doubts and set(self._places) == set(shards)
        return Proposal(self._places, sure, (*self._reasons, *("in doubt: " + doubt for doubt in self._doubts)))

    def _place_by_report(self, shard: int) -> bool:
        """Place a shard on the node that serves it."""
        ready = [state.host for state in self._nodes if (state.shards or {}).get(shard) == READY]
        if len(ready) == 1:
            self._places[shard] = ready[0]
            self._reasons.append("shard %d: data node %s reports it as Ready" % (shard, ready[0]))
        elif ready:
            self._doubts.append("shard %d: several data nodes report it as Ready: %s" % (shard, ", ".join(ready)))
        return bool(ready)

    def _place_by_files(self, shard: int) -> bool:
        hosts = self._hosts_with_files.get(shard, [])
        if len(hosts) == 1:
            self._places[shard] = hosts[0]
            self._reasons.append("shard %d: only %s has its files" % (shard, hosts[0]))
        elif hosts:
            self._doubts.append("shard %d: several hosts have files of it, some of which may be outdated: %s" % (shard, ", ".join(hosts)))
        return bool(hosts)

    def _place_without_files(self, shard: int) -> None:
        if self._table_counts.get(shard) == 0:
            host = self._places[shard] = self._history.get(shard) or self._least_loaded_host()
            self._reasons.append("shard %d: it has no tables and no files, so %s can take it" % (shard, host))
        elif shard in self._table_counts:
            self._doubts.append("shard %d: it has %d tables, but no host has files of it" % (shard, self._table_counts[shard]))
        else:
            self._doubts.append("shard %d: no host has files of it" % shard)

    def _least_loaded_host(self) -> str:
        load = {node.host: sum(node.name in names for names in self._view.values()) for node in self._topology.nodes}
        for host in self._places.values():
            load[host] += 1
        return min(load, key=lambda host: (load[host], host))

    def _gaps(self) -> Iterator[str]:
        missing = [node.host for node in self._topology.nodes if node.host not in self._checked_hosts]
        if missing:
            yield "the disks of %s weren't checked" % ", ".join(missing)
        foreign = [shard for shard in self._hosts_with_files if shard >= self._topology.shard_total]
        if foreign:
            yield "there are also files of %s, but the cluster has only %d shards. They may belong to another cluster" % (
                shards_text(sorted(foreign)),
                self._topology.shard_total,
            )

    def _contradictions(self) -> Iterator[str]:
        """Compare the mapped shards with the files, which shows whether the files can be trusted."""
        for shard, names in sorted(self._view.items()):
            node = self._topology.node_named(names[0]) if len(names) == 1 else None
            elsewhere = [host for host in self._hosts_with_files.get(shard, []) if node is not None and host != node.host]
            if node is not None and elsewhere:
                yield "%s mapped to %s, but %s also has files of it: shards were moved in this cluster" % (
                    shards_are([shard]),
                    checks.node_label(node),
                    ", ".join(elsewhere),
                )
