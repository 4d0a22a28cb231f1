# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Filters for status.yml, preflight.yml and the reports. The .yml files in this folder document them.

Import rarely needed modules inside the functions (cluster.py explains why).
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict
from typing import Any

from ansible.errors import AnsibleFilterError
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain


def status_command(topology: Mapping[str, Any], host: str, snapshot_dir: str | None = None) -> str:
    from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import defaults
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import host_script
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import output
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import host_look

    folder = str(snapshot_dir or defaults("horaemeta")["horaemeta_snapshot_dir"])
    model = Topology.from_dict(plain(topology))
    return output.framed(host_look.command(model, host, folder) + "\n" + host_script.folders_script(model, host) + host_script.runs_script())


def status_page(status: Mapping[str, Any]) -> str:
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import page

    return page.page(plain(status))


def preflight_command(topology: Mapping[str, Any], host: str) -> str:
    from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import output
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import host_look, host_survey

    paths = host_look.outermost(host_look.directories(Topology.from_dict(plain(topology)), host))
    return output.framed(host_survey.command(paths, time.time()))


def preflight_report(hosts: Sequence[str], hostvars: Mapping[str, Any], survey: str, connections: Mapping[str, Any]) -> dict[str, Any]:
    from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import ERROR
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import output
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import host_survey, open_ports, preflight_text

    surveys = {}
    for host in hosts:
        try:
            surveys[host] = host_survey.parse(output.output_of(hostvars[host][survey]))
        except output.NoOutput as error:
            raise AnsibleFilterError("%s: the check of clock, memory and disks didn't run: %s. %s" % (host, error, error.remedy)) from None
    results = plain(connections)
    unprotected = open_ports.findings_of_preflight(hosts, hostvars)
    findings = [asdict(finding) for finding in preflight_text.findings(surveys, results, unprotected)]
    text = "\n".join(preflight_text.lines(surveys, results, unprotected))
    return {"text": text, "findings": findings, "passed": all(finding["severity"] != ERROR for finding in findings)}


def report_command(topology: Mapping[str, Any], host: str, since: str) -> str:
    from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import host_report

    model = Topology.from_dict(plain(topology))
    daemons = [daemon for daemon in (model.member(host), model.node(host)) if daemon]
    return host_report.command([path for daemon in daemons for name, path in daemon.directories.items() if name.endswith("_log_dir")], since)


def without_secrets(text: str, variables: Any = ()) -> str:
    from ansible_collections.horaedb.cluster.plugins.module_utils.common.redact import Redactor, secrets_in

    return Redactor([*secrets_in(plain(variables))]).mask(str(text))


def _with_filter_errors(function: Callable[..., Any]) -> Callable[..., Any]:
    """Convert exceptions caused by wrong input to an AnsibleFilterError."""

    def call(*arguments: Any) -> Any:
        try:
            return function(*arguments)
        except (AttributeError, KeyError, TypeError, ValueError) as error:
            raise AnsibleFilterError("horaedb.cluster.%s: %s: %s" % (function.__name__, type(error).__name__, error)) from None

    return call


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        functions = (status_command, status_page, preflight_command, preflight_report, report_command, without_secrets)
        return {function.__name__: _with_filter_errors(function) for function in functions}
