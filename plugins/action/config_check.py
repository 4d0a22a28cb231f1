# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Check a daemon's configuration file on the controller."""

from __future__ import annotations

import base64
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import ERROR
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt import config_file
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt.config_file import Unreadable


class ActionModule(ActionBase):
    """Runs at most one module on the host, which reads the file."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec(
            {
                "daemon": {"type": "str", "required": True, "choices": ["horaedb", "horaemeta"]},
                "path": {"type": "path"},
                "content": {"type": "str", "no_log": True},
                "version": {"type": "str"},
                "environment": {"type": "dict", "default": {}, "no_log": True},
                "features": {"type": "list", "elements": "str", "default": []},
                "refuse": {"type": "bool", "default": True},
            },
            mutually_exclusive=[("path", "content")],
            required_one_of=[("path", "content")],
        )
        # With -vvv Ansible prints every option in `invocation`, including the content.
        result.pop("invocation", None)
        name = args["path"] or "content"
        try:
            text = self._read(args["path"], task_vars or {}) if args["path"] else args["content"]
            findings = config_file.findings(args["daemon"], text, args["version"], args["environment"], args["features"])
        except Unreadable as unreadable:
            return dict(result, failed=True, msg="%s: %s" % (name, unreadable))
        except ValueError:
            return dict(result, failed=True, msg="version is %r. Write a version such as 2.1.0." % args["version"])
        lines = [config_file.sentence(finding, name) for finding in findings]
        result.update(changed=False, findings=findings, lines=lines)
        errors = [line for line, finding in zip(lines, findings) if finding["severity"] == ERROR]
        if errors and args["refuse"]:
            result.update(
                failed=True,
                msg="\n".join(["%d finding%s:" % (len(errors), "" if len(errors) == 1 else "s"), *("  " + line for line in errors)]),
            )
        return result

    def _read(self, path: str, task_vars: dict[str, Any]) -> str:
        quiet_vars = dict(task_vars, ansible_no_target_syslog=True)
        result = self._execute_module(module_name="ansible.legacy.slurp", module_args={"src": path}, task_vars=quiet_vars)
        if result.get("failed") or "content" not in result:
            raise Unreadable("It can't be read: %s." % str(result.get("msg", "the host returned nothing")).rstrip("."))
        try:
            return base64.b64decode(result["content"]).decode("utf-8")
        except UnicodeDecodeError:
            raise Unreadable("It isn't UTF-8. Save it as UTF-8.") from None
