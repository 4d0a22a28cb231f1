# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules for the binaries. Missing ones are downloaded to the controller before the first host is changed.

Otherwise a missing or wrong HoraeDB binary would stop a run that has already deployed the members.
"""

from __future__ import annotations

import json
import pathlib
from collections.abc import Mapping, Sequence
from typing import Any, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Faults, Finding, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.cache import Unavailable
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.container_image import host_image, named, packages_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.controller_settings import (
    DOWNLOAD_VARIABLES,
    FindNeedle,
    UnusableCache,
    download_settings_of,
    hosts_by_binary,
    on_controller,
    os_errors_as_refused,
)
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.fetch_binary import DownloadSettings, source_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.program import (
    foreign_architecture,
    needed_glibc,
    no_program,
    other_daemon,
)
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import Variables
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState


@rule("artifact.binary")
def refused_binary(role: str, hosts: Sequence[str], refused: Refused, uses_checksum: bool = False) -> Faults:
    variables = "%s_binary%s" % (role, " or %s_checksum" % role if uses_checksum else "")
    if isinstance(refused, UnusableCache):
        remedy = "Set the environment variable XDG_CACHE_HOME to a writable directory with enough space."
    elif isinstance(refused, Unavailable):
        remedy = "This controller has no copy of the program. Run again when the source is available, or correct %s." % variables
    else:
        remedy = "Correct %s." % variables
    yield hosts, str(refused), remedy


@rule("artifact.source", WARNING)
def doubtful_source(role: str, hosts: Sequence[str], remarks: Sequence[str]) -> Faults:
    for remark in remarks:
        yield hosts, remark, "It is set by %s_binary." % role


def problems(
    read: Variables, members: Sequence[str], nodes: Sequence[str], find_needle: FindNeedle, states: Mapping[str, HostState]
) -> list[Finding]:
    """Return the findings about unavailable and wrong binaries. Hosts without a state are skipped in the checks of architecture and glibc."""
    findings = []
    for role, hosts in (("horaemeta", members), ("horaedb", nodes)):
        for text, users in hosts_by_binary(read, role, hosts).items():
            binary = json.loads(text)
            try:
                with os_errors_as_refused():
                    path, remarks = _program(role, binary, find_needle, download_settings_of(read.of(users[0], DOWNLOAD_VARIABLES)))
            except Refused as refused:
                uses_checksum = bool(binary["checksum"]) or "://" in str(binary["src"])
                findings += refused_binary(role, users, refused, uses_checksum)
                continue
            findings += doubtful_source(role, users, remarks)
            if path:
                findings += _incompatible_hosts(role, named(binary["src"]), path, [states[host] for host in users if host in states])
    return findings


def _incompatible_hosts(role: str, source_name: str, path: pathlib.Path, states: Sequence[HostState]) -> Faults:
    """Yield the hosts on which the program can't run."""
    hosts_by_reason: dict[str, list[str]] = {}
    required_glibc = needed_glibc(path)
    for state in states:
        architecture = foreign_architecture(path, state.architecture)
        if architecture:
            hosts_by_reason.setdefault("%s is built for %s, and the host is %s." % (source_name, architecture, state.architecture), []).append(state.host)
        elif state.glibc and state.glibc < required_glibc:
            versions = (".".join(map(str, version)) for version in (required_glibc, state.glibc))
            hosts_by_reason.setdefault("%s needs glibc %s, and the host has %s." % (source_name, *versions), []).append(state.host)
    for reason, hosts in hosts_by_reason.items():
        yield from refused_binary(role, hosts, Refused(reason))


def _program(role: str, binary: Mapping[str, Any], find_needle: FindNeedle, fetching: DownloadSettings) -> tuple[Optional[pathlib.Path], list[str]]:
    """Return the binary and remarks about its source. An image that a host's engine pulls isn't downloaded here."""
    if binary["engine"] != "binary":
        packages_of(binary["engine"])
        host_image(binary, lambda path: on_controller(path, find_needle), fetching.architecture)
        return None, []
    source = source_of(binary, lambda path: on_controller(path, find_needle), fetching)
    source.sha256()
    path = source.local()
    file_kind, other = no_program(path), other_daemon(path, role)
    if other:
        file_kind = "the program of %s" % other
    if file_kind:
        raise Refused("%s is %s, not a program of %s." % (named(binary["src"]), file_kind, role))
    return path, list(source.remarks())
