"""Unreachable object stores and brokers."""

from __future__ import annotations

from typing import Any

from stories.markers import uses_scenario
from stories.storage import nothing_behind, object_store_away


@uses_scenario(object_store_away)
def test_a_flush_reaches_the_bucket(results: Any) -> None:
    assert results["flush"] == {"success": ["old"], "failed": []}
    # The SST and its metadata.
    assert results["objects"] == 2


@uses_scenario(object_store_away)
def test_a_missing_bucket_fails_flushes_but_not_writes(results: Any) -> None:
    assert results["acknowledged without a bucket"] == 2
    assert sorted(results["flush without a bucket"]["failed"]) == ["old", "unsafe"]


@uses_scenario(object_store_away)
def test_a_table_cannot_be_flushed_after_a_failure_until_a_restart(results: Any) -> None:
    """The flush fails even after the bucket is back."""
    assert sorted(results["flush with the bucket again"]["failed"]) == ["old", "unsafe"]
    assert results["flush after a restart"]["failed"] == []


@uses_scenario(object_store_away)
def test_without_its_object_store_a_node_starts_and_acknowledges_writes(results: Any) -> None:
    assert "status:Recovering" in results["old table"]
    assert results["create"] == {"affected_rows": 1}
    assert results["rows in the end"] == 4


@uses_scenario(nothing_behind)
def test_without_a_broker_the_node_exits_within_seconds(results: Any) -> None:
    """Measured on real daemons: 2 to 10 s, for six attempts with random pauses."""
    code, log = results["no broker"]
    assert code == 1 and results["without a broker for"] < 20
    assert "OpenKafka" in log and "RetryFailed" in log


@uses_scenario(nothing_behind)
def test_without_meta_and_object_store_the_node_exits_after_about_seven_seconds(results: Any) -> None:
    code, seconds = results["no store, NoMeta"]
    assert code == 1 and 5 < seconds < 20
