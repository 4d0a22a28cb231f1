# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The record of planned downtimes of data nodes, with their start and author: one key in the cluster's own etcd."""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, replace
from typing import Dict, Mapping, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Patience, through_any
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology


@dataclass(frozen=True)
class Downtime:
    """A planned downtime. by_hand: an operator works on the host and ends the downtime. Any run may end other downtimes."""

    since: str
    who: str
    by_hand: bool = False

    def __str__(self) -> str:
        return "in a planned downtime since %s, by %s" % (self.since, self.who)


# Inventory host of a data node -> its downtime
Downtimes = Mapping[str, Downtime]


def key(cluster: str) -> str:
    return "/ansible/horaedb.cluster/%s/downtimes" % cluster


def from_json(text: str) -> Dict[str, Downtime]:
    """Parse the record. Raises ValueError with a message for operators."""
    try:
        return {str(host): Downtime(str(entry["since"]), str(entry["who"]), bool(entry.get("by_hand"))) for host, entry in json.loads(text).items()}
    except (AttributeError, KeyError, TypeError, ValueError) as error:
        raise ValueError("it isn't a list of downtimes (%s: %s)" % (type(error).__name__, error)) from None


def to_json(downtimes: Downtimes) -> str:
    return json.dumps({host: asdict(entry) for host, entry in sorted(downtimes.items())})


def read_downtime(topology: Topology, host: str, timeout: float = REQUEST_TIMEOUT) -> Optional[Downtime]:
    """Return the host's recorded downtime, if any. Raises CallFailed, and ValueError if the record can't be read."""
    stored = through_any(topology, timeout, lambda etcd: etcd.get(key(topology.cluster)), Patience())
    return from_json(stored.value).get(host) if stored else None


def change(topology: Topology, host: str, downtime: Optional[Downtime], timeout: float = REQUEST_TIMEOUT) -> Optional[Downtime]:
    """Record a downtime of `host`, or its end if `downtime` is None. Return the previous one.

    An existing downtime keeps its start time, and stays `by_hand` once it is. Raises CallFailed, and ValueError if the record can't be read.
    """

    previous: Optional[Downtime] = None

    def new_value(value: Optional[str]) -> Optional[str]:
        nonlocal previous
        downtimes = from_json(value) if value else {}
        previous = downtimes.get(host)
        taken_over = previous is not None and downtime is not None and downtime.by_hand and not previous.by_hand
        if (previous is None) == (downtime is None) and not taken_over:
            return None
        others = {name: entry for name, entry in downtimes.items() if name != host}
        return to_json({**others, host: replace(previous or downtime, by_hand=downtime.by_hand)} if downtime else others)

    through_any(topology, timeout, lambda etcd: etcd.change(key(topology.cluster), new_value), Patience())
    return previous
