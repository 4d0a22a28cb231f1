# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read a manually installed daemon with one shell command, and convert its configuration to inventory variables."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt import config_file, installed_daemon
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt.config_file import Unreadable
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt.variables import adopted
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import defaults
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import output


class ActionModule(ActionBase):
    """Runs one shell command on the host and nothing else. Only reads, so check mode makes no difference."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec(
            {
                "daemon": {"type": "str", "required": True, "choices": ["horaedb", "horaemeta"]},
                "unit": {"type": "str"},
                "config": {"type": "path"},
                "version": {"type": "str"},
                "show_secrets": {"type": "bool", "default": False},
            }
        )
        daemon = args["daemon"]
        result.update(changed=False, variables={}, text="", findings=[], lines=[], notes=[], unit="", config="")
        try:
            script = installed_daemon.script(daemon, args["unit"] or "", args["config"] or "")
            command_result = self._low_level_execute_command(output.framed(script), executable="/bin/sh")
            installed = installed_daemon.parse(output.output_of(command_result))
        except AnsibleConnectionFailure:
            raise
        except AnsibleError as error:
            return dict(result, failed=True, msg=str(error))
        except output.NoOutput as error:
            return dict(result, failed=True, msg="The command that reads the configuration of %s didn't run: %s. %s" % (daemon, error, error.remedy))
        except ValueError as error:
            return dict(result, failed=True, msg="The command that reads the configuration of %s failed: %s." % (daemon, error))
        result.update(unit=installed.unit, config=installed.config)
        if not installed.text:
            location = (
                "%s, which is empty or can't be read" % installed.config
                if installed.config
                else "the command line of %s, which names no file" % daemon
            )
            detail = "" if installed.config or installed.unit else ", and neither a process nor a unit was found"
            remedy = "Name it: -e %s_adopt_config=PATH, or -e %s_adopt_unit=UNIT." % (daemon, daemon)
            return dict(result, failed=True, msg="No configuration of %s in %s%s. %s" % (daemon, location, detail, remedy))
        try:
            adoption = adopted(daemon, installed, args["version"], defaults(daemon), args["show_secrets"])
        except Unreadable as unreadable:
            return dict(result, failed=True, msg="%s: %s" % (installed.config, unreadable))
        except ValueError:
            return dict(result, failed=True, msg="version is %r. Write a version such as 2.1.0." % args["version"])
        lines = [config_file.sentence(finding, installed.config) for finding in adoption.findings]
        result.update(variables=adoption.variables, text=adoption.text(), findings=adoption.findings, lines=lines, notes=adoption.notes)
        return result
