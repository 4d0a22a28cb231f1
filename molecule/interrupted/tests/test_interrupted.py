"""The controller dies at any moment: the same command completes the operation, and nothing is lost.
The tests run in the order of this file: deployment of bare hosts, rolling restarts, then the removal.
"""

from __future__ import annotations

import contextlib
import signal
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from tests.support import kills, playbook
from tests.support.cluster import Cluster, until
from tests.support.keys import Keys
from tests.support.kills import daemons, leftovers
from tests.support.rows import Rows
from tests.support.services import events, process, slow_start
from tests.support.traffic import Reader

CHANGE = {
    "horaemeta_settings": {"log": {"level": "debug"}},
    "horaedb_settings": {"logger": {"level": "debug"}},
    "meta_proxy_limit_nofile": 32768,
}
# Longer than the 10 s after which HoraeMeta forgets a node, shorter than the 30 s of its shard locks.
START_DELAY = 14
CONSENT = {"horaedb_cluster_destroy": "defaultCluster"}


def kill_at_every_task(inventory: Path, variables: Mapping[str, object], play: str) -> Iterator[str]:
    def start(kill_at: Callable[[str], bool], kill_after: float) -> playbook.Run:
        return playbook.run("site.yml", inventory, variables=variables, kill_at=kill_at, kill_after=kill_after)

    return kills.at_every_task(start, play)


class ModuleKills:
    """In every second run, kills the modules on the hosts together with the controller."""

    def __init__(self, inventory: Path, on: Callable[[str], Any], hosts: Sequence[str]) -> None:
        self._inventory = inventory
        self._on = on
        self._hosts = hosts
        self._runs = 0
        self.killed_modules = 0

    def start(self, kill_at: Callable[[str], bool], kill_after: float) -> playbook.Run:
        self._runs += 1
        if self._runs % 2 == 0:
            return playbook.run("site.yml", self._inventory, kill_at=kill_at, kill_after=kill_after)
        run = playbook.run("site.yml", self._inventory, kill_at=lambda line: kill_at(line) and self._wait_for_module(line))
        self.killed_modules += sum(self._run_on_all_hosts("pkill -KILL "))
        return run

    def _wait_for_module(self, line: str) -> bool:
        """Wait until a module is running on a host, if the task takes long there."""
        if any(name in line for name in kills.LONG_TASKS):
            with contextlib.suppress(AssertionError):
                until(lambda: None if any(self._run_on_all_hosts("pgrep ")) else "no module is running", 10, 0.05)
        return True

    def _run_on_all_hosts(self, command: str) -> list[bool]:
        with ThreadPoolExecutor(len(self._hosts)) as pool:
            return list(pool.map(lambda host: self._on(host).run(command + kills.MODULES).rc == 0, self._hosts))


def assert_complete(inventory: Path, cluster: Cluster, on: Callable[[str], Any], variables: Mapping[str, object]) -> None:
    final = playbook.run("site.yml", inventory, variables=variables)
    assert final.rc == 0, final.output
    cluster.assert_whole()
    assert leftovers(on, daemons(cluster)) == []
    second_run = playbook.run("site.yml", inventory, variables=variables)
    assert (second_run.rc, second_run.changed) == (0, 0), second_run.output


def test_a_deployment_killed_at_every_task_is_completed_by_the_next_run(inventory: Path, on: Callable[[str], Any]) -> None:
    """Remains of a killed run (a partial generation, a lock, a unit without a process) neither stop the next run nor count as complete."""
    cluster = Cluster.of(inventory)
    module_kills = ModuleKills(inventory, on, [*cluster.members, *cluster.nodes])
    killed = list(kills.at_every_task(module_kills.start))
    print("%d modules killed; runs killed at:\n%s" % (module_kills.killed_modules, "\n".join(killed)))
    assert len(killed) >= 8, killed
    assert module_kills.killed_modules >= 3, "too few modules were running at the kills"
    assert_complete(inventory, cluster, on, {})


@pytest.fixture(scope="module")
def rows(inventory: Path) -> Rows:
    return Rows(Cluster.of(inventory))


def test_a_rolling_restart_killed_at_every_task_loses_nothing(inventory: Path, cluster: Cluster, on: Callable[[str], Any], rows: Rows) -> None:
    """Another run completes the rolling restart, leaves no old process and loses no shard."""
    rows.write()
    before = cluster.assert_whole()
    old = {(host, name): process(on(host), name) for host, name in daemons(cluster)}
    killed = []
    with Reader(rows.readers()) as reader:
        for play in ("PLAY [Restart the members", "PLAY [Restart the data nodes"):
            for kill_point in kill_at_every_task(inventory, CHANGE, play):
                killed.append(kill_point)
                # The killed run may have left a module behind that has just stopped a daemon.
                until(rows.refused, 60)
        print("killed at:\n%s" % "\n".join(killed))
        assert_complete(inventory, cluster, on, CHANGE)
    assert len(killed) >= 6, killed
    new = {(host, name): process(on(host), name) for host, name in daemons(cluster)}
    assert [key for key in old if new[key].generation == old[key].generation] == []
    assert cluster.assert_whole() == before
    rows.assert_kept()
    for host in cluster.nodes:
        print("%s: outages of its table %s" % (host, ["%.1f" % outage.seconds for outage in reader.outages(host)]))


def test_a_slow_restart_stays_protected_when_its_controller_dies(
    inventory: Path, cluster: Cluster, on: Callable[[str], Any], rows: Rows
) -> None:
    """A node that starts slowly keeps its shards, and the next run waits for the module on the host."""
    rows.write()
    before = cluster.assert_whole()
    old = process(on("db1"), "horaedb")
    change = {**CHANGE, "horaedb_settings": {"logger": {"level": "warn"}}}
    with slow_start(on("db1"), "horaedb", START_DELAY):

        def after_the_stop(line: str) -> bool:
            if ": Restart the data node]" not in line:
                return False
            until(lambda: "db1 has not stopped" if on("db1").run("kill -0 %s" % old.pid).rc == 0 else None, 90, 0.2)
            return True

        killed_run = playbook.run("site.yml", inventory, variables=change, kill_at=after_the_stop)
        assert killed_run.rc == -signal.SIGKILL, killed_run.output
        died = time.monotonic()
        assert_complete(inventory, cluster, on, change)
    stopped = next(event.at for event in events(on("db1"), "horaedb", old.started) if event.what == "Stopped")
    # systemd logs "Started" for the old process a moment after its start.
    started = next(event.at for event in events(on("db1"), "horaedb", stopped) if event.what == "Started")
    assert started - stopped > START_DELAY and started > died, "the start was not delayed, or it finished before the controller died"
    assert cluster.assert_whole() == before
    rows.assert_kept()


def test_a_cluster_removed_without_its_data_returns_unlocked(inventory: Path, cluster: Cluster, on: Callable[[str], Any], rows: Rows) -> None:
    """The first removal has its lock in etcd, whose data stays. The second finds no cluster, so its lock is a file."""
    rows.write()
    before = cluster.assert_whole()
    runs = [playbook.run("playbooks/destroy.yml", inventory, variables=CONSENT) for _ in range(2)]
    assert [(run.rc, run.changed > 0) for run in runs] == [(0, True), (0, False)], runs[0].output + runs[1].output
    lock_files = [host for host in cluster.members if on(host).file("/run/horaedb.cluster").exists]
    deployment = playbook.run("site.yml", inventory)
    assert deployment.rc == 0, deployment.output
    assert (Keys(cluster).lock(), lock_files) == (None, [])
    assert cluster.assert_whole() == before
    rows.assert_kept()


def test_a_removal_killed_at_every_task_is_completed_by_the_next_run(inventory: Path, cluster: Cluster, on: Callable[[str], Any]) -> None:
    def start(kill_at: Callable[[str], bool], kill_after: float) -> playbook.Run:
        variables = {**CONSENT, "horaedb_cluster_destroy_data": True}
        return playbook.run("playbooks/destroy.yml", inventory, variables=variables, kill_at=kill_at, kill_after=kill_after)

    killed = list(kills.once_at_every_task(start))
    assert len(killed) >= 12, killed
    for host in (*cluster.members, *cluster.nodes):
        assert on(host).check_output("find /opt /var/lib /var/log /etc /run -maxdepth 3 -name 'horae*' ! -path '/run/systemd/*'") == "", host
