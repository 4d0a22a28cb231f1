# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Run the module cluster_ready, and print a closing line if it has tested the cluster and ended an operation."""

from __future__ import annotations

from typing import Any

from ansible import constants
from ansible.plugins.action import normal
from ansible.utils.display import Display
from ansible_collections.horaedb.cluster.plugins.action.show import TEXT_CALLBACKS


class ActionModule(normal.ActionModule):
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        if self._task.args.get("operation") and result.get("proved") and constants.DEFAULT_STDOUT_CALLBACK in TEXT_CALLBACKS:
            Display().display("Success: the cluster is healthy, and a test row was read through every data node.", color=constants.COLOR_OK)
        return result
