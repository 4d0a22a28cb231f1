"""Dynamic topology."""

from __future__ import annotations

from typing import Any

from stories.dynamic import failover, frozen, growth, map_lost
from stories.telling import told_by


@told_by(failover)
def test_the_first_start_and_a_quick_restart_take_seconds(told: Any) -> None:
    """Measured on real daemons: 6 s, and 1.5 to 5 s."""
    assert told["first start"] < 20
    assert told["quick restart"] < 15


@told_by(failover)
def test_failover_waits_until_the_locks_of_a_dead_node_expire(told: Any) -> None:
    """Measured on real daemons: 16.6 to 24.5 s.
    The shards are forgotten after 10 to 15 s, the locks expire after a quarter to the whole of their 30 s, then the next tick follows.
    """
    assert 10 < told["failover"] < 50
    assert told["read after the failover"] == told["written"]


@told_by(failover)
def test_revoking_the_locks_of_a_stopped_node_speeds_up_failover(told: Any) -> None:
    """Measured on real daemons: 13.6 s."""
    assert 7 < told["failover with revoked locks"] < 25
    assert told["read"] == told["written"]


@told_by(failover)
def test_a_returning_node_gets_its_shards_back(told: Any) -> None:
    assert told["rebalanced after the return"] < 45


@told_by(map_lost)
def test_a_node_that_hung_stays_unroutable(told: Any) -> None:
    assert 7.5 < told["forgotten after"] < 18
    assert told["node says"] == {"Ready"} and told["still lost"]
    assert told["diagnose"] == {"unregisteredShards": [], "unreadyShards": {}}


@told_by(map_lost)
def test_a_leader_move_restores_the_shard_map(told: Any) -> None:
    """Measured on real daemons: about 2 s."""
    assert told["repaired by a leader move"] < 10
    assert told["read"] == told["written"]


@told_by(map_lost)
def test_the_scheduler_reverts_a_shard_transfer(told: Any) -> None:
    assert told["transferred"] < 12 and told["reverted"] < 20


@told_by(frozen)
def test_freezing_the_scheduler_crashes_a_new_leader(told: Any) -> None:
    assert told["panic's exit code"] == 2
    assert "unexpected case" in told["panic"]


@told_by(frozen)
def test_a_frozen_scheduler_prevents_failover(told: Any) -> None:
    assert told["served while frozen"] is False
    assert told["failover after the thaw"] < 25


@told_by(frozen)
def test_a_leader_change_unfreezes_the_scheduler(told: Any) -> None:
    assert told["frozen after a leader change"] is False


@told_by(growth)
def test_no_shards_are_assigned_until_the_node_count_is_reached(told: Any) -> None:
    """Measured on real daemons: 7 s."""
    assert told["three of four"] == [0, 0, 0]
    assert told["filled after the fourth"] < 20


@told_by(growth)
def test_a_new_node_gets_shards_within_seconds(told: Any) -> None:
    """Measured on real daemons: 5 s."""
    assert told["the fifth has shards after"] < 20
    assert sorted(told["five nodes"]) == [1, 1, 2, 2, 2]


@told_by(growth)
def test_an_affinity_for_a_nonexistent_shard_leaves_a_node_without_shards(told: Any) -> None:
    """The rule applies to the first node of the hash ring."""
    assert sorted(told["with an affinity"]) == [0, 2, 3, 3]
    assert told["without it"] == [2, 2, 2, 2]
