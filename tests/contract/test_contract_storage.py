"""Unreachable object stores and brokers."""

from __future__ import annotations

from typing import Any

from stories.storage import nothing_behind, object_store_away
from stories.telling import told_by


@told_by(object_store_away)
def test_a_flush_reaches_the_bucket(told: Any) -> None:
    assert told["flush"] == {"success": ["old"], "failed": []}
    # The SST and its metadata.
    assert told["objects"] == 2


@told_by(object_store_away)
def test_a_missing_bucket_fails_flushes_but_not_writes(told: Any) -> None:
    assert told["acknowledged without a bucket"] == 2
    assert sorted(told["flush without a bucket"]["failed"]) == ["old", "unsafe"]


@told_by(object_store_away)
def test_a_table_cannot_be_flushed_after_a_failure_until_a_restart(told: Any) -> None:
    """The flush fails even after the bucket is back."""
    assert sorted(told["flush with the bucket again"]["failed"]) == ["old", "unsafe"]
    assert told["flush after a restart"]["failed"] == []


@told_by(object_store_away)
def test_without_its_object_store_a_node_starts_and_acknowledges_writes(told: Any) -> None:
    assert "status:Recovering" in told["old table"]
    assert told["create"] == {"affected_rows": 1}
    assert told["rows in the end"] == 4


@told_by(nothing_behind)
def test_without_a_broker_the_node_exits_within_seconds(told: Any) -> None:
    """Measured on real daemons: 2 to 10 s, for six attempts with random pauses."""
    code, log = told["no broker"]
    assert code == 1 and told["without a broker for"] < 20
    assert "OpenKafka" in log and "RetryFailed" in log


@told_by(nothing_behind)
def test_without_meta_and_object_store_the_node_exits_after_about_seven_seconds(told: Any) -> None:
    code, seconds = told["no store, NoMeta"]
    assert code == 1 and 5 < seconds < 20
