# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules for a single host: the reasons why nothing can be deployed there. Pure. host_state.py has the input."""

from __future__ import annotations

from typing import List

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Faults, Finding, rule
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState

OLDEST_PYTHON = (3, 8)
OLDEST_SYSTEMD = 247
_WITHOUT_DOCKER = " RHEL has no such package: install docker-ce, or set horaemeta_install_method and horaedb_install_method to podman."


@rule("host.unreachable")
def unreachable(host: str, error: str) -> Faults:
    yield (
        (host,),
        "%s." % error.strip().rstrip("."),
        "Check that it is up, its ansible_host, ansible_user and key, and log in by hand. In an existing cluster, exclude a member that is down with "
        "--limit '!%s'. Data nodes must be up, and a first deployment needs every host. "
        "For a lost data node, see horaedb.cluster.recover in docs/backup.md."
        % host,
    )


@rule("host.become")
def not_root_by_become(host: str, error: str) -> Faults:
    yield (host,), "%s." % error.strip().rstrip("."), "Check ansible_become_password (or -K) and the host's sudoers file."


@rule("host.shell")
def no_shell(host: str, message: str, remedy: str) -> Faults:
    yield (host,), "the first command failed: %s." % message, remedy


@rule("host.root")
def not_root(state: HostState) -> Faults:
    if state.uid != 0:
        yield (
            (state.host,),
            "commands run as user id %d, not as root." % state.uid,
            "Set ansible_become to true (and -K, or ansible_become_password).",
        )


@rule("host.python")
def old_python(state: HostState, python: str) -> Faults:
    if state.python < OLDEST_PYTHON:
        version = ".".join(str(part) for part in state.python) or "missing"
        yield (
            (state.host,),
            "%s is %s; Ansible needs Python %d.%d or newer on the host." % (python, version, *OLDEST_PYTHON),
            "Install it (apt-get install python3, dnf install python3), or set ansible_python_interpreter.",
        )


@rule("host.systemd")
def old_systemd(state: HostState) -> Faults:
    if state.systemd < OLDEST_SYSTEMD:
        yield (
            (state.host,),
            "systemd is %s; the units need %d or newer." % (state.systemd or "missing", OLDEST_SYSTEMD),
            "Use a distribution from 2021 or later.",
        )


@rule("host.packages")
def uninstallable_packages(state: HostState) -> Faults:
    for package, reason in sorted(state.packages.items()) if state.uid == 0 else ():
        yield (
            (state.host,),
            "the package %s can't be installed: %s." % (package, reason.rstrip(".?") or "no package source has it"),
            "Check the host's package sources, its proxy, and whether another installation runs, or install %s by hand." % package
            + (_WITHOUT_DOCKER if package == "docker.io" else ""),
        )


@rule("host.takeover")
def unfinished_takeover(state: HostState) -> Faults:
    if state.has_unfinished_takeover and not state.is_taken_over:
        yield (state.host,), "its takeover is unfinished, so its data may be in the former directory.", "Run horaedb.cluster.takeover again."


def problems(state: HostState, python: str) -> List[Finding]:
    """Return the findings of a reachable host. `python` is the interpreter that Ansible would use."""
    return not_root(state) + old_python(state, python) + old_systemd(state) + uninstallable_packages(state) + unfinished_takeover(state)
