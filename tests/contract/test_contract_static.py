"""Static topology: the effects of a restart and of ten seconds of absence, and the return of shards."""

from __future__ import annotations

from typing import Any

from stories.acts import PANIC
from stories.static import (
    away_too_long,
    map_lost_while_all_serve,
    node_counts,
    planned_downtime,
    restarted_again_and_again,
    restarts,
    upstream_defaults,
)
from stories.telling import told_by


@told_by(restarts)
def test_the_first_start_takes_seconds(told: Any) -> None:
    assert told["first start"] < 15


@told_by(restarts)
def test_a_restarted_node_serves_again_after_the_next_scheduler_tick(told: Any) -> None:
    """Measured on real daemons: 4 s, 4 s, 5 s. No lock has to expire, so only the scheduler's next tick counts."""
    assert told["back after a restart"] < 10
    assert told["same map"]
    assert told["exit code of SIGTERM"] in (0, 1)


@told_by(restarts)
def test_acknowledged_rows_survive_sigterm_and_sigkill(told: Any) -> None:
    assert told["read after a restart"] == told["written"] / 2
    assert told["read after SIGKILL"] == told["written"]
    assert told["back after SIGKILL"] < 12


@told_by(restarts)
def test_diagnose_reports_unregistered_shards_right_after_a_restart(told: Any) -> None:
    assert told["diagnose right after a restart"]["unregisteredShards"]


@told_by(away_too_long)
def test_a_node_down_for_over_ten_seconds_loses_its_shards_permanently(told: Any) -> None:
    """The last heartbeat is up to 2 s old at the stop, and the inspector runs every 5 s."""
    assert 7.5 < told["forgotten after"] < 18
    assert told["still forgotten"] and told["holds nothing"] and told["other shards"]
    assert told["its tables"] and all("Table is not found" in text for text in told["its tables"])


@told_by(away_too_long)
def test_transfer_leader_reports_success_for_a_nonexistent_node(told: Any) -> None:
    assert told["transfer to nobody"] == {"status": "success", "data": "success"}


@told_by(away_too_long)
def test_the_repair_restores_shards_with_their_data(told: Any) -> None:
    assert told["repaired in"] < 40
    assert told["same map"] and told["topology type"] == "static"
    assert told["read"] == told["written"]


@told_by(map_lost_while_all_serve)
def test_stopping_the_only_meta_addr_member_empties_the_shard_map(told: Any) -> None:
    assert 7.5 < told["forgotten after"] < 18
    assert told["view"] == {}
    assert told["nodes"] == [{"Ready"}] * 3
    assert "Table is not found" in told["select through another node"]


@told_by(map_lost_while_all_serve)
def test_diagnose_reports_no_problem_when_the_shard_map_is_empty(told: Any) -> None:
    assert told["diagnose"] == {"unregisteredShards": [], "unreadyShards": {}}


@told_by(map_lost_while_all_serve)
def test_a_leader_move_does_not_restore_a_static_shard_map(told: Any) -> None:
    assert told["view after a leader move"] == {}


@told_by(planned_downtime)
def test_a_timely_leader_move_keeps_the_shards_of_a_dead_node(told: Any) -> None:
    assert told["map after 38 s"]
    assert told["back after the start"] < 15
    assert told["same map"] and told["read"] == told["written"]


@told_by(planned_downtime)
def test_a_node_paused_longer_than_the_lock_ttl_reopens_its_shards(told: Any) -> None:
    assert told["back after SIGCONT"] < 30
    assert told["same process"]


@told_by(node_counts)
def test_too_low_a_node_count_leaves_the_last_node_empty(told: Any) -> None:
    assert told["too low"] == (4, 4, 0)


@told_by(node_counts)
def test_too_high_a_node_count_leaves_all_shards_unassigned(told: Any) -> None:
    assert told["too high"] == (0, 0, 0)
    assert told["nodes say"] == {}
    assert told["create, too high"].status == 400
    assert "failed to create table by meta client" in told["create, too high"].text


@told_by(upstream_defaults)
def test_without_fast_reacquire_a_restart_waits_for_the_locks_to_expire(told: Any) -> None:
    """Measured on real daemons: 23 s and 29 s."""
    assert 17 < told["back after"] < 45
    assert "fail to acquire shard lock" in told["log"]


@told_by(restarted_again_and_again)
def test_reacquiring_a_nearly_expired_lock_causes_a_panic(told: Any) -> None:
    """Less than a quarter of the 30 s TTL was left."""
    assert PANIC in told["log"]
    assert 8 < told["panicked after"] < 60
    assert told["restarts"] >= 1
    assert told["read"] == 8
