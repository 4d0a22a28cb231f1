"""Read the state of the daemons on a host from systemd and the kernel. `host` is a testinfra host."""

from __future__ import annotations

import contextlib
import itertools
import json
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Process:
    """A running process. `started`: seconds of the monotonic clock, which the containers share with the tests."""

    pid: int
    generation: str
    started: float


@dataclass(frozen=True)
class Event:
    """An event in systemd's journal. `what`: `Starting`, `Started`, `Stopping` or `Stopped`."""

    at: float
    what: str


# Prints a line for each unit: its name, pid, start in microseconds, and generation.
PROCESSES = """set -e
for unit in %s; do
  eval "$(systemctl show --property=MainPID,ExecMainStartTimestampMonotonic $unit)"
  generation=$(tr '\\0' '\\n' < /proc/$MainPID/environ | grep ^HORAE_GENERATION=)
  echo $unit $MainPID $ExecMainStartTimestampMonotonic ${generation#*=}
done
"""


def processes_on(host: Any, units: Iterable[str]) -> dict[str, Process]:
    """Return the process of each unit. Fails if a unit has none."""
    lines = [line.split() for line in host.check_output(PROCESSES % " ".join(units)).splitlines()]
    return {unit: Process(int(pid), generation, int(started) / 1e6) for unit, pid, started, generation in lines}


def process(host: Any, unit: str) -> Process:
    """Return the process of a unit. Fails if there is none."""
    return processes_on(host, [unit])[unit]


def events(host: Any, unit: str, since: float = 0.0) -> list[Event]:
    """Return systemd's events of the unit after `since`, a moment of the monotonic clock."""
    journal = host.check_output("journalctl --unit=%s --output=json --no-pager", unit)
    entries = [json.loads(line) for line in journal.splitlines()]
    # The journal doesn't contain the daemons' output, and systemd's other messages don't start with one of these words.
    all_events = [Event(int(entry["__MONOTONIC_TIMESTAMP"]) / 1e6, str(entry["MESSAGE"]).split(" ", 1)[0]) for entry in entries]
    return [event for event in all_events if event.at > since and event.what in ("Starting", "Started", "Stopping", "Stopped")]


# HoraeMeta logs this when it crashes because a heartbeat arrives before its start is complete.
TOO_EARLY = "[signal SIGSEGV"


@dataclass(frozen=True)
class Restart:
    host: str
    stopping: float
    started: float


def restarts(on: Callable[[str], Any], hosts: Iterable[str], unit: str, since: float) -> list[Restart]:
    """Return the restarts in their order. Fails if a unit did more than stop and start once.
    A starting member sometimes crashes because a heartbeat arrives too early. systemd then starts it again, once for each crash in its log.
    """
    unit_restarts = []
    for host in hosts:
        unit_events = [event for event in events(on(host), unit, since) if event.what in ("Stopping", "Started")]
        if unit_events:
            names = [event.what for event in unit_events]
            command = ("grep --count --fixed-strings %s /var/log/horaemeta/horaemeta.log", TOO_EARLY)
            deaths = int(on(host).run(*command).stdout) if unit == "horaemeta" and names[2:] else 0
            assert names in (["Stopping"] + ["Started"] * (1 + died) for died in range(deaths + 1)), "%s on %s: %s" % (
                unit,
                host,
                unit_events,
            )
            unit_restarts.append(Restart(host, unit_events[0].at, unit_events[-1].at))
    return sorted(unit_restarts, key=lambda restart: restart.stopping)


def assert_in_turn(unit_restarts: Iterable[Restart]) -> None:
    """Check with systemd's events that each host had started again before the next one stopped."""
    for before, after in itertools.pairwise(sorted(unit_restarts, key=lambda restart: restart.stopping)):
        late = before.started - after.stopping
        assert late <= 0, "%s was stopped %.1f s before %s had started again" % (after.host, late, before.host)


@contextlib.contextmanager
def slow_start(host: Any, unit: str, seconds: float) -> Iterator[None]:
    """Delay the start of the daemon by `seconds`, as if it replayed a long log."""
    folder = "/etc/systemd/system/%s.service.d" % unit
    host.check_output("mkdir -p %s && printf '[Service]\\nExecStartPre=/bin/sleep %s\\n' > %s/slow.conf", folder, str(seconds), folder)
    host.check_output("systemctl daemon-reload")
    try:
        yield
    finally:
        host.check_output("rm %s/slow.conf && systemctl daemon-reload", folder)


@contextlib.contextmanager
def port_in_use(host: Any, port: int) -> Iterator[int]:
    """Run an unrelated process that listens on this port, and yield its pid."""
    host.check_output("systemd-run --quiet --unit=squatter python3 -m http.server %s", str(port))
    host.check_output("for try in $(seq 100); do ss -Hltn sport = :%s | grep -q . && exit; sleep 0.05; done; exit 1", str(port))
    try:
        yield int(host.check_output("systemctl show --value --property=MainPID squatter"))
    finally:
        host.check_output("systemctl stop squatter")
