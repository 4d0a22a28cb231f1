# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Print a text with its line breaks, independent of Ansible's configuration."""

from __future__ import annotations

from typing import Any

from ansible import constants
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

# These callbacks print results as JSON on one line, unless ansible.cfg changes that. Other callbacks may write a document for programs.
TEXT_CALLBACKS = ("default", "ansible.builtin.default")


class ActionModule(ActionBase):
    """Runs on the controller only, also in check mode."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec({"text": {"type": "str", "required": True}})
        text = args["text"].rstrip("\n")
        if constants.DEFAULT_STDOUT_CALLBACK in TEXT_CALLBACKS:
            Display().display(text)
        else:
            result["_ansible_verbose_always"] = True
        return dict(result, changed=False, msg=text)
