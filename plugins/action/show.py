# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Print a text with its line breaks, independent of Ansible's configuration."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible import constants
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.controller_run import starts_own_playbook

# These callbacks print results as JSON on one line, unless ansible.cfg changes that. Other callbacks may write a document for programs.
TEXT_CALLBACKS = ("default", "ansible.builtin.default", "horaedb.cluster.brief", "awx_display")


def refusal(text: str) -> dict[str, Any]:
    """Print a refusal, and return the failed result. Ansible prints a result's message twice, once as JSON, so the message only refers to the text."""
    if constants.DEFAULT_STDOUT_CALLBACK not in TEXT_CALLBACKS:
        return {"failed": True, "msg": text}
    Display().display(text, color=constants.COLOR_ERROR)
    return {"failed": True, "msg": "The run was refused for the reason above."}


def preflight_refusal(text: str, task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Return the failed result of a check. It keeps its text if the task may be a user's own, which can read it."""
    return refusal(text) if "__preflight_check" in task_vars or starts_own_playbook() else {"failed": True, "msg": text}


class ActionModule(ActionBase):
    """Runs on the controller only, also in check mode."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec({"text": {"type": "str", "required": True}, "refuse": {"type": "bool", "default": False}})
        text = args["text"].rstrip("\n")
        if args["refuse"]:
            return dict(result, **refusal(text))
        if constants.DEFAULT_STDOUT_CALLBACK in TEXT_CALLBACKS:
            Display().display(text)
        else:
            result["_ansible_verbose_always"] = True
        return dict(result, changed=False, msg=text)
