"""Run playbooks like an operator, with one inventory that changes over time."""

from __future__ import annotations

import copy
import signal
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from tests.support import playbook, services
from tests.support.kills import Sequences, once_at_every_task
from tests.support.playbook import Run
from tests.support.services import Process
from tests.support.site import Site, Variables

# Maps (inventory host, unit) to the unit's process.
Processes = Mapping[tuple[str, str], Process]
# This limit is only meant to end a playbook that hangs. On a slow and busy machine, a roll of six hosts can take seven minutes.
TIMEOUT = 900
# Playbooks that don't apply changes of the inventory.
READ_ONLY = ("status", "preflight", "plan", "report")


class Operator:
    """Runs playbooks. `changes` are variables for all hosts, `hosts` for some of them. Changes for all hosts stay in the inventory after a successful run."""

    def __init__(self, site: Site) -> None:
        self._site = site
        self._kept: dict[str, object] = {}
        self.succeeded: set[str] = set()

    def renamed(self, names: Mapping[str, str]) -> Operator:
        """Return an operator whose inventory has other names for some hosts."""
        other = copy.copy(self)
        other._site = self._site.renamed(names)
        return other

    def run(
        self,
        name: str,
        *arguments: str,
        extra: Variables | None = None,
        hosts: Mapping[str, Variables] | None = None,
        groups: Mapping[str, Sequence[str]] | None = None,
        watch: Callable[[str], bool] | None = None,
        kill_after: float = 0.0,
        **changes: object,
    ) -> Run:
        """Run a playbook. `watch` is called with every output line; when it returns True, the run is killed."""
        path = "site.yml" if name == "site" else "playbooks/%s.yml" % name
        inventory = self._site.inventory({**self._kept, **changes}, hosts, groups)
        run = playbook.run(path, inventory, *arguments, variables=extra, kill_at=watch, kill_after=kill_after, timeout=TIMEOUT)
        # pytest prints this if the test fails, whatever the reason.
        print("%s.yml %s: rc %d after %.1f s\n%s" % (name, arguments, run.rc, run.seconds, run.output))
        if run.rc == 0 and "--check" not in arguments:
            self._kept.update(changes if name not in READ_ONLY else {})
            self.succeeded.add(name)
        return run

    def done(self, name: str, *arguments: str, **more: Any) -> Run:
        """Run a playbook that must succeed."""
        run = self.run(name, *arguments, **more)
        assert run.rc == 0, run.output
        return run

    def killed(self, name: str, *arguments: str, at: Mapping[str, Sequence[str]], **more: Any) -> None:
        """Start one run for each moment in `at` and kill it there. A moment is a sequence of words in the output."""
        for moment, words in at.items():
            run = self.run(name, *arguments, watch=Sequences({moment: words}).watch(), **more)
            assert run.rc == -signal.SIGKILL, "the run wasn't killed %s:\n%s" % (moment, run.output)

    def killed_at_every_task(self, name: str, *arguments: str, after_each: Callable[[], object] = lambda: None, **more: Any) -> None:
        """Kill one run at each task, until a run completes. Each run starts with the state that the previous one left."""

        def start(kill_at: Callable[[str], bool], kill_after: float) -> Run:
            return self.run(name, *arguments, watch=kill_at, kill_after=kill_after, **more)

        kill_points = []
        for kill_point in once_at_every_task(start):
            kill_points.append(kill_point)
            after_each()
        print("%s: killed at\n%s" % (name, "\n".join(kill_points)))
        assert len(kill_points) >= 5, kill_points

    def refused(self, name: str, *arguments: str, expect: tuple[str, ...] = (), **more: Any) -> Run:
        """Run a playbook that must fail. One line of the output must contain all these words, and there must be no traceback."""
        run = self.run(name, *arguments, **more)
        assert run.rc != 0, "the playbook succeeded, but it had to fail:\n" + run.output
        assert "Traceback" not in run.output, run.output
        assert any(all(word in line for word in expect) for line in run.output.splitlines()), "no line contains %s:\n%s" % (expect, run.output)
        return run


def once(*words: str, do: Callable[[], object]) -> Callable[[str], bool]:
    """Return a function for `watch` that calls `do` once, while the run continues, after lines with these words have appeared in this order."""
    pending = list(words)

    def watch(line: str) -> bool:
        if pending and pending[0] in line:
            del pending[0]
            if not pending:
                do()
        return False

    return watch


def processes(on: Callable[[str], Any], places: Sequence[tuple[str, str]]) -> Processes:
    """Return the processes of all units. The hosts are read one after the other, because the engine's command is fast and there are only two cores."""
    hosts = dict.fromkeys(host for host, _unit in places)
    by_host = {host: services.processes_on(on(host), [unit for unit_host, unit in places if unit_host == host]) for host in hosts}
    return {(host, unit): by_host[host][unit] for host, unit in places}
