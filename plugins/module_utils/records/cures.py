# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Records of hung members that the shard keeper or a playbook ended, in the cluster's own etcd."""

from __future__ import annotations

import json
import time
from dataclasses import dataclass
from itertools import takewhile
from typing import Any, Iterable, List, Mapping, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd

# A cluster whose members hang more often than this has another problem.
KEPT = 50

# A member is killed at most MOST times in a row within PERIOD seconds, by playbooks and the keeper together. More hangs have another cause than an
# unlucky election: with the heartbeats of 50 data nodes, 4 of 10 elections hung.
MOST = 6
PERIOD = 600.0


@dataclass(frozen=True)
class Cured:
    """A hung member that was ended. `member`: its name in HoraeMeta. `seconds`: from the first sign to the end; 0 if unknown."""

    member: str
    at: str
    reason: str
    seconds: float = 0.0

    def to_json(self) -> str:
        return json.dumps({"member": self.member, "at": self.at, "why": self.reason, "seconds": self.seconds})

    def __str__(self) -> str:
        return "member %s was cured at %s%s: %s" % (self.member, self.at, " after %.1f s" % self.seconds if self.seconds else "", self.reason)


def prefix(cluster: str) -> str:
    return "/ansible/horaedb.cluster/%s/cures/" % cluster


def key(cluster: str, milliseconds: int, member: str) -> str:
    """Return the key of a cure. Keys sort by time."""
    return "%s%013d-%s" % (prefix(cluster), milliseconds, member)


def list_keys(etcd: Etcd, cluster: str) -> List[str]:
    """Return the keys of the readable records in the order of their creation, because the hosts' clocks may differ. Raises CallFailed."""
    return [name for name, stored in etcd.range(prefix(cluster), by_creation=True).items() if _parse(stored.value)]


def write(etcd: Etcd, cure_key: str, cured: Cured, existing_keys: Iterable[str] = ()) -> None:
    """Write a record, and delete the oldest of `existing_keys` beyond KEPT. Raises CallFailed."""
    etcd.put_and_delete(cure_key, cured.to_json(), too_many([*(name for name in existing_keys if name != cure_key), cure_key]))


def too_many(keys: Iterable[str]) -> List[str]:
    """Return the oldest keys beyond KEPT. `keys` are in the order of list_keys()."""
    return list(keys)[:-KEPT]


def count_recent(keys: Iterable[str], member: str, period: float = PERIOD) -> int:
    """Count the cures of `member` in the last `period` seconds (at most PERIOD), back to the last cure of another member.

    The clock of a cure's host may be up to `period` seconds ahead. A later time means that a clock was set back.
    """
    period = min(period, PERIOD)
    since = int((time.time() - period) * 1000)
    key_parts = (key.rsplit("/", 1)[-1].partition("-") for key in reversed(list(keys)))
    member_cures = takewhile(lambda parts: parts[2] == member, key_parts)
    return sum(moment.isdigit() and 0 < int(moment) - since < 2000 * period for moment, _dash, _member in member_cures)


def read(records: Mapping[str, str]) -> Tuple[Cured, ...]:
    """Parse the records, key -> value, in their order. Unreadable records are skipped, because they are only history."""
    return tuple(cured for _key, value in sorted(records.items()) for cured in _parse(value))


def _parse(text: str) -> List[Cured]:
    try:
        data: Any = json.loads(text)
        return [Cured(str(data["member"]), str(data["at"]), str(data["why"]), float(data.get("seconds") or 0))]
    except (AttributeError, KeyError, TypeError, ValueError):
        return []
