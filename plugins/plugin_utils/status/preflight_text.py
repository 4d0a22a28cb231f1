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
ConnectionResults = Mapping[str, Mapping[str, Any]]


def findings(surveys: Mapping[str, HostSurvey], connections: ConnectionResults, open_ports: Sequence[StatusFinding] = ()) -> list[StatusFinding]:
    """Return the findings, errors first. Equal findings of several hosts are combined, and `host` names all of them."""
    hosts: dict[tuple[str, str, str], list[str]] = {}
    for finding in host_survey.findings(surveys):
        hosts.setdefault((finding.severity, finding.what, finding.remedy), []).append(finding.host or "")
    problems = [StatusFinding(severity, ", ".join(host_names), what, remedy) for (severity, what, remedy), host_names in hosts.items()]
    for problem in connection_rules.problems(connections):
        target = ", ".join(problem.hosts)
        # The sentence names the source hosts too, so the table would not add the target by itself.
        problems.append(StatusFinding(problem.severity, target, "%s: %s" % (target, problem.what.rstrip(".")), problem.change))
    return sorted([*problems, *open_ports], key=lambda finding: finding.severity != ERROR)


def lines(surveys: Mapping[str, HostSurvey], connections: ConnectionResults, open_ports: Sequence[StatusFinding] = ()) -> list[str]:
    head = ("host", "clock", "memory", "available", "swap", "directory", "which is", "free", "one write")
    rows = [head, *(row for item in surveys.items() for row in _host(*item))]
    problems = findings(surveys, connections, open_ports)
    total, failed = sum(result["tried"] for result in connections.values()), sum(len(result["unreached"]) for result in connections.values())
    text = [*table.columns(rows), "", *table.columns([*_matrix(connections)]), "", "%d of %d connections work" % (total - failed, total)]
    return text + [table.finding_line(vars(finding)) for finding in problems]


def _host(host: str, survey: HostSurvey) -> Iterator[Sequence[str]]:
    """Yield one row for each disk of the host."""
    cells = ("%+.1f s" % survey.ahead, *(table.size(size) for size in (survey.memory_bytes, survey.available_bytes, survey.swap_bytes)))
    for number, (path, disk) in enumerate(survey.disks.items()):
        write = "-" if disk.write_ms is None else "%.1f ms" % disk.write_ms
        yield (*((host, *cells) if number == 0 else ("",) * 5), path, disk.place, table.size(disk.free_bytes), write)


def _matrix(connections: ConnectionResults) -> Iterator[Sequence[str]]:
    """Yield the connections as a matrix, from the rows to the columns: the number of failures, or a dot if all connections work."""
    yield ("from \\ to", *connections)
    for host, results in connections.items():
        failed = [connection["host"] for connection in results["unreached"]]
        yield (host, *(str(failed.count(other) or ("" if other == host else ".")) for other in connections))
