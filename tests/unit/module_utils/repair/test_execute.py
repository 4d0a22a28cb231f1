"""Executing and interrupting a repair. A static cluster is never left with the topology type dynamic."""

from __future__ import annotations

import contextlib
import itertools
import os
import signal
from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api import http
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import execute as repair_execute
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import reopening
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.execute import NotRestored, Repair

from tests.unit.helpers.repair_world import RepairWorld
from tests.unit.module_utils.repair.repair_helpers import DB1_SHARDS, KEY, plan, restore

TRANSFER = "/api/v1/transferLeader"
UPDATE = "/api/v1/clusters/defaultCluster"


@pytest.mark.parametrize("hosts", [("db1",), ("db2", "db3"), ("db1", "db2", "db3")])
def test_lost_shards_are_restored_to_their_nodes(world: RepairWorld, hosts: tuple[str, ...]) -> None:
    """The topology type is dynamic during the repair and static again afterwards."""
    lost = world.forget(*hosts)
    restored = restore(world)
    assert world.is_intact and sorted(restored.shards) == sorted(lost) and restored.notes == ()
    assert set(world.transfers) == {(shard, "", world.home[shard]) for shard in lost}
    assert world.topology_types[0] == "dynamic" and set(world.topology_types[1:]) == {"static"}
    assert world.moves == []


def test_nothing_is_changed_if_no_shard_is_lost(world: RepairWorld) -> None:
    assert restore(world).shards == {}
    assert (world.topology_types, world.transfers) == ([], [])


def test_a_repair_is_refused_until_the_required_nodes_are_restarted(world: RepairWorld) -> None:
    """The shard map would never follow a request for a shard that its node hasn't released."""
    world.forget("db1", "db2", "db3", serving=True)
    with pytest.raises(NotRestored, match="HoraeDB on db1, db2, db3 must be restarted"):
        restore(world)
    assert world.topology_types == []
    for host in plan(world).restart:
        world.restart(host)
    restore(world)
    assert world.is_intact


@pytest.mark.parametrize("ignored_transfers", [1, 5, 17])
def test_a_transfer_that_reports_success_without_effect_is_retried(world: RepairWorld, ignored_transfers: int) -> None:
    lost = world.forget("db1", "db2")
    world.ignored_transfers = ignored_transfers
    restore(world)
    assert world.is_intact and len(world.transfers) >= len(lost) + ignored_transfers


def test_a_slowly_opening_shard_is_awaited_without_a_second_transfer(world: RepairWorld) -> None:
    """A shard with a long log opens slowly. That is neither a lost request nor a restored shard."""
    world.forget("db1")
    world.opens_as, world.opening_is_reported = "Opening", False
    polls = itertools.count()

    def open_after_40_polls(_call: object) -> None:
        if world.transfers and next(polls) > 40:
            world.nodes["db1"].shards.update(dict.fromkeys(world.nodes["db1"].shards, "Ready"))

    world.before_answer = open_after_40_polls
    restore(world)
    assert len(world.transfers) == 3


def test_a_repair_that_times_out_leaves_the_cluster_static(world: RepairWorld) -> None:
    world.forget("db1")
    world.ignored_transfers = 1000
    with pytest.raises(NotRestored, match=r"after \d+ s: shard 0 .* db1"):
        restore(world, timeout=0.3)
    assert (world.entry["TopologyType"], world.scheduler) == ("static", "static")


def test_a_repair_without_progress_fails_early(world: RepairWorld, monkeypatch: pytest.MonkeyPatch) -> None:
    """The dynamic window must not stay open for the whole timeout if nothing happens in it."""
    monkeypatch.setattr(reopening, "SLACK", -29.7)  # of the lock's 30 s
    world.forget("db1")
    world.ignored_transfers = 1000
    with pytest.raises(NotRestored, match="no progress"):
        restore(world, timeout=60)
    assert world.entry["TopologyType"] == "static"


OBSTACLES: dict[str, Callable[[RepairWorld], object]] = {
    # A node's first heartbeat during the window unmaps its shards, so the repair must watch more than the initially lost shards.
    "another node restarts during the window": lambda w: w.hooks.update({TRANSFER: lambda: w.restart("db2")}),
    "resets of the topology type are refused": lambda w: setattr(w, "refused_resets", 3),
    "resets of the topology type are ignored": lambda w: setattr(w, "ignored_resets", 3),
    # The lock is taken back. Otherwise every repair would wait for the locks to expire.
    "the former process has a lock with time left": lambda w: w.hold_lock(0, "db1", 25),
}


@pytest.mark.parametrize("name", OBSTACLES)
def test_a_repair_succeeds_despite_an_obstacle(world: RepairWorld, name: str) -> None:
    world.forget("db1")
    OBSTACLES[name](world)
    restore(world)
    assert world.is_intact


@pytest.mark.parametrize("reports_scheduler", [True, False])
@pytest.mark.parametrize("leader", ["meta2", "meta1"])
def test_a_leader_elected_during_the_window_is_deposed(world: RepairWorld, leader: str, reports_scheduler: bool) -> None:
    """It would run the dynamic scheduler permanently, even if the same member was re-elected."""
    world.forget("db1")
    world.ignored_transfers = 1000
    world.reports_scheduler = reports_scheduler
    world.hooks[TRANSFER] = lambda: world.elect(leader)
    with pytest.raises(NotRestored, match="leader changed") as failed:
        restore(world)
    assert "static scheduler" in str(failed.value)
    assert (world.entry["TopologyType"], world.scheduler) == ("static", "static")
    assert len(world.moves) == 1
    world.ignored_transfers = 0
    restore(world)
    assert world.is_intact


def test_a_leader_elected_as_the_last_shard_opens_is_also_deposed(world: RepairWorld) -> None:
    """The leader must be watched even after all shards are back."""
    world.forget("db1")

    def open_shards_and_elect() -> None:
        world.nodes["db1"].shards.update(dict.fromkeys(DB1_SHARDS, "Ready"))
        world.heartbeats()
        world.elect("meta2")
        world.hooks[UPDATE] = lambda: None

    world.hooks[TRANSFER] = open_shards_and_elect
    with pytest.raises(NotRestored):
        restore(world)
    assert world.scheduler == "static" and plan(world).refusals == ()
    assert len(world.moves) == 1 and world.leader != "meta2"


def test_a_dynamic_leader_without_a_successor_is_reported_to_the_operator(world: RepairWorld, monkeypatch: pytest.MonkeyPatch) -> None:
    """The dynamic scheduler must not keep running unnoticed."""
    monkeypatch.setattr(repair_execute.transfer, "TIMEOUT", 0.5)
    world.forget("db1")

    def elect_without_successor() -> None:
        world.elect("meta2")
        world.members["meta1"].applied = world.members["meta3"].applied = 10

    world.hooks[TRANSFER] = elect_without_successor
    with pytest.raises(NotRestored, match="static.*dynamic scheduler.*moved"):
        restore(world)
    assert world.entry["TopologyType"] == "static"


def test_a_single_member_restarted_during_the_window_needs_another_restart(make_world: Callable[..., RepairWorld]) -> None:
    """Only the operator can restart it, so the error includes the command."""
    world = make_world(members=1)
    world.write_record()
    world.forget("db1")
    world.hooks[TRANSFER] = lambda: world.elect("meta1")
    with pytest.raises(NotRestored, match="systemctl restart horaemeta"):
        restore(world)
    assert world.entry["TopologyType"] == "static"


def test_a_failure_to_reset_the_topology_type_is_reported(world: RepairWorld) -> None:
    world.forget("db1")
    world.refused_resets = 10000
    with pytest.raises(NotRestored, match="dynamic.*horaedb.cluster.repair"):
        restore(world)
    world.refused_resets = 0
    restore(world)
    assert world.is_intact


@pytest.mark.parametrize("signal_number", [signal.SIGTERM, signal.SIGINT, signal.SIGHUP])
@pytest.mark.parametrize("path", [UPDATE, TRANSFER])
def test_a_signal_ends_the_window_but_the_topology_type_is_reset(world: RepairWorld, path: str, signal_number: signal.Signals) -> None:
    """A stopped playbook must not leave the cluster dynamic."""
    world.forget("db1")
    world.ignored_transfers = 1000
    before = signal.getsignal(signal_number)

    def signal_twice() -> None:
        # The second signal arrives during the reset, before the reset has taken effect.
        world.refused_resets = 2
        world.hooks[UPDATE] = lambda: os.kill(os.getpid(), signal_number)
        os.kill(os.getpid(), signal_number)

    world.hooks[path] = signal_twice
    with pytest.raises(NotRestored, match="stopped by %s" % signal_number.name):
        restore(world)
    assert world.entry["TopologyType"] == "static"
    assert signal.getsignal(signal_number) is before


class Killed(BaseException):
    """Simulates a kill: no code of the process runs afterwards."""


@pytest.mark.parametrize("event", ["nothing", "another leader", "another leader in the window", "opened after the last poll"])
def test_a_repair_killed_anywhere_is_completed_by_the_next_one(
    world: RepairWorld, monkeypatch: pytest.MonkeyPatch, event: str
) -> None:
    """The next repair must detect the interruption, reset the topology type and stop the dynamic scheduler."""
    call = http.Client.call
    for killed_at in itertools.count(1):
        world.heal()
        world.forget("db1")
        changes = itertools.count(1)
        dead = False

        def call_until_killed(self: Any, method: str, url: str, *args: Any) -> Any:
            """Die before or after a request that changes something. All later requests fail too, so `finally` has no effect."""
            nonlocal dead
            changing = url.endswith((UPDATE, TRANSFER, "/moveLeader")) and method != "GET"
            dead = dead or (changing and next(changes) >= killed_at)  # noqa: B023
            answer = None if dead else call(self, method, url, *args)
            dead = dead or (changing and next(changes) >= killed_at)  # noqa: B023
            if dead:
                raise Killed
            return answer

        monkeypatch.setattr(http.Client, "call", call_until_killed)
        if event == "another leader in the window":
            world.hooks[TRANSFER] = lambda: world.elect("meta2")
        with contextlib.suppress(Killed, NotRestored):
            restore(world)
        world.hooks.clear()
        monkeypatch.setattr(http.Client, "call", call)
        if not dead:
            break
        if event == "another leader":
            world.elect("meta3")
        if event == "opened after the last poll":
            world.nodes["db1"].shards.update(dict.fromkeys(DB1_SHARDS, "Ready"))
        next_repair = Repair(world.topology, timeout=5.0, request_timeout=1.0)
        next_repair.end_interrupted()
        for host in next_repair.plan()[1].restart:
            world.restart(host)
        next_repair.restore()
        assert world.is_intact, "killed at %d" % killed_at
    # Set dynamic, three transfers, set static: two kill points each.
    assert killed_at > 10


def test_an_interrupted_repair_is_reported_and_ended_before_any_refusal(world: RepairWorld) -> None:
    """The topology type must be reset even if another problem prevents the repair."""
    world.forget("db1")
    world.entry["TopologyType"] = "dynamic"
    world.nodes["db1"].stop()
    planned = plan(world)
    assert planned.dynamic_left and "interrupted" in planned.lines(world.topology)[0]
    with pytest.raises(NotRestored, match="HoraeDB on db1 first"):
        restore(world)
    assert (world.entry["TopologyType"], world.scheduler) == ("static", "static")


def test_a_dynamic_scheduler_left_by_an_interrupted_repair_is_stopped(world: RepairWorld) -> None:
    """The topology type can be static again while the leader still runs the dynamic scheduler."""
    world.scheduler = "dynamic"
    next_repair = Repair(world.topology, request_timeout=1.0)
    assert next_repair.plan()[1].dynamic_left and next_repair.end_interrupted()
    assert world.is_intact and world.moves == [("meta1", "meta2")]
    assert not next_repair.plan()[1].pending


def test_a_dynamic_scheduler_that_is_detected_late_fails_the_repair(world: RepairWorld, monkeypatch: pytest.MonkeyPatch) -> None:
    """If HoraeMeta was briefly unreachable, the repair must not succeed while shards keep moving away from their data."""
    world.scheduler = "dynamic"
    monkeypatch.setattr(Repair, "end_interrupted", lambda _repair: False)
    with pytest.raises(NotRestored, match="left the topology type dynamic"):
        restore(world)


def test_a_leader_with_an_unknown_scheduler_is_deposed_after_an_interrupted_repair(world: RepairWorld) -> None:
    """A leader that doesn't report its scheduler may be running the dynamic scheduler."""
    world.forget("db1")
    world.entry["TopologyType"] = "dynamic"
    world.elect("meta2")
    world.reports_scheduler = False
    restore(world)
    assert world.is_intact


def test_an_interrupted_repair_without_a_record_completes_with_the_assignment_file(world: RepairWorld) -> None:
    """The file, like a record, shows that the cluster was static."""
    world.kv.clear()
    world.forget("db1")
    world.entry["TopologyType"] = "dynamic"
    restore(world, requested=dict.fromkeys(DB1_SHARDS, world.nodes["db1"].name))
    assert world.is_intact


@pytest.mark.parametrize(
    ("holder", "seconds_left", "message"),
    [
        ("db1", 8, "locked by the former process on db1"),
        ("db1", 0, "locked by the former process on db1"),
        ("db2", 25, "locked by 192.0.2.22"),
    ],
)
def test_a_shard_is_skipped_while_its_lock_cannot_be_taken(world: RepairWorld, holder: str, seconds_left: int, message: str) -> None:
    """A node panics if it takes back the lock of its former process shortly before the lock expires."""
    world.forget("db1")
    world.hold_lock(0, holder, seconds_left)
    with pytest.raises(NotRestored, match=message):
        restore(world, timeout=0.3)
    assert {shard for shard, _old, _new in world.transfers} == {3, 6}
    world.kv = {key: value for key, value in world.kv.items() if key == KEY}
    restore(world)
    assert world.is_intact
