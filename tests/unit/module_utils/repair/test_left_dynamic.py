"""A static cluster that an interrupted repair of an earlier release has left with the topology type dynamic."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.execute import Repair
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import NotRestored

from tests.unit.module_utils.repair.repair_helpers import DB1_SHARDS, plan, restore


def interrupt(world):
    world.forget("db1")
    world.entry["TopologyType"] = "dynamic"


@pytest.mark.parametrize("obstacle", [{}, {"refused_resets": 3}, {"ignored_resets": 3}, {"scheduler": "dynamic", "reports_scheduler": False}])
def test_the_repair_is_completed(world, obstacle):
    interrupt(world)
    vars(world).update(obstacle)
    assert "static again" in restore(world).notes[0]
    assert world.is_intact


def test_the_type_is_reset_before_any_refusal(world):
    interrupt(world)
    world.nodes["db1"].stop()
    planned = plan(world)
    assert planned.dynamic_left and "interrupted" in planned.lines(world.topology)[0]
    with pytest.raises(NotRestored, match="HoraeDB on db1 first"):
        restore(world)
    assert (world.entry["TopologyType"], world.scheduler, world.moves) == ("static", "static", [])


def test_a_failure_to_reset_the_type_is_reported(world):
    interrupt(world)
    world.refused_resets = 10000
    with pytest.raises(NotRestored, match="dynamic.*horaedb.cluster.repair"):
        restore(world)
    assert world.moves == []


@pytest.mark.parametrize(("topology_type", "reports_scheduler"), [("static", True), ("dynamic", True), ("dynamic", False)])
def test_a_leader_that_may_run_the_dynamic_scheduler_is_replaced(world, topology_type, reports_scheduler):
    world.entry["TopologyType"], world.scheduler, world.reports_scheduler = topology_type, "dynamic", reports_scheduler
    repair = Repair(world.topology, request_timeout=1.0)
    assert repair.end_interrupted()
    assert world.is_intact and world.moves == [("meta1", "meta2")]
    assert not repair.plan()[1].pending


def test_a_dynamic_scheduler_without_a_successor_is_reported(world, monkeypatch):
    monkeypatch.setattr(transfer, "TIMEOUT", 0.5)
    world.scheduler = "dynamic"
    world.members["meta2"].applied = world.members["meta3"].applied = 10
    with pytest.raises(NotRestored, match="static.*dynamic scheduler.*moved"):
        restore(world)


def test_a_single_member_with_the_dynamic_scheduler_needs_a_restart(make_world):
    world = make_world(members=1)
    world.write_record()
    world.scheduler = "dynamic"
    with pytest.raises(NotRestored, match="systemctl restart horaemeta"):
        restore(world)


def test_a_dynamic_scheduler_that_is_detected_late_fails_the_repair(world, monkeypatch):
    """If HoraeMeta was briefly unreachable, the repair must not succeed while shards keep moving away from their data."""
    world.scheduler = "dynamic"
    monkeypatch.setattr(Repair, "end_interrupted", lambda _repair: False)
    with pytest.raises(NotRestored, match="left the topology type dynamic"):
        restore(world)


def test_without_a_record_the_assignment_file_shows_that_the_cluster_was_static(world):
    world.delete_record()
    interrupt(world)
    restore(world, requested=dict.fromkeys(DB1_SHARDS, world.nodes["db1"].name))
    assert world.is_intact
