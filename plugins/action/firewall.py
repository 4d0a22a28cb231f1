# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Derive the firewall rules from the inventory and run the module. Install nftables if the host lacks it."""

from __future__ import annotations

from functools import partial
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.access_state import AccessState
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote.packages import FIREWALL_PACKAGE, install_package

MODULE = "horaedb.cluster.firewall"


class ActionModule(ActionBase):
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        options = dict(self._task.args)
        if "rules" not in options and options.get("state") != "absent":
            options = {**AccessState(task_vars or {}, self._templar.template).firewall_options(), **options}
        module = partial(self._execute_module, MODULE, options, task_vars=task_vars)
        module_result = module()
        if module_result.get("needs_package"):
            installation = install_package(self, FIREWALL_PACKAGE, task_vars or {})
            module_result = installation if installation.get("failed") else module()
        if module_result.get("needs_package"):
            module_result = {"failed": True, "msg": "the package nftables doesn't provide /usr/sbin/nft. Install it again."}
        return {**result, **module_result}
