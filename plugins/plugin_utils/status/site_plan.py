# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Describe the changes that site.yml would make, from the check-mode results of the module `daemon`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

# Inventory host -> daemon -> result in check mode.
CheckResults = Mapping[str, Mapping[str, Mapping[str, Any]]]
# Registered result -> its change in the plan.
OTHER_STEPS = {"access_firewall": "change the firewall rules", "access_selinux": "change the settings of SELinux", "meta_proxy_https": "change the HTTPS proxy"}


@dataclass(frozen=True)
class SiteChange:
    """A change that site.yml would make to a daemon. If `known` is false, `what` is the reason why the change is unknown."""

    host: str
    daemon: str
    what: str
    known: bool = True


def changes(results: CheckResults) -> list[SiteChange]:
    planned = []
    for host, daemons in results.items():
        for daemon, result in daemons.items():
            if result.get("failed"):
                planned.append(SiteChange(host, daemon, str(result.get("msg", "")), known=False))
            elif result.get("changed") or result.get("stale"):
                planned.append(SiteChange(host, daemon, _describe_change(result)))
    return planned


def is_pending(result: Mapping[str, Any]) -> bool:
    return bool(result.get("changed") or result.get("has_former_rules"))


def lines(results: CheckResults, members: Sequence[str], nodes: Sequence[str], lost: Sequence[int], others: Mapping[str, list[str]]) -> list[str]:
    """Return the plan as text. members, nodes: hosts to restart, in this order. lost: forgotten shards. others: the hosts of OTHER_STEPS."""
    hosts = {step: step_hosts for step, step_hosts in others.items() if step_hosts}
    for change in changes(results):
        hosts.setdefault("%s %s" % (change.what, change.daemon), []).append(change.host)
    text = ["%s on %s" % (step, ", ".join(step_hosts)) for step, step_hosts in hosts.items()]
    if lost:
        text.append("put back the forgotten shards %s" % ", ".join(map(str, lost)))
    for kind, order, cost in (
        ("members", members, "the leader last; a query fails when its leadership moves"),
        ("data nodes", nodes, "the tables of each are unavailable for about 4 s"),
    ):
        if order:
            text.append("restart %s, one at a time: %s (%s)" % (kind, ", ".join(order), cost))
    return ["horaedb.cluster.site would", *("  " + line for line in text)] if text else ["horaedb.cluster.site would change nothing"]


def _describe_change(result: Mapping[str, Any]) -> str:
    if not result.get("before"):
        return "install and start"
    if result.get("stale"):
        # A stale daemon without differences has files that were edited by hand.
        return "change the %s of" % " and ".join(result.get("differs") or ["program or configuration"])
    return "start" if result.get("running") is None else "restore files of"
