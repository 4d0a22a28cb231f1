"""Tests of the repair against running daemons: forgotten shards return with their rows, and the cluster is static again."""

from __future__ import annotations

from typing import Any

import pytest
from stories.repair import eight_of_eight, two_of_eight
from stories.telling import told_by

BOTH = [pytest.param(id=story.__name__, marks=told_by(story)) for story in (two_of_eight, eight_of_eight)]


@pytest.mark.parametrize((), BOTH)
def test_every_shard_returns_to_its_node_with_its_rows(told: Any) -> None:
    assert told["same map"] and told["read"] == told["written"]
    assert told["seconds"] < 60


@pytest.mark.parametrize((), BOTH)
def test_the_topology_type_and_the_scheduler_are_static_after_a_repair(told: Any) -> None:
    assert told["topology type"] == "static"
    assert "invalid topology type" in told["scheduler"].text
    assert told["again"] == {}


@told_by(two_of_eight)
def test_an_interrupted_repair_is_completed_and_the_leader_is_moved(told: Any) -> None:
    """The repair must detect that the topology type is still dynamic."""
    assert told["cut off"] and told["lost"] and told["restored"]
    assert told["leader moved"]


@told_by(eight_of_eight)
def test_nodes_that_still_serve_forgotten_shards_must_be_restarted_first(told: Any) -> None:
    """The shard map only follows changes in a node's reports, and the reports of these nodes haven't changed."""
    assert (told["lost"], told["restart"], told["restart afterwards"]) == (8, ("db1", "db2", "db3"), ())


@told_by(eight_of_eight)
def test_no_node_panics_on_an_old_lock_during_a_repair(told: Any) -> None:
    """A node panics if it opens a shard shortly before the shard's old lock expires."""
    assert told["panics"] == 0


@told_by(eight_of_eight)
def test_node_reports_and_shard_directories_match_the_original_assignment(told: Any) -> None:
    """The proposal relies on the nodes' reports and on directories that are named after the shards."""
    assert told["proposal"] and told["disks"]
