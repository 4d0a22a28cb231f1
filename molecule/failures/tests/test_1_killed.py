"""The controller dies at any moment of any playbook: the same command then completes the operation and leaves nothing behind.
HORAE_KILLS=all kills a run at every task. By default only an upgrade and a repair are killed; `interrupted` kills site.yml.
"""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.support import kills, programs
from tests.support.cluster import Cluster, until
from tests.support.keys import Keys
from tests.support.kills import leftovers
from tests.support.load import Load
from tests.support.machines import KEEPER, Machines
from tests.support.operator import Operator
from tests.support.playbook import Run
from tests.support.services import process

# Killed runs per playbook. HORAE_KILLS raises the number.
KILLS = 1


class Killer:
    """Kills runs of a playbook, then lets one complete."""

    def __init__(self, operator: Operator, load: Load, cluster: Cluster, on: Callable[[str], Any], places: list[tuple[str, str]]) -> None:
        self._operator = operator
        self._load = load
        self._cluster = cluster
        self._on = on
        self._places = places

    def kill(self, name: str, *arguments: str, after_each: Callable[[], object] = lambda: None, **more: Any) -> None:
        """Kill runs at tasks of a successful run. Each run starts with the state that the previous one left."""
        output = self._operator.shortest_output(name, *arguments, extra=more.get("extra")) or self._operator.run(name, *arguments, "--check", **more).output
        tasks = kills.select_tasks(output, KILLS)
        completed: list[bool] = []

        def start(kill_at: Callable[[str], bool], kill_after: float) -> Run:
            run = self._operator.run(name, *arguments, watch=kill_at, kill_after=kill_after, **more)
            completed.append(run.rc == 0)
            return run

        killed = []
        with self._load.phase("`%s.yml`, killed" % name) as phase:
            for kill_point in kills.at_some_tasks(start, tasks):
                killed.append(kill_point)
                after_each()
            print("%s: killed at\n%s" % (name, "\n".join(killed)))
            phase.name += " once" if len(killed) == 1 else " %d times" % len(killed)
            if not completed[-1]:
                self._operator.done(name, *arguments, **more)
        assert killed, "no run was killed"

    def assert_whole(self) -> None:
        self._cluster.assert_whole(30)
        assert leftovers(self._on, self._places) == []


@pytest.fixture
def killer(operator: Operator, load: Load, cluster: Cluster, on: Callable[[str], Any], places: list[tuple[str, str]]) -> Killer:
    return Killer(operator, load, cluster, on, places)


@pytest.mark.only_with(kills.VARIABLE)
def test_a_restart_killed_anywhere_is_completed(killer: Killer, cluster: Cluster, load: Load, keys: Keys) -> None:
    """The lock of a dead controller doesn't block the next run, and the data node stays protected."""
    view = cluster.assert_whole()
    # The killed run may have left a module behind that has just stopped a daemon.
    killer.kill("restart", "--limit", "meta2,db2", after_each=lambda: until(load.writer.refused, 60))
    killer.assert_whole()
    assert cluster.assert_whole() == view
    results = [entry["result"] for entry in keys.journal()]
    assert results[-1] == "ok" and "running" not in results and "interrupted" in results, results


def test_an_upgrade_killed_anywhere_is_completed(
    killer: Killer, cluster: Cluster, on: Callable[[str], Any], places: list[tuple[str, str]], tmp_path: Path
) -> None:
    view = cluster.assert_whole()
    old = {place: process(on(place[0]), place[1]).generation for place in places}
    killer.kill("upgrade", **programs.variables(programs.later(tmp_path, 3)))
    killer.assert_whole()
    assert {place for place in places if process(on(place[0]), place[1]).generation == old[place]} == {
        place for place in places if place[1] in (KEEPER, "horaedb-meta-proxy")
    }
    assert cluster.assert_whole() == view


@pytest.mark.only_with(kills.VARIABLE)
def test_a_downtime_killed_anywhere_begins_and_ends(killer: Killer, cluster: Cluster, keys: Keys, machines: Machines) -> None:
    """A stopped node always has a record, so that its downtime can be ended, and stays protected without the controller."""
    view = cluster.assert_whole()
    killer.kill("downtime", "--limit", "db1", extra={"horaedb_downtime": "begin"}, after_each=lambda: assert_mapped(keys, view))
    assert not machines.runs("db1", "horaedb") and set(keys.downtimes()) == {"db1"}
    assert_mapped(keys, view)
    killer.kill("downtime", "--limit", "db1", extra={"horaedb_downtime": "end"}, after_each=lambda: assert_mapped(keys, view))
    killer.assert_whole()
    assert keys.downtimes() == {}
    assert cluster.assert_whole() == view


@pytest.mark.only_with(kills.VARIABLE)
def test_maintenance_killed_anywhere_is_completed(killer: Killer, cluster: Cluster, keys: Keys) -> None:
    """A host that an interrupted run took out of service doesn't block the next run, and returns to service."""
    view = cluster.assert_whole()
    killer.kill(
        "downtime", "--limit", "meta2,db2", extra={"horaedb_downtime_command": "uptime"}, after_each=lambda: assert_mapped(keys, view)
    )
    killer.assert_whole()
    assert cluster.assert_whole() == view


def test_a_repair_killed_anywhere_is_resumed(killer: Killer, cluster: Cluster, keys: Keys, machines: Machines) -> None:
    """The cluster becomes static again, even if the run that made it dynamic was killed."""
    view = cluster.assert_whole()
    lost = {shard for shard, host in view.items() if host == "db1"}
    with machines.stopped(KEEPER, *cluster.members), machines.stopped("horaedb", "db1"):
        until(lambda: "the shards of db1 are still mapped" if lost & set(cluster.view()) else None, 25)
    killer.kill("repair")
    killer.assert_whole()
    assert keys.topology_type() == "static"
    assert cluster.assert_whole() == view


def assert_mapped(keys: Keys, view: dict[int, str]) -> None:
    """Check that no shard is forgotten. A new leader may need a moment to answer."""
    until(lambda: keys.differs(view), 15)
