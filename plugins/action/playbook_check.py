# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Check the variables that a user's playbook gives a role (plugin_utils/preflight/playbook_check.py)."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import errors, merged, report, warnings
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import Variables
from ansible_collections.horaedb.cluster.plugins.plugin_utils.playbook.calls import running_call
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import run_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.playbook_check import PlaybookCheck


class ActionModule(ActionBase):
    """Never fails, because the task hides its result, which contains secrets. The next task reports `refusal`."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = dict(super().run(tmp, task_vars), hosts=[], needs_preflight=False)
        variables = task_vars or {}
        reader = Variables(self._task, variables, self._loader, collect=True)
        # add_host fails under other strategies.
        if findings := run_rules.strategy(reader.strategy):
            return dict(result, refusal=report(findings))
        try:
            check = PlaybookCheck(running_call(self._task, variables, self._loader), variables, reader)
            result.update(check.run(), members=check.starting_members())
        except AnsibleError as error:
            return dict(result, refusal=str(error))
        findings = merged(check.findings)
        result["warnings"] = [finding.sentence() for finding in warnings(findings)]
        return dict(result, changed=False, refusal=report(errors(findings)) if errors(findings) else "")
