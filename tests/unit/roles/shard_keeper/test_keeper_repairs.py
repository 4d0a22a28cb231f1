"""The running keeper opens the shards of a data node that has started, and restores forgotten shards."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment, downtime, journal, operation_lock

from tests.unit.helpers.cluster_world import LEADER_KEY
from tests.unit.helpers.keeper_world import reading
from tests.unit.helpers.repair_world import RepairWorld
from tests.unit.roles.shard_keeper.keeper_process import LEASE, MOVE, count_requests, single_member, wait_for


@pytest.fixture
def world(request):
    world = RepairWorld(members=getattr(request, "param", 2), nodes=2)
    world.set_leader_key("meta1", LEASE)
    world.write_record()
    yield world
    world.stop()


def wait_for_polls(world):
    polls = count_requests(world, "meta1", "/api/v1/getNodeShards")
    wait_for(lambda: count_requests(world, "meta1", "/api/v1/getNodeShards") > polls + 10)


def test_the_shards_of_a_restarted_node_are_opened(world, keeper, node):
    keeper.start_watching(repair=False)
    node.shards = {}
    wait_for(lambda: world.is_intact)
    assert world.moves == [] and world.stored.version == 1


@pytest.mark.parametrize("serving", [False, True])
def test_forgotten_shards_are_restored_and_recorded_in_the_journal(world, keeper, node, serving):
    world.forget("db1", serving=serving)
    keeper.start()
    wait_for(journal.Journal(world.topology).entries)
    [entry] = journal.Journal(world.topology).entries()
    assert world.is_intact and world.moves == [MOVE] and world.stored.version == 3
    assert entry.result == journal.OK and "repair by the shard keeper on name-meta1" in entry.lines()[0] and "shard 0 on " + node.name in entry.steps[0].name


@single_member
def test_a_single_member_is_elected_again(world, keeper):
    world.forget("db1")
    keeper.start()
    wait_for(lambda: world.is_intact)
    assert world.revoked == [LEASE] and not keeper.restart_file.exists()


def map_elsewhere(world):
    world.store(replace(world.stored, entries=((0, "192.0.2.99:1"),)))
    world.view_version += 1
    world.save_view()


OBSTACLES = {
    "doesn't answer": lambda w: w.nodes["db1"].stop(),
    "is Opening on": lambda w: setattr(w, "opens_as", "Opening"),
    "no assignment record": lambda w: w.delete_record(),
    "planned downtime": lambda w: w.put(downtime.key("defaultCluster"), downtime.to_json({"db1": downtime.Downtime("now", "ann")})),
    "its move is unfinished": lambda w: assignment.change(w.topology, lambda record: record.with_move(assignment.ShardMove(0, w.home[0], "other")), 2),
    "had it last on 192.0.2.99:1": map_elsewhere,
    "serves it instead": lambda w: w.nodes["db2"].shards.update({0: "Ready"}),
    "is locked by 192.0.2.22": lambda w: w.hold_lock(0, "db2", 25),
    "no other member": lambda w: setattr(w.members["meta2"], "learner", True),
    "another format": lambda w: w.store(w.stored, b"\x38\x01"),
}


@pytest.mark.parametrize("reason", [*OBSTACLES, "shard_keeper_repair is false"])
def test_a_doubtful_repair_is_only_reported(world, keeper, reason):
    world.view.remove((0, world.home[0]))
    del world.nodes["db1"].shards[0]
    world.save_view()
    OBSTACLES.get(reason, id)(world)
    maps = {key: value for key, value in world.kv.items() if "/cluster_view/" in key}
    keeper.start(repair=reason in OBSTACLES, silence=59)
    wait_for(lambda: "shards: shard 0 is forgotten: " in keeper.page() and reason in keeper.page() and reason in keeper.log)
    wait_for_polls(world)
    assert maps.items() <= world.kv.items() and world.moves == []


@pytest.mark.parametrize("cause", ["operation lock", "dry run", "first assignment"])
def test_the_keeper_leaves_the_shards_alone(world, keeper, cause):
    world.forget("db1")
    if cause == "operation lock":
        world.put(operation_lock.key("defaultCluster"), "{}")
    elif cause == "first assignment":
        world.store(replace(world.stored, state=1))
    keeper.start_watching(*["--dry-run"] * (cause == "dry run"))
    wait_for_polls(world)
    assert world.transfers == [] and "forgotten" not in keeper.log


def test_a_repair_replaces_the_oldest_entry_of_a_full_journal(world, keeper):
    for number in range(journal.KEPT):
        operation = journal.Operation("%02d" % number, "site", "ann", "laptop", "2026-01-01T00:00:00Z")
        world.put(journal.key("defaultCluster", operation), journal.JournalEntry(operation).to_json())
    world.forget("db1")
    keeper.start()
    wait_for(lambda: journal.Journal(world.topology).entries()[-1].operation.what == "repair")
    wait_for(lambda: journal.Journal(world.topology).entries()[0].operation.id == "01")
    assert len(journal.Journal(world.topology).entries()) == journal.KEPT


@single_member
def test_a_single_member_that_is_about_to_load_the_map_is_not_behind(world, keeper):
    """The keeper would kill it after 5 s, although its election can take 10 s."""
    world.store(replace(world.stored, version=2))
    assert reading.read_own(keeper.settings).behind == 1
    del world.kv[LEADER_KEY]
    assert reading.read_own(keeper.settings).behind == 0
