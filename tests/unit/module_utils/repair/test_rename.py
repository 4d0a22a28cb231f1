"""Renaming a data node: its shards follow it, and the rename can be undone until the node runs under its new name."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node, Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import plan
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import NotRestored
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.rename import rename

from tests.unit.helpers.repair_world import RepairWorld


def topology_with_renamed_node(world: RepairWorld) -> tuple[Topology, Node]:
    """Return a topology in which db2 has a new name, and that node."""
    original = world.topology
    changed = tuple(
        replace(node, server_addr="192.0.2.99", former_name=node.name) if node.host == "db2" else node for node in original.nodes
    )
    topology = replace(original, nodes=changed)
    return topology, changed[1]


def test_a_rename_unmaps_the_shards_and_records_them_for_the_new_name(world: RepairWorld) -> None:
    """HoraeMeta must not keep them mapped to a name that never returns, and a repair must know their owner."""
    topology, node = topology_with_renamed_node(world)
    with pytest.raises(NotRestored, match="HoraeDB on db2 is running"):
        rename(topology, node, 1)
    assert rename(topology, node, 1, check_mode=True) == (1, 4, 7) and len(world.view) == 8
    world.nodes["db2"].http.stop()
    # The second call is the rerun after a run that was interrupted after the first call.
    assert rename(topology, node, 1) == rename(topology, node, 1) == (1, 4, 7)
    assert sorted(shard for shard, _name in world.view) == [0, 2, 3, 5, 6]
    moved = replace(topology, nodes=tuple(replace(data_node, former_name="") for data_node in topology.nodes))
    assert plan.plan(moved, observe(moved, 1)).lost == {1: "db2", 4: "db2", 7: "db2"}


def test_restoring_the_former_name_undoes_a_rename(world: RepairWorld) -> None:
    """After the inventory is reverted, the shards must still belong to the node."""
    topology, node = topology_with_renamed_node(world)
    world.nodes["db2"].http.stop()
    rename(topology, node, 1)
    assert plan.plan(world.topology, observe(world.topology, 1)).lost == {1: "db2", 4: "db2", 7: "db2"}


def test_a_rename_without_an_assignment_record_is_refused_with_the_reason(world: RepairWorld) -> None:
    topology, node = topology_with_renamed_node(world)
    world.nodes["db2"].http.stop()
    world.delete_record()
    with pytest.raises(NotRestored, match="no record of its shards"):
        rename(topology, node, 1)
