# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Choose the shards to move between the data nodes of a static cluster. Pure."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Collection, Dict, List, Mapping, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure

MIB = 1 << 20
# Added to each shard's size: one segment of its log, by which the size varies anyway. Small shards are therefore spread by their number.
BASE = 64 * MIB
# Differences below this share of the average aren't worth a move.
TOLERANCE = 0.1
# Bytes that stay free on a target, for the logs of its own shards.
RESERVE = 256 * MIB


class MoveFailed(Failure):
    """A shard can't be moved. The text contains the reason and the remedy."""

    kind = "rebalance.failed"


@dataclass(frozen=True)
class PlannedMove:
    """A move between two inventory hosts. size and free: bytes of the shard, and bytes on the target's disk after the move."""

    shard: int
    source: str
    target: str
    size: int
    free: int


def parse_moves(text: str, shards: Collection[int], hosts: Collection[str]) -> Dict[int, str]:
    """Parse horaedb_shard_moves into shard -> target. Raises MoveFailed."""
    targets: Dict[int, str] = {}
    for word in text.split(",") if text else ():
        match = re.fullmatch(r"\s*([0-9]+)\s*:\s*(\S+)\s*", word)
        if not match or int(match[1]) not in shards or int(match[1]) in targets or match[2] not in hosts:
            raise MoveFailed(
                "horaedb_shard_moves contains '%s'. Name each shard at most once as SHARD:HOST, with a shard from 0 to %d and one of the hosts %s."
                % (word, max(shards), ", ".join(hosts))
            )
        targets[int(match[1])] = match[2]
    return targets


def plan(owners: Mapping[int, str], sizes: Mapping[int, int], free: Mapping[str, int], named: str = "", leaving: Collection[str] = ()) -> List[PlannedMove]:
    """Return the named moves and the moves that empty the leaving hosts. Without both, even out the hosts. Raises MoveFailed.

    owners: shard -> host. sizes: shard -> bytes. free: host -> free bytes, for every data node.
    """
    hosts = [host for host in free if host not in leaving]
    layout = _Layout({**owners, **parse_moves(named, owners, hosts)}, owners, sizes, free)
    for shard in sorted(owners, key=lambda shard: -sizes[shard]):
        if layout.places[shard] in leaving:
            layout.move(shard, layout.emptiest(hosts, shard) or max(hosts, key=layout.free.__getitem__))
    while not (named or leaving) and (best := layout.best_move(hosts)):
        layout.move(*best)
    return _in_order({shard: host for shard, host in sorted(layout.places.items()) if host != owners[shard]}, owners, sizes, dict(free))


def table(moves: Sequence[PlannedMove]) -> List[str]:
    rows = [("shard", "from", "to", "size", "free afterwards")]
    rows += [(str(move.shard), move.source, move.target, size_text(move.size), size_text(move.free)) for move in moves]
    widths = [max(map(len, column)) for column in zip(*rows)]
    return ["  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in rows]


def size_text(size: float) -> str:
    return "%.1f GiB" % (size / 1024 / MIB) if size >= 1024 * MIB else "%.1f MiB" % (size / MIB)


class _Layout:
    """The places of the shards, and each host's load and free bytes, after the moves so far."""

    def __init__(self, places: Mapping[int, str], owners: Mapping[int, str], sizes: Mapping[int, int], free: Mapping[str, int]) -> None:
        self.places, self.free, self._sizes = dict(owners), dict(free), sizes
        self._loads = {host: sum(sizes[shard] + BASE for shard in owners if owners[shard] == host) for host in free}
        for shard, host in places.items():
            self.move(shard, host)

    def move(self, shard: int, target: str) -> None:
        for host, sign in ((self.places[shard], -1), (target, 1)):
            self._loads[host] += sign * (self._sizes[shard] + BASE)
            self.free[host] -= sign * self._sizes[shard]
        self.places[shard] = target

    def emptiest(self, hosts: Sequence[str], shard: int) -> Optional[str]:
        """Return the host with the lowest load that has space for the shard."""
        return min((host for host in hosts if self.free[host] - self._sizes[shard] >= RESERVE), key=self._loads.__getitem__, default=None)

    def best_move(self, hosts: Sequence[str]) -> Optional[Tuple[int, str]]:
        """Return the shard and the target that reduce the variance of the loads most, or None if no move is worth its outage."""
        slack = TOLERANCE * sum(self._loads.values())
        candidates = []
        for shard, source in self.places.items():
            target, weight = self.emptiest(hosts, shard) or source, self._sizes[shard] + BASE
            margin = self._loads[source] - self._loads[target] - weight
            if margin > slack / len(hosts) and (weight > slack / len(self.places) or not self._loads[target]):
                candidates.append((-weight * margin, weight, shard, target))
        return min(candidates)[2:] if candidates else None


def _in_order(targets: Dict[int, str], owners: Mapping[int, str], sizes: Mapping[int, int], free: Dict[str, int]) -> List[PlannedMove]:
    """Order the moves so that each fits on its target, which may have to give a shard away first."""
    moves = []
    while targets:
        shard = min(targets, key=lambda shard: free[targets[shard]] - sizes[shard] < RESERVE)
        target, size = targets.pop(shard), sizes[shard]
        if free[target] - size < RESERVE:
            raise MoveFailed(
                "Shard %d needs %s and a reserve of %s, but %s would only have %s free. Free space there, or add a data node."
                % (shard, size_text(size), size_text(RESERVE), target, size_text(free[target]))
            )
        free[target] -= size
        free[owners[shard]] += size
        moves.append(PlannedMove(shard, owners[shard], target, size, free[target]))
    return moves
