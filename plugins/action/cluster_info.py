# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Run the module cluster_info, and add its result as text."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import table
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.document import document


class ActionModule(ActionBase):
    """Only reads, so check mode makes no difference."""

    _supports_async = True

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        if self._task.async_val:
            return dict(result, **self._execute_module(task_vars=task_vars, wrap_async=not self._connection.has_native_async))
        _validation, args = self.validate_argument_spec(options.READ_ARGUMENTS)
        info = self._execute_module(task_vars=task_vars)
        if "observation" in info:
            now = journal.now()
            info["lines"] = table.lines(document(options.topology_of(args), info, {}, now), now)
        return dict(result, **info)
