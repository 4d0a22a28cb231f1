"""A move is interrupted at each of its steps, and the same command is repeated."""

import contextlib
import signal
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support.cluster import until
from tests.support.keys import Keys
from tests.support.kills import has_trap, inside_procedure, paused_at
from tests.support.traffic import Reader, Refused

# Functions of the target, in their order: the shard serves, is closed, has its logs installed, has its new owner, is in the written map, and is open.
STEPS = ("catch_up", "copy_the_rest", "change_owner", "serve_from_owner", "_reload", "refresh_routes")


class Move:
    """The move of one shard between db2 and db3. The clients use db1."""

    def __init__(self, site):
        view = site.cluster.assert_whole(60)
        self.shard = min(shard for shard, host in view.items() if host != "db1")
        self.source = view[self.shard]
        self.target = "db2" if self.source == "db3" else "db3"
        self.extra = {"horaedb_shard_moves": "%d:%s" % (self.shard, self.target)}
        self._cluster = site.cluster

    def _serves(self, host):
        with contextlib.suppress(Refused):
            return self.shard in self._cluster.ready(host)

    def refuse_two_owners(self):
        if self._serves(self.source) and self._serves(self.target) and self._serves(self.source):
            raise Refused("both nodes serve the shard")


@pytest.fixture
def move(site):
    move = Move(site)
    with site.clients, Reader({"owners": move.refuse_two_owners}) as watcher:
        yield move
        site.move(move.shard, move.target)
    assert watcher.failures() == []
    site.assert_tidy()
    site.assert_durable()


def test_the_controller_dies_with_its_module(site, move):
    """Each run continues from the state of the previous one."""
    moments = [(move.target, "install_key"), (move.source, "offer"), (move.target, "compare_rows")]
    moments += [(move.target, step) for step in ("copy_the_rest", "change_owner", "_reload")]
    moments += [(move.source, "read_all"), (move.source, "write_note"), (move.target, "write_note")]
    for host, function in moments:
        inside_procedure(site.machines.on(host), host, function)
        run = site.operator.run("rebalance", extra=move.extra, watch=lambda line: line.startswith("fatal: "))
        assert run.rc == -signal.SIGKILL, function
        assert not has_trap(site.machines.on(host), function), "the run failed before %s:\n%s" % (function, run.output)
    for name in ("status", "site"):
        assert "the move of shard %d from %s to %s is unfinished" % (move.shard, move.source, move.target) in site.done(name).output


def test_a_module_without_its_controller_cannot_take_a_repaired_shard(site, move):
    with ThreadPoolExecutor(1) as pool:
        with paused_at(site.machines.on(move.target), "change_owner") as wait_for_pause:
            first_run = pool.submit(site.operator.run, "rebalance", extra=move.extra)
            wait_for_pause()
            site.done("repair", extra={"horaedb_cluster_break_lock": Keys(site.cluster).lock()["id"]})
        assert first_run.result().rc != 0
    assert site.cluster.assert_whole()[move.shard] == move.source


@pytest.mark.parametrize("step", STEPS)
def test_the_source_the_target_and_the_leader_are_killed(site, move, step):
    with ThreadPoolExecutor(1) as pool:
        with paused_at(site.machines.on(move.target), step) as wait_for_pause:
            run = pool.submit(site.operator.run, "rebalance", extra=move.extra)
            wait_for_pause()
            for host, unit in ((site.cluster.leader(), "horaemeta"), (move.source, "horaedb"), (move.target, "horaedb")):
                site.machines.crash(host, unit)
        assert "Traceback" not in run.result().output


@pytest.mark.parametrize("victim", ["source", "target"])
def test_a_host_is_killed_while_the_shard_is_closed(site, move, victim):
    host = getattr(move, victim)
    with ThreadPoolExecutor(1) as pool:
        with paused_at(site.machines.on(move.target), "copy_the_rest") as wait_for_pause:
            run = pool.submit(site.operator.run, "rebalance", extra=move.extra)
            wait_for_pause()
            site.machines.kill_host(host)
            site.machines.start_host(host)
        assert run.result().rc != 0
    until(lambda: None if site.cluster.view().get(move.shard) == move.source else "the source doesn't have the shard", 30)
