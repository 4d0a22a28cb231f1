"""Tests of the shard keeper against running daemons."""

from __future__ import annotations

from typing import Any

from stories.keeper import kept, stayed_behind
from stories.telling import told_by


@told_by(kept)
def test_with_keepers_a_dead_node_keeps_its_shards(told: Any) -> None:
    """The keeper must interpret the daemons' answers correctly, react in time, and move the leadership to a reachable member."""
    assert told["view with keepers"], told["logs"]
    assert told["leader moved"] and told["moves"] == 1, told["logs"]
    assert told["back after"] < 30 and told["read"] == told["written"]


@told_by(kept)
def test_without_keepers_a_dead_node_loses_its_shards(told: Any) -> None:
    """This is the control: if the shards survived without keepers, the test above would prove nothing."""
    assert told["forgotten without after"] < 18


@told_by(kept)
def test_keepers_exit_cleanly_on_sigterm(told: Any) -> None:
    """Otherwise systemd would have to kill the keepers."""
    assert told["exit codes"] == [0, 0, 0] and "Traceback" not in told["logs"]


@told_by(stayed_behind)
def test_a_leader_that_missed_a_shard_map_update_stays_stale(told: Any) -> None:
    """If the leader caught up by itself, keepers would kill it for no reason. A stale leader passes all health checks."""
    assert told["behind when left alone"] and told["healthy"]


@told_by(stayed_behind)
def test_a_keeper_gets_a_stale_leader_replaced_by_a_current_one(told: Any) -> None:
    """A stale leader can leave a new cluster without shards. The followers must not be killed."""
    assert told["ended after"] < 20, told["logs"]
    assert told["behind after"] == 0 and not told["others killed"]
    assert "its shard map has differed from etcd" in told["logs"]
