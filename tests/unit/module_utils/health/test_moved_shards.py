"""Running data nodes that gave shards away, and new data nodes without shards."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health import moved_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify

from tests.unit.helpers.cluster_world import World


@pytest.fixture
def world(make_world: Callable[..., World]) -> World:
    return make_world(topology_type="dynamic")


def former_owners(topology):
    return moved_shards.former_owners(topology, observe(topology))


def write_record(world: World) -> None:
    observation = observe(world.topology)
    assert verify.assignment_of(world.topology, observation).shards
    verify.write_record(world.topology, observation, verify.assignment_of(world.topology, observation), 1.0)


def move_shard(world: World, shard: int, new_host: str) -> None:
    """Move a shard to another data node, as HoraeMeta does."""
    [old_node] = [node for node in world.nodes.values() if shard in node.shards]
    world.nodes[new_host].shards[shard] = old_node.shards.pop(shard)
    world.view = [(number, world.nodes[new_host].name if number == shard else name) for number, name in world.view]


@pytest.mark.parametrize(("topology_type", "expected"), [("dynamic", ("db1",)), ("static", ())])
def test_a_node_that_lost_a_shard_is_a_former_owner_if_dynamic(make_world: Callable[..., World], topology_type: str, expected: tuple[str, ...]) -> None:
    """Rows are lost unless the node is restarted before the shard returns to it."""
    world = make_world(topology_type=topology_type)
    assert former_owners(world.topology) == ()
    write_record(world)
    assert former_owners(world.topology) == ()
    move_shard(world, 0, "db2")
    assert former_owners(world.topology) == expected


def test_temporary_shard_owners_stay_recorded_until_they_are_restarted(world: World) -> None:
    """The shard map looks unchanged, but rows are lost if a shard returns to a process that held it while its data node was down."""
    topology = world.topology
    write_record(world)
    moved_shards.note_return(topology, ["db1", "new"], 1.0)
    assert former_owners(topology) == ("db2", "db3")
    # The next final test finds the same shard map and writes the record again.
    write_record(world)
    moved_shards.note_restart(topology, "db2", 1.0)
    assert former_owners(topology) == ("db3",)
    # db3 has a new process. The other running processes had its shards.
    moved_shards.note_return(topology, ["db3"], 1.0)
    assert former_owners(topology) == ("db1", "db2")


@pytest.mark.parametrize("returned", [["db1", "db2", "db3"], ["db4"], []])
def test_a_stopped_cluster_and_a_new_node_have_no_former_owners(world: World, returned: list[str]) -> None:
    """Otherwise all nodes would be restarted again after stop.yml, or after a data node has joined."""
    write_record(world)
    [*_, last] = world.topology.nodes
    topology = replace(world.topology, nodes=(*world.topology.nodes, replace(last, host="db4", server_addr="192.0.2.24")))
    moved_shards.note_return(topology if "db4" in returned else world.topology, returned, 1.0)
    assert former_owners(world.topology) == ()


def test_the_former_owners_of_a_replaced_node_are_found(world: World) -> None:
    """A replaced or moved data node takes shards from other processes, which must then be restarted."""
    write_record(world)
    [first, *others] = world.topology.nodes
    topology = replace(world.topology, nodes=(replace(first, server_addr="192.0.2.99"), *others))
    moved_shards.note_return(topology, ["db1"], 1.0)
    assert former_owners(topology) == ("db2", "db3")


def test_the_settled_check_waits_until_a_new_node_has_a_shard(world: World) -> None:
    """A run must not end before the shards of a new data node have moved to it."""
    for shard in (2, 5):
        move_shard(world, shard, "db1")
    topology = world.topology
    world.nodes["db3"].shards.clear()
    without_db3 = replace(topology, nodes=topology.nodes[:2])
    verify.write_record(without_db3, observe(without_db3), verify.assignment_of(without_db3, observe(without_db3)), 1.0)
    assert moved_shards.joining(topology, observe(topology)) == ("db3",)
    with pytest.raises(verify.Failed, match="data node db3 has joined, but has no shard yet"):
        verify.wait_until_ready(verify.Conditions(topology, settled=True), 0.3, 1, 0.05)
    assert verify.wait_until_ready(verify.Conditions(topology), 0.3, 1, 0.05).notes == ()
    move_shard(world, 0, "db3")
    assert verify.wait_until_ready(verify.Conditions(topology, settled=True), 0.3, 1, 0.05).notes == ()
