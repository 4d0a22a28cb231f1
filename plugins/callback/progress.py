# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: progress
type: aggregate
short_description: Reports long-running tasks, and collects logs and state after a failed run
version_added: 0.6.0
description:
  - A task that waits for an election or for shards prints nothing until it ends. This callback regularly prints the running task, its hosts and
    its duration.
  - It prints nothing for short tasks.
author:
  - the horaedb.cluster authors (@horaedb)
requirements:
  - C(callbacks_enabled) must contain C(horaedb.cluster.progress).
options:
  every:
    description: Seconds between two lines, and until the first one. V(0) disables them.
    type: float
    default: 15
    ini:
      - section: callback_horaedb_progress
        key: every
    env:
      - name: HORAEDB_PROGRESS_EVERY
  missing:
    description:
      - Seconds after which the cluster is checked because a task is still running. The callback then prints the problems that C(horaedb.cluster.status) finds.
        The check is repeated at this interval.
      - V(0) disables it.
    type: float
    default: 45
    ini:
      - section: callback_horaedb_progress
        key: missing
    env:
      - name: HORAEDB_PROGRESS_MISSING
  support:
    description: Whether to run C(horaedb.cluster.support) if a host failed or was unreachable.
    type: bool
    default: false
    ini:
      - section: callback_horaedb_progress
        key: support
    env:
      - name: HORAEDB_PROGRESS_SUPPORT
"""

EXAMPLES = r"""
# ansible.cfg
# [defaults]
# callbacks_enabled = horaedb.cluster.progress
# [callback_horaedb_progress]
# support = true
"""

import atexit
import contextlib
import os
import re
import signal
import subprocess
import sys
import threading
import time
from typing import Any

from ansible import context
from ansible.plugins.callback import CallbackBase
from ansible_collections.horaedb.cluster.plugins.plugin_utils import ansible_internals

SUPPORT = "horaedb.cluster.support"
STATUS = "horaedb.cluster.status"
# Matches a problem in the output of status.yml.
PROBLEM = re.compile(r"^ *PROBLEM +(.*)$", re.MULTILINE)
_STARTING = threading.Lock()

# Options of ansible-playbook that define the connection to the hosts, with their names in CLIARGS.
CONNECTION_OPTIONS = {"user": "remote_user", "private-key": "private_key_file", "become-method": "become_method", "become-user": "become_user"}


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "horaedb.cluster.progress"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        # (Host, task) -> (start time, task name). Every change is atomic. A lock could be copied by a fork while it is held.
        self._running_tasks: dict[tuple[str, str], tuple[float, str]] = {}
        self._finished = threading.Event()

    def v2_playbook_on_start(self, _playbook: Any) -> None:
        if self.get_option("every") > 0:
            threading.Thread(target=self._report_progress, args=(self.get_option("every"),), daemon=True).start()

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        self._running_tasks[host.get_name(), ansible_internals.task_id(task)] = (time.monotonic(), task.get_name())

    def _ended(self, result: Any) -> None:
        self._running_tasks.pop((result.host.get_name(), ansible_internals.task_id(result.task)), None)

    v2_runner_on_ok = v2_runner_on_skipped = v2_runner_on_unreachable = _ended

    def v2_runner_on_failed(self, result: Any, **_options: Any) -> None:
        self._ended(result)

    def _report_progress(self, interval: float) -> None:
        # Task name -> number of cluster checks because of this task.
        checks: dict[str, int] = {}
        check_interval = self.get_option("missing")
        while not self._finished.wait(interval):
            hosts: dict[str, list[str]] = {}
            longest: dict[str, float] = {}
            for (host, _task), (since, name) in list(self._running_tasks.items()):
                if (seconds := time.monotonic() - since) >= interval:
                    hosts.setdefault(name, []).append(host)
                    longest[name] = max(seconds, longest.get(name, 0))
            for name, task_hosts in hosts.items():
                self._display.display("still at work after %.0f s on %s: %s" % (longest[name], ", ".join(task_hosts), name))
            # In a serial play the task names repeat.
            checks = {name: times for name, times in checks.items() if name in longest}
            due = {name: int(seconds // check_interval) for name, seconds in longest.items()} if check_interval > 0 else {}
            if any(times > checks.get(name, 0) for name, times in due.items()):
                checks.update(due)
                # The output contains the problems even if the playbook fails.
                process = _run(STATUS)
                problems = PROBLEM.findall(process.stdout)
                if process.returncode and not problems:
                    problems = ["the missing parts are unknown, because %s failed" % STATUS]
                for problem in problems:
                    self._display.display("  " + problem)

    def v2_playbook_on_stats(self, stats: Any) -> None:
        self._finished.set()
        if self.get_option("support") and (stats.failures or stats.dark):
            self._display.display("collecting logs and state for a support request: %s" % SUPPORT)
            process = _run(SUPPORT)
            archives = [line.partition("Write the archive ")[2].rstrip("] *") for line in process.stdout.splitlines() if "Write the archive " in line]
            # The playbook also fails if a host is unreachable, but then the archive contains the other hosts.
            self._display.display("it is in %s" % archives[0] if archives and os.path.exists(archives[0]) else "that failed: %s" % process.stdout[-1000:])


def _run(playbook: str) -> subprocess.CompletedProcess[str]:
    """Run a playbook with the inventory, connection options and secrets of the current run."""
    options = ["--inventory=%s" % path for path in context.CLIARGS.get("inventory") or ()]
    options += ["--vault-id=%s" % name for name in context.CLIARGS.get("vault_ids") or ()]
    options += ["--vault-password-file=%s" % path for path in context.CLIARGS.get("vault_password_files") or ()]
    options += ["--extra-vars=%s" % text for text in context.CLIARGS.get("extra_vars") or ()]
    options += ["--%s=%s" % (option, context.CLIARGS[name]) for option, name in CONNECTION_OPTIONS.items() if context.CLIARGS.get(name)]
    options += ["--become"] if context.CLIARGS.get("become") else []
    command = [sys.executable, "-m", "ansible", "playbook", *options, playbook]
    # The run may exit while this thread starts the playbook. The handler then waits for the process.
    started: list[subprocess.Popen[str]] = []
    atexit.register(_terminate, started)
    with _STARTING:
        process = subprocess.Popen(
            command,
            # In YAML format, strings keep line breaks, which PROBLEM needs.
            env={**os.environ, "HORAEDB_PROGRESS_SUPPORT": "false", "HORAEDB_PROGRESS_MISSING": "0", "ANSIBLE_CALLBACK_RESULT_FORMAT": "yaml"},
            # Without a terminal, nothing can prompt for a password.
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )
        started.append(process)
    stdout, errors = process.communicate()
    return subprocess.CompletedProcess(command, process.returncode, stdout, errors)


def _terminate(started: list[subprocess.Popen[str]]) -> None:
    """End the playbook. Ctrl-C doesn't reach it, because it has its own session."""
    with _STARTING, contextlib.suppress(ProcessLookupError):
        if started and started[0].poll() is None:
            os.killpg(started[0].pid, signal.SIGTERM)
