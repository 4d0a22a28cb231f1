"""A dynamic cluster that has lost its shard map."""

from __future__ import annotations

from collections.abc import Callable

from tests.unit.helpers.repair_world import RepairWorld
from tests.unit.module_utils.repair.repair_helpers import plan, restore


def test_a_lost_dynamic_shard_map_is_repaired_by_a_leadership_move(make_world: Callable[..., RepairWorld]) -> None:
    world = make_world(topology_type="dynamic")
    world.view = []
    planned = plan(world)
    assert len(planned.lost) == 8 and planned.refusals == ()
    assert "the leadership is moved" in planned.lines(world.topology)[0]
    restored = restore(world)
    assert "meta1 handed its leadership to meta2" in restored.notes[0]
    assert dict(world.view) == world.home and world.topology_types == [] and world.transfers == []


def test_shards_without_a_node_are_left_to_the_dynamic_scheduler(make_world: Callable[..., RepairWorld]) -> None:
    """A repair must not disturb a running failover."""
    world = make_world(topology_type="dynamic")
    world.forget("db1")
    assert not plan(world).pending


def test_a_lost_shard_map_is_refused_if_no_member_can_take_over(make_world: Callable[..., RepairWorld]) -> None:
    """With a single member, the refusal names the restart that has the same effect."""
    single_member = make_world(topology_type="dynamic", members=1)
    single_member.view = []
    assert "systemctl restart horaemeta" in plan(single_member).refusals[0]
    lagging = make_world(topology_type="dynamic")
    lagging.view = []
    lagging.members["meta2"].applied = lagging.members["meta3"].applied = 1
    assert "no other member can take over" in plan(lagging).refusals[0]


def test_a_static_cluster_under_a_dynamic_inventory_is_refused(make_world: Callable[..., RepairWorld]) -> None:
    """The cluster's actual topology type takes precedence over the inventory's."""
    world = make_world(topology_type="dynamic")
    world.view = []
    world.entry["TopologyType"] = "static"
    assert "horaemeta_topology_type" in plan(world).refusals[0]
