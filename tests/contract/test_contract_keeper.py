"""Tests of the shard keeper against running daemons."""

from __future__ import annotations

from typing import Any

from stories.keeper import kept, stayed_behind
from stories.markers import uses_scenario


@uses_scenario(kept)
def test_with_keepers_a_dead_node_keeps_its_shards(results: Any) -> None:
    """The keeper must interpret the daemons' answers correctly, react in time, and move the leadership to a reachable member."""
    assert results["view with keepers"], results["logs"]
    assert results["leader moved"] and results["moves"] == 1, results["logs"]
    assert results["back after"] < 30 and results["read"] == results["written"]


@uses_scenario(kept)
def test_without_keepers_a_dead_node_loses_its_shards(results: Any) -> None:
    """This is the control: if the shards survived without keepers, the test above would prove nothing."""
    assert results["forgotten without after"] < 18


@uses_scenario(kept)
def test_keepers_exit_cleanly_on_sigterm(results: Any) -> None:
    """Otherwise systemd would have to kill the keepers."""
    assert results["exit codes"] == [0, 0, 0] and "Traceback" not in results["logs"]


@uses_scenario(stayed_behind)
def test_a_leader_that_missed_a_shard_map_update_stays_stale(results: Any) -> None:
    """If the leader caught up by itself, keepers would kill it for no reason. A stale leader passes all health checks."""
    assert results["behind when left alone"] and results["healthy"]


@uses_scenario(stayed_behind)
def test_a_keeper_gets_a_stale_leader_replaced_by_a_current_one(results: Any) -> None:
    """A stale leader can leave a new cluster without shards. The followers must not be killed."""
    assert results["ended after"] < 20, results["logs"]
    assert results["behind after"] == 0 and not results["others killed"]
    assert "its shard map has differed from etcd" in results["logs"]
