"""Tests of the repair against running daemons: forgotten shards return with their rows."""

from __future__ import annotations

from typing import Any

import pytest
from stories.markers import uses_scenario
from stories.repair import eight_of_eight, only_member_repaired, two_of_eight

REPAIR_SCENARIOS = [pytest.param(id=scenario.__name__, marks=uses_scenario(scenario)) for scenario in (two_of_eight, eight_of_eight, only_member_repaired)]


@pytest.mark.parametrize((), REPAIR_SCENARIOS)
def test_every_shard_returns_to_its_node_with_its_rows(results: Any) -> None:
    assert results["same map"] and results["read"] == results["written"]
    assert results["seconds"] < 60


@pytest.mark.parametrize((), REPAIR_SCENARIOS)
def test_the_topology_type_and_the_scheduler_are_static_after_a_repair(results: Any) -> None:
    assert results["topology type"] == "static"
    assert "invalid topology type" in results["scheduler"].text
    assert results["again"] == {}


@uses_scenario(two_of_eight)
def test_an_interrupted_repair_is_completed_and_the_leader_is_moved(results: Any) -> None:
    """The repair must detect that the topology type is still dynamic."""
    assert results["cut off"] and results["lost"] and results["restored"]
    assert results["leader moved"]


@uses_scenario(eight_of_eight)
def test_the_history_of_the_shard_map_has_the_last_node_of_each_shard(results: Any) -> None:
    assert results["lost"] == 8 and results["history"]


@uses_scenario(eight_of_eight)
def test_no_node_panics_on_an_old_lock_during_a_repair(results: Any) -> None:
    """A node panics if it opens a shard shortly before the shard's old lock expires."""
    assert results["panics"] == 0


@uses_scenario(eight_of_eight)
def test_node_reports_and_shard_directories_match_the_original_assignment(results: Any) -> None:
    """The proposal relies on the nodes' reports and on directories that are named after the shards."""
    assert results["proposal"] and results["disks"]
