# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Wait until a started service is ready, and detect early that it never will be."""

from __future__ import annotations

from typing import Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.common.redact import Redactor
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.waits import Advancing, Wait
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host
from ansible_collections.horaedb.cluster.plugins.module_utils.service.inspect import service as read_service
from ansible_collections.horaedb.cluster.plugins.module_utils.service.log_tail import excerpt
from ansible_collections.horaedb.cluster.plugins.module_utils.service.plan import Service
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Layout

# Seconds. Most daemons are ready either soon after their start or much later, so the interval grows.
_MIN_INTERVAL = 0.05
_MAX_INTERVAL = 0.3
# Seconds. Without a condition to wait for, a process that still runs after this time has read its files and opened its ports.
_SETTLED = 1.5
# Seconds. systemd shows the old state until it begins the job. After this time, the state `failed` belongs to the new process.
_JOB_TAKEN = 5.0
# Bytes. A data node under load writes this much about its queries in two minutes, and the cause may come before that.
_TAIL = 8 << 20


class NotReady(Failure):
    """The service isn't ready. The text contains the reason."""

    kind = "daemon.not_ready"


class Watch:
    """The observation of a start or restart. Create it right before, so that it can distinguish the old state from the new one."""

    def __init__(self, host: Host, layout: Layout, log: str, redactor: Redactor) -> None:
        self._host = host
        self._layout = layout
        self._log = log
        self._redactor = redactor
        self._began = host.monotonic()
        self._before = read_service(host, layout)
        stat = host.stat(log) if log else None
        self._offset = stat.size if stat else 0
        self._crash_output = ""

    def until_ready(self, generation: str, until: Optional[Wait], timeout: float, crashes: int, restarted: bool) -> None:
        """Wait until the service is ready. Raises NotReady. `restarted`: ignore the process that ran before."""
        base, deadline = self._before.restarts, timeout
        dead, crash_output, missing = None, "", None
        while True:
            service = read_service(self._host, self._layout)
            fresh = not restarted or service.invocation != self._before.invocation
            elapsed = self._host.monotonic() - self._began
            if service.active == "failed" and (fresh or elapsed > _JOB_TAKEN):
                raise NotReady("the service failed (%s)" % _exit_reason(service))
            # If the service was crashing, systemd continues its count after a restart. Otherwise the count begins at zero.
            base = base if service.restarts >= base else 0
            # Keep these now: after the next start systemd has no cause of death, and the new output hides the output of the crash.
            if fresh and not service.up and service.died_of:
                dead, crash_output = service, self._new_output()
            if fresh and crashes and service.restarts - base >= crashes:
                self._crash_output = crash_output
                unready = "; " + missing if missing and until else ""
                raise NotReady("the process died %d times in %.0f s (%s)%s" % (service.restarts - base, elapsed, _exit_reason(dead or service), unready))
            # Check even if there is no process, because its shards may need protection.
            missing = until.poll(elapsed) if until else self._age_problem(service)
            problem = _state_problem(service, generation, fresh) or missing
            if problem is None:
                return
            if elapsed >= deadline and isinstance(until, Advancing) and until.is_advancing(elapsed):
                deadline = self._host.monotonic() - self._began + timeout
            if elapsed >= deadline:
                if service.died_of:
                    problem += "; it died of " + service.died_of
                elif service.restarts == base and problem == missing:
                    problem += "; it didn't crash, and may only need a longer ready_timeout"
                raise NotReady("it was not ready within %g s: %s" % (timeout, problem))
            self._host.sleep(min(_MAX_INTERVAL, max(_MIN_INTERVAL, elapsed / 4)))

    def log_tail(self, lines: int) -> str:
        """Return the reason from the daemon's log, without secrets. If the daemon wrote nothing, use systemd's log."""
        text = self._crash_output or self._new_output()
        if not text.strip():
            text = self._host.run(
                ["journalctl", "--unit=" + self._layout.service, "--lines=%d" % lines, "--output=cat", "--no-pager"], 20
            ).out
        return excerpt(text, lines, self._redactor.mask)

    def _new_output(self) -> str:
        return self._host.tail(self._log, self._offset, _TAIL).decode(errors="replace") if self._log else ""

    def _age_problem(self, service: Service) -> Optional[str]:
        return None if service.started and self._host.monotonic() - service.started >= _SETTLED else "the process has only just been started"


def _state_problem(service: Service, generation: str, fresh: bool) -> Optional[str]:
    if not fresh:
        return "the old process is still there"
    if not service.up:
        return "there is no process (%s)" % service.sub
    if service.running != generation:
        return "the process is of generation %s, not %s" % (service.running, generation)
    if service.active not in ("active", "reloading"):
        return "systemd calls it %s (%s)" % (service.active, service.sub)
    return None


def _exit_reason(service: Service) -> str:
    return ", ".join(part for part in (service.died_of, service.result if service.result not in ("", "success") else "") if part) or "no reason known"
