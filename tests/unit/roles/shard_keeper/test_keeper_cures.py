"""The running keeper kills hung leaders and revokes stale leader keys."""

from __future__ import annotations

import time
from types import SimpleNamespace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.handover import SPARED
from ansible_collections.horaedb.cluster.plugins.module_utils.records import cures

from tests.unit.helpers.cluster_world import SWALLOWED
from tests.unit.roles.shard_keeper.keeper_process import (
    LEASE,
    MOVE,
    MOVE_REFUSED,
    count_requests,
    single_member,
    three_members,
    wait_for,
)


@pytest.mark.parametrize(
    ("fail", "reason", "seconds"),
    [
        (lambda world: world.hangs.add("meta1"), "/api/v1/clusters", 0.8),
        (lambda world: world.put("/horaedb/v1/cluster/%020d/cluster_view/latest_version" % 1, "%020d" % 2), "shard map", 5),
    ],
)
def test_a_hung_leader_hands_over_and_is_killed(world, keeper, fail, reason, seconds):
    keeper.start_watching()
    fail(world)
    keeper.wait_for_kill()
    assert (world.moves, world.revoked) == ([MOVE], [LEASE])
    wait_for(lambda: world.cures[0].seconds)
    [cure] = world.cures
    assert cure.member == "name-meta1" and reason in cure.reason and cure.reason in keeper.log and seconds <= cure.seconds < 60
    assert cures.count_recent([key for key in world.kv if "/cures/" in key], cure.member, 120) == 1
    assert (keeper.metrics['cures_total{result="done"}'], keeper.metrics["hung"]) == (1, 0) and not keeper.kill_file.exists()


def test_a_leader_that_is_cut_off_is_killed_without_a_quorum(world, keeper):
    keeper.start_watching()
    world.members["meta1"].healthy, world.members["meta1"].broken_etcd = False, {"/health": SWALLOWED}
    keeper.wait_for_count("fences")
    assert keeper.kill_file.exists() and (world.moves, world.revoked, world.cures) == ([], [], ())


def test_a_follower_of_a_hung_leader_is_not_killed(world, keeper):
    world.hangs.add("meta1")
    keeper.start(member="name-meta2")
    wait_for(lambda: keeper.state == "standby" and count_requests(world, "meta2", "/debug/leader") > 20)
    assert not count_requests(world, "meta2", "/api/v1/clusters") and not world.cures and not keeper.kill_file.exists()


def test_a_member_that_needs_an_operator_is_polled_less_often(world, keeper):
    """Each poll leaves a connection in the hung member."""
    world.add_cures(*3 * ["meta1"])
    world.hangs, world.move_answers = {"meta1"}, [MOVE_REFUSED]
    keeper.start()
    wait_for(lambda: keeper.metrics.get("left"))
    requests = count_requests(world, "meta1", "/api/v1/clusters")
    time.sleep(3)
    assert count_requests(world, "meta1", "/api/v1/clusters") == requests and keeper.log.count("systemctl kill") == 1
    assert not keeper.kill_file.exists() and world.moves == [MOVE] and len(world.cures) == 3


@pytest.mark.parametrize(
    ("world", "history", "target", "killed"),
    [
        (2, 2 * ["meta1"], "", True),
        (2, 3 * ["meta1"], "", False),
        (2, 3 * ["meta1"], "name-meta2", True),
        (2, 3 * ["meta1"] + ["meta2"], "", True),
        (1, 5 * ["meta1"], "", True),
        (1, 6 * ["meta1"], "", False),
    ],
    indirect=["world"],
)
def test_consecutive_kills_are_limited_unless_another_member_takes_over(world, keeper, history, target, killed):
    world.add_cures(*history)
    world.hangs.add("meta1")
    assert bool(keeper.cure(target).left) != killed
    assert keeper.kill_file.exists() == killed and len(world.cures) == len(history) + killed


def test_a_hung_former_leader_is_always_killed_without_a_move(world, keeper):
    world.add_cures(*3 * ["meta1"])
    world.hangs, world.leader = {"meta1"}, "meta2"
    keeper.start()
    keeper.wait_for_kill()
    wait_for(lambda: world.cures[3].seconds)
    assert world.moves == world.revoked == []


def test_cures_before_a_healthy_leadership_do_not_count(world, keeper):
    world.add_cures(*3 * ["meta1"], age=60)
    keeper.start_watching()
    world.hangs, world.move_answers = {"meta1"}, 9 * [MOVE_REFUSED]
    keeper.wait_for_kill()


def test_no_kill_without_a_record(world, keeper):
    world.members["meta1"].broken_etcd["/v3/kv/txn"] = (503, {})
    assert "HTTP 503" in keeper.cure().failure and not keeper.kill_file.exists()


@three_members
@pytest.mark.parametrize(("event", "killed"), [("meta3 returns", True), ("the time is up", True), ("meta1 restarts", False)])
def test_the_kill_waits_while_etcd_needs_the_member(world, keeper, monkeypatch, event, killed):
    world.hangs, world.members["meta3"].healthy = {"meta1"}, False
    sleeps = []

    def sleep(seconds):
        assert world.moves == [MOVE] and not keeper.kill_file.exists()
        sleeps.append(seconds)
        if len(sleeps) == 3:
            world.members["meta3"].healthy = event == "meta3 returns"
            world.hangs = set() if event == "meta1 restarts" else {"meta1"}

    monkeypatch.setattr("leader_cure.time", SimpleNamespace(**{**vars(time), "sleep": sleep, "monotonic": lambda: sum(sleeps)}))
    assert bool(keeper.cure(since=SPARED - 0.95).failure) != killed
    assert len(sleeps) == (10 if event == "the time is up" else 3) and keeper.kill_file.exists() == bool(world.cures) == killed


def test_a_member_that_follows_again_is_not_killed(world, keeper):
    world.leader = "meta2"
    assert keeper.cure("").failure and not world.cures and not keeper.kill_file.exists()


def test_a_hung_member_hands_over_again_if_the_kill_unit_does_not_run(world, keeper):
    keeper.start_watching()
    world.hangs.add("meta1")
    wait_for(keeper.kill_file.exists)
    world.leader = "meta1"
    wait_for(lambda: world.moves == 2 * [MOVE] and "horaedb-shard-keeper-kill.path" in keeper.log)
    assert len(world.cures) == 1


def test_a_hung_leader_is_killed_even_if_the_move_fails(world, keeper):
    world.move_answers = [MOVE_REFUSED]
    outcome = keeper.cure()
    assert not outcome.failure and "HTTP 500" in outcome.remark and keeper.kill_file.exists()
    assert [(cure.member, cure.reason, cure.seconds) for cure in world.cures] == [("name-meta1", "it hangs", 0)]


@single_member
def test_a_single_member_is_killed_and_its_key_revoked(world, keeper):
    world.hangs.add("meta1")
    keeper.start()
    keeper.wait_for_kill()
    assert (world.moves, world.revoked) == ([], [LEASE]) and not keeper.restart_file.exists()


@pytest.mark.parametrize("topology_type", ["static", "dynamic"])
def test_the_next_keeper_revokes_the_key_of_a_dead_leader(world, keeper, topology_type):
    world.clusters[0]["TopologyType"], world.etcd_leader = topology_type, "meta2"
    keeper.start(member="name-meta2", topology_type=topology_type)
    keeper.wait_for_count("revokes")
    world.leader = "meta2"
    wait_for(lambda: keeper.state == "watch")
    assert (world.moves, world.revoked) == ([], [LEASE])


@three_members
def test_a_member_that_reports_itself_as_leader_is_no_successor(world, keeper):
    world.hangs.add("meta2")
    keeper.start_watching()
    world.hangs.add("meta1")
    keeper.wait_for_kill()
    assert world.moves == [("meta1", "meta3")]


@pytest.mark.parametrize("age", [3600, -3600], ids=["old", "clock set back"])
def test_the_oldest_cure_records_are_deleted_and_foreign_keys_ignored(world, keeper, age):
    world.add_cures(*4 * ["first"], *(cures.KEPT - 1) * ["meta1"], age=age)
    for number, value in enumerate(["{}", "[]", '{"member": "m1"}', "no"]):
        world.put(cures.key("defaultCluster", number, "foreign"), value)
    assert keeper.cure("").record[1] in world.cures
    assert [cure.member for cure in world.cures] == cures.KEPT * ["name-meta1"]
