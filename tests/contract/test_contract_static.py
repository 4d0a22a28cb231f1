"""Static topology: the effects of a restart and of ten seconds of absence, and the return of shards."""

from __future__ import annotations

from typing import Any

from stories.helpers import PANIC
from stories.markers import uses_scenario
from stories.static import (
    away_too_long,
    map_lost_while_all_serve,
    node_counts,
    planned_downtime,
    restarted_again_and_again,
    restarts,
    upstream_defaults,
)


@uses_scenario(restarts)
def test_the_first_start_takes_seconds(results: Any) -> None:
    assert results["first start"] < 15


@uses_scenario(restarts)
def test_a_restarted_node_serves_again_after_the_next_scheduler_tick(results: Any) -> None:
    """Measured on real daemons: 4 s, 4 s, 5 s. No lock has to expire, so only the scheduler's next tick counts."""
    assert results["back after a restart"] < 10
    assert results["same map"]
    assert results["exit code of SIGTERM"] in (0, 1)


@uses_scenario(restarts)
def test_acknowledged_rows_survive_sigterm_and_sigkill(results: Any) -> None:
    assert results["read after a restart"] == results["written"] / 2
    assert results["read after SIGKILL"] == results["written"]
    assert results["back after SIGKILL"] < 12


@uses_scenario(restarts)
def test_diagnose_reports_unregistered_shards_right_after_a_restart(results: Any) -> None:
    assert results["diagnose right after a restart"]["unregisteredShards"]


@uses_scenario(away_too_long)
def test_a_node_down_for_over_ten_seconds_loses_its_shards_permanently(results: Any) -> None:
    """The last heartbeat is up to 2 s old at the stop, and the inspector runs every 5 s."""
    assert 7.5 < results["forgotten after"] < 18
    assert results["still forgotten"] and results["holds nothing"] and results["other shards"]
    assert results["its tables"] and all("Table is not found" in text for text in results["its tables"])


@uses_scenario(away_too_long)
def test_transfer_leader_reports_success_for_a_nonexistent_node(results: Any) -> None:
    assert results["transfer to nobody"] == {"status": "success", "data": "success"}


@uses_scenario(away_too_long)
def test_the_repair_restores_shards_with_their_data(results: Any) -> None:
    assert results["repaired in"] < 40
    assert results["same map"] and results["topology type"] == "static"
    assert results["read"] == results["written"]


@uses_scenario(map_lost_while_all_serve)
def test_stopping_the_only_meta_addr_member_empties_the_shard_map(results: Any) -> None:
    assert 7.5 < results["forgotten after"] < 18
    assert results["view"] == {}
    assert results["nodes"] == [{"Ready"}] * 3
    assert "Table is not found" in results["select through another node"]


@uses_scenario(map_lost_while_all_serve)
def test_diagnose_reports_no_problem_when_the_shard_map_is_empty(results: Any) -> None:
    assert results["diagnose"] == {"unregisteredShards": [], "unreadyShards": {}}


@uses_scenario(map_lost_while_all_serve)
def test_a_leader_move_does_not_restore_a_static_shard_map(results: Any) -> None:
    assert results["view after a leader move"] == {}


@uses_scenario(planned_downtime)
def test_a_timely_leader_move_keeps_the_shards_of_a_dead_node(results: Any) -> None:
    assert results["map after 38 s"]
    assert results["back after the start"] < 15
    assert results["same map"] and results["read"] == results["written"]


@uses_scenario(planned_downtime)
def test_a_node_paused_longer_than_the_lock_ttl_reopens_its_shards(results: Any) -> None:
    assert results["back after SIGCONT"] < 30
    assert results["same process"]


@uses_scenario(node_counts)
def test_too_low_a_node_count_leaves_the_last_node_empty(results: Any) -> None:
    assert results["too low"] == (4, 4, 0)


@uses_scenario(node_counts)
def test_too_high_a_node_count_leaves_all_shards_unassigned(results: Any) -> None:
    assert results["too high"] == (0, 0, 0)
    assert results["nodes say"] == {}
    assert results["create, too high"].status == 400
    assert "failed to create table by meta client" in results["create, too high"].text


@uses_scenario(upstream_defaults)
def test_without_fast_reacquire_a_restart_waits_for_the_locks_to_expire(results: Any) -> None:
    """Measured on real daemons: 23 s and 29 s."""
    assert 17 < results["back after"] < 45
    assert "fail to acquire shard lock" in results["log"]


@uses_scenario(restarted_again_and_again)
def test_reacquiring_a_nearly_expired_lock_causes_a_panic(results: Any) -> None:
    """Less than a quarter of the 30 s TTL was left."""
    assert PANIC in results["log"]
    assert 8 < results["panicked after"] < 60
    assert results["restarts"] >= 1
    assert results["read"] == 8
