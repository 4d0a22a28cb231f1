"""A static data node's shards are requested as soon as it answers."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import opening, waits


def wait_for_db1(world):
    return waits.until_ready({"kind": "node_shards", "topology": world.topology.to_dict(), "host": "db1", "expect": [0, 3, 6]})


def test_only_absent_shards_are_requested(world):
    world.nodes["db1"].shards = {3: "Opening"}
    world.nodes["db2"].shards.clear()
    wait_for_db1(world).poll(0)
    assert world.transfers == [(0, "", world.home[0]), (6, "", world.home[6])]


def test_a_request_is_repeated_after_a_pause(world):
    del world.nodes["db1"].shards[0]
    world.ignored_transfers = 1
    wait = wait_for_db1(world)
    assert wait.poll(0) and wait.poll(opening.RETRY / 2) and len(world.transfers) == 1
    assert wait.poll(opening.RETRY) and wait.poll(opening.RETRY) is None


def test_a_shard_that_is_not_mapped_to_the_node_is_not_requested(world):
    world.nodes["db1"].shards.clear()
    world.view = [(0, world.home[1]), (3, world.home[3]), (3, world.home[1])]
    assert wait_for_db1(world).poll(0) and world.transfers == []


def test_nothing_is_requested_before_the_grpc_port_is_open(world):
    """HoraeMeta's failed connection would delay its next attempt."""
    world.nodes["db1"].shards.clear()
    world.nodes["db1"].grpc.close()
    assert wait_for_db1(world).poll(0) and world.transfers == []


def test_nothing_is_requested_in_dynamic_topology(make_world):
    world = make_world(topology_type="dynamic")
    world.nodes["db1"].shards.clear()
    assert wait_for_db1(world).poll(0) and world.transfers == []


@pytest.mark.parametrize(("seconds_left", "is_revoked"), [(25, False), (8, True), (0, True)])
def test_an_old_lock_of_the_former_process_is_revoked_first(world, seconds_left, is_revoked):
    """A node panics if it takes this lock over shortly before it expires."""
    del world.nodes["db1"].shards[0]
    world.hold_lock(0, "db1", seconds_left)
    wait_for_db1(world).poll(0)
    assert bool(world.revoked) == is_revoked and world.is_intact


def test_the_lock_of_another_node_is_respected(world):
    del world.nodes["db1"].shards[0]
    world.hold_lock(0, "db2", 8)
    assert "shard 0 is locked by 192.0.2.22" in wait_for_db1(world).poll(0)
    assert world.revoked == world.transfers == []
