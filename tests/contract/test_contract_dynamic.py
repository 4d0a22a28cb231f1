"""Dynamic topology."""

from __future__ import annotations

from typing import Any

from stories.dynamic import failover, frozen, growth, map_lost
from stories.markers import uses_scenario


@uses_scenario(failover)
def test_the_first_start_and_a_quick_restart_take_seconds(results: Any) -> None:
    """Measured on real daemons: 6 s, and 1.5 to 5 s."""
    assert results["first start"] < 20
    assert results["quick restart"] < 15


@uses_scenario(failover)
def test_failover_waits_until_the_locks_of_a_dead_node_expire(results: Any) -> None:
    """Measured on real daemons: 16.6 to 24.5 s.
    The shards are forgotten after 10 to 15 s, the locks expire after a quarter to the whole of their 30 s, then the next tick follows.
    """
    assert 10 < results["failover"] < 50
    assert results["read after the failover"] == results["written"]


@uses_scenario(failover)
def test_revoking_the_locks_of_a_stopped_node_speeds_up_failover(results: Any) -> None:
    """Measured on real daemons: 13.6 s."""
    assert 7 < results["failover with revoked locks"] < 25
    assert results["read"] == results["written"]


@uses_scenario(failover)
def test_a_returning_node_gets_its_shards_back(results: Any) -> None:
    assert results["rebalanced after the return"] < 45


@uses_scenario(map_lost)
def test_a_node_that_hung_stays_unroutable(results: Any) -> None:
    assert 7.5 < results["forgotten after"] < 18
    assert results["node says"] == {"Ready"} and results["still lost"]
    assert results["diagnose"] == {"unregisteredShards": [], "unreadyShards": {}}


@uses_scenario(map_lost)
def test_a_leader_move_restores_the_shard_map(results: Any) -> None:
    """Measured on real daemons: about 2 s."""
    assert results["repaired by a leader move"] < 10
    assert results["read"] == results["written"]


@uses_scenario(map_lost)
def test_the_scheduler_reverts_a_shard_transfer(results: Any) -> None:
    assert results["transferred"] < 12 and results["reverted"] < 20


@uses_scenario(frozen)
def test_freezing_the_scheduler_crashes_a_new_leader(results: Any) -> None:
    assert results["panic's exit code"] == 2
    assert "unexpected case" in results["panic"]


@uses_scenario(frozen)
def test_a_frozen_scheduler_prevents_failover(results: Any) -> None:
    assert results["served while frozen"] is False
    assert results["failover after the thaw"] < 25


@uses_scenario(frozen)
def test_a_leader_change_unfreezes_the_scheduler(results: Any) -> None:
    assert results["frozen after a leader change"] is False


@uses_scenario(growth)
def test_no_shards_are_assigned_until_the_node_count_is_reached(results: Any) -> None:
    """Measured on real daemons: 7 s."""
    assert results["three of four"] == [0, 0, 0]
    assert results["filled after the fourth"] < 20


@uses_scenario(growth)
def test_a_new_node_gets_shards_within_seconds(results: Any) -> None:
    """Measured on real daemons: 5 s."""
    assert results["the fifth has shards after"] < 20
    assert sorted(results["five nodes"]) == [1, 1, 2, 2, 2]


@uses_scenario(growth)
def test_an_affinity_for_a_nonexistent_shard_leaves_a_node_without_shards(results: Any) -> None:
    """The rule applies to the first node of the hash ring."""
    assert sorted(results["with an affinity"]) == [0, 2, 3, 3]
    assert results["without it"] == [2, 2, 2, 2]
