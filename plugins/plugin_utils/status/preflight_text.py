# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The output of preflight.yml: a row for each disk, the connections between the hosts, and the findings."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import ERROR
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import connection_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import host_survey, table
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.document import StatusFinding
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.host_survey import HostSurvey

# Inventory host -> result of connection_check on that host.
Tried = Mapping[str, Mapping[str, Any]]


def findings(surveys: Mapping[str, HostSurvey], tried: Tried, open_ports: Sequence[StatusFinding] = ()) -> list[StatusFinding]:
    """Return the findings, errors first. Equal findings of several hosts are combined, and `host` names all of them."""
    hosts: dict[tuple[str, str, str], list[str]] = {}
    for one in host_survey.findings(surveys):
        hosts.setdefault((one.severity, one.what, one.remedy), []).append(one.host or "")
    problems = [StatusFinding(severity, ", ".join(named), what, remedy) for (severity, what, remedy), named in hosts.items()]
    for fault in connection_rules.problems(tried):
        target = ", ".join(fault.hosts)
        # The sentence names the source hosts too, so the table would not add the target by itself.
        problems.append(StatusFinding(fault.severity, target, "%s: %s" % (target, fault.what.rstrip(".")), fault.change))
    return sorted([*problems, *open_ports], key=lambda one: one.severity != ERROR)


def lines(surveys: Mapping[str, HostSurvey], tried: Tried, open_ports: Sequence[StatusFinding] = ()) -> list[str]:
    head = ("host", "clock", "memory", "available", "swap", "directory", "which is", "free", "one write")
    rows = [head, *(row for item in surveys.items() for row in _host(*item))]
    problems = findings(surveys, tried, open_ports)
    all_of_them, failed = sum(one["tried"] for one in tried.values()), sum(len(one["unreached"]) for one in tried.values())
    text = [*table.columns(rows), "", *table.columns([*_matrix(tried)]), "", "%d of %d connections work" % (all_of_them - failed, all_of_them)]
    return text + [table.finding_line(vars(one)) for one in problems]


def _host(host: str, seen: HostSurvey) -> Iterator[Sequence[str]]:
    """Yield one row for each disk of the host."""
    cells = ("%+.1f s" % seen.ahead, *(table.size(size) for size in (seen.memory_bytes, seen.available_bytes, seen.swap_bytes)))
    for number, (path, disk) in enumerate(seen.disks.items()):
        write = "-" if disk.write_ms is None else "%.1f ms" % disk.write_ms
        yield (*((host, *cells) if number == 0 else ("",) * 5), path, disk.place, table.size(disk.free_bytes), write)


def _matrix(tried: Tried) -> Iterator[Sequence[str]]:
    """Yield the connections as a matrix, from the rows to the columns: the number of failures, or a dot if all connections work."""
    yield ("from \\ to", *tried)
    for host, results in tried.items():
        failed = [one["host"] for one in results["unreached"]]
        yield (host, *(str(failed.count(other) or ("" if other == host else ".")) for other in tried))
