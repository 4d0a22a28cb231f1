# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Install a package of the host's distribution from an action plugin."""

from __future__ import annotations

from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.service.container import ENGINES
from ansible_collections.horaedb.cluster.plugins.plugin_utils import ansible_internals

FIREWALL_PACKAGE = "nftables"


def install_package(action: Any, name: str, task_vars: dict[str, Any]) -> dict[str, Any]:
    """Return the result of Ansible's module `package`. Update the package lists only after a failure, because an offline mirror may not allow it."""
    result: dict[str, Any] = {}
    # The node exporter recommends 26 packages, some of which start services. Container engines need theirs, such as AppArmor's tools.
    is_engine = any(name == package for engine in ENGINES.values() for package, _path in engine.packages)
    options = {"install_recommends": False} if not is_engine and ansible_internals.has_remote_file(action, "/usr/bin/apt-get") else {}
    for extra in ({}, {"update_cache": True}):
        result = ansible_internals.run_action(action, "ansible.builtin.package", {"name": name, "state": "present", **options, **extra}, task_vars)
        if not result.get("failed"):
            break
    return result
