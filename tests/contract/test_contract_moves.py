"""The daemons' behaviour when a shard of a static cluster moves."""

import pytest
from stories.markers import uses_scenario
from stories.moves import moved_logs, moved_part


@uses_scenario(moved_logs)
@pytest.mark.parametrize(("way", "loses_rows"), [("correct", False), ("no log", True), ("same process", True), ("old log", True)])
def test_only_a_correct_move_keeps_all_rows_after_a_kill(results, way, loses_rows):
    assert results[way] is loses_rows


@uses_scenario(moved_logs)
def test_the_former_node_cannot_open_the_shard(results):
    """A restore deletes the metadata of tables that a node reports as missing."""
    assert results["on the former node"] != "Ready" and not results["reported as missing"]


@uses_scenario(moved_part)
def test_the_route_to_a_moved_part_is_stale_until_it_is_refreshed(results):
    assert all(results["before"]) and any(results["stale"][2:]) and all(results["refreshed"])


@uses_scenario(moved_part)
def test_a_new_leader_loads_the_written_node_count(results):
    assert results["node count"] == 5 and results["same map"]
