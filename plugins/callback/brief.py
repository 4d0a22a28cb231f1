# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: brief
type: stdout
short_description: Ansible's default output, without skipped tasks and empty plays
version_added: 0.6.0
description:
  - Most plays of the collection have no hosts unless a daemon has to restart. This callback leaves them out, together with skipped tasks and includes.
  - It prints the message of a failed task once, with its line breaks.
  - With C(-v), it prints the same as the callback C(default).
author:
  - the horaedb.cluster authors (@horaedb)
requirements:
  - C(stdout_callback) must be C(horaedb.cluster.brief).
extends_documentation_fragment:
  - ansible.builtin.default_callback
  - ansible.builtin.result_format_callback
"""

EXAMPLES = r"""
# ansible.cfg
# [defaults]
# stdout_callback = horaedb.cluster.brief
"""

from typing import Any

from ansible import constants
from ansible.playbook.task_include import TaskInclude
from ansible.plugins.callback import default
from ansible_collections.horaedb.cluster.plugins.plugin_utils import ansible_internals


class CallbackModule(default.CallbackModule):
    CALLBACK_NAME = "horaedb.cluster.brief"
    # The play whose heading is printed with its first task.
    _waiting_play: Any = None

    def get_option(self, option: str, *args: Any, **kwargs: Any) -> Any:
        return False if option == "display_skipped_hosts" and not self._display.verbosity else super().get_option(option, *args, **kwargs)

    def v2_playbook_on_play_start(self, play: Any) -> None:
        self._play = self._waiting_play = play
        if self._display.verbosity:
            self._print_play_banner()

    def v2_playbook_on_no_hosts_matched(self) -> None:
        if self._display.verbosity:
            super().v2_playbook_on_no_hosts_matched()

    def v2_playbook_on_include(self, included_file: Any) -> None:
        if self._display.verbosity:
            super().v2_playbook_on_include(included_file)

    def v2_runner_on_ok(self, result: Any) -> None:
        if self._display.verbosity or not isinstance(result.task, TaskInclude):
            super().v2_runner_on_ok(result)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        # Results with output or with items need more than their message.
        if self._display.verbosity or ignore_errors or "msg" not in result.result or {"rc", "results", "module_stderr"} & set(result.result):
            super().v2_runner_on_failed(result, ignore_errors)
            return
        if self._last_task_banner != ansible_internals.task_id(result.task):
            self._print_task_banner(result.task)
        self._handle_warnings(result.result)
        message = "fatal: [%s]: %s" % (self.host_label(result), result.result["msg"])
        self._display.display(message, color=constants.COLOR_ERROR, stderr=self.get_option("display_failed_stderr"))

    def _print_task_banner(self, task: Any) -> None:
        self._print_play_banner()
        super()._print_task_banner(task)

    def _print_play_banner(self) -> None:
        if self._waiting_play is not None:
            super().v2_playbook_on_play_start(self._waiting_play)
            self._waiting_play = None
