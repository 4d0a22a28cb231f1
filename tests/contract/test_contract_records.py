"""Tests of the records: a difference from the real daemons must not go unnoticed."""

from __future__ import annotations

import json
import pathlib
from typing import Any, List

import pytest
from conftest import ScenarioContext, run_scenario
from harness.cluster import Binaries
from harness.normal import normalize, record_differences
from harness.records import Records, TrackedResults
from harness.storage import Store
from harness.web import Reply
from stories.starts import Outcome

VERSIONS = {"horaemeta": "2.1.0", "horaedb": "2.1.0"}


DIFFERING = [
    ("back after", 24.5, 9.0),
    ("back after", 4.0, 14.0),
    ("same map", True, False),
    ("written", 16, 17),
    ("too low", (4, 4, 0), (3, 3, 2)),
    ("objects", 2, 2.0),
    ("log", "a\nb\nfail to acquire shard lock", "a\nb\nunexpected case"),
    ("its tables", ["Table is not found"], ["Table not found"]),
    ("select", Reply(200, "json", "{}"), Reply(400, "json", "{}")),
    ("select", Reply(200, "json", '{"rows":[]}'), Reply(200, "json", '{"rows":[{"t":5}]}')),
    ("malformed", Outcome(101, "", "", 0.1), Outcome(1, "", "", 0.1)),
    ("no broker", (1, 2.0, "log"), (1, 2.0)),
]


@pytest.mark.parametrize(("key", "recorded", "actual"), DIFFERING)
def test_significant_differences_from_a_record_are_reported(key: str, recorded: Any, actual: Any) -> None:
    """These comparisons detect differences between the simulators and the real daemons."""
    assert record_differences(normalize(recorded, key), normalize(actual, key), key)


def test_a_case_is_compared_with_its_record(tmp_path: pathlib.Path) -> None:
    """Only the results that a test reads are compared."""
    results = {"rows": 5, "map": True, "unread": "x"}
    records = Records(tmp_path)
    assert records.compare("first", "restarts", _with_keys_read(results, "rows", "map")) == []
    assert records.summary.line() == "contract: 1 cases, 0 compared with records, 1 without a record"
    records.write("restarts", results, VERSIONS, "2026-11-27")
    reloaded = Records(tmp_path)
    assert reloaded.compare("same", "restarts", _with_keys_read(results, "rows")) == []
    assert reloaded.compare("other", "restarts", _with_keys_read(dict(results, rows=4), "rows")) == ["rows: recorded 5, got 4"]
    assert reloaded.compare("new", "restarts", _with_keys_read(results, "unread")) == []
    assert reloaded.summary.line() == "contract: 3 cases, 2 compared with records of 2.1.0 (2026-11-27), 1 without a record"
    assert reloaded.summary.unrecorded == ["new"] and reloaded.summary.differences == ["other: rows: recorded 5, got 4"]


def test_recording_part_of_a_scenario_keeps_its_other_results(tmp_path: pathlib.Path) -> None:
    """A run of a single test must not delete the records of other tests."""
    for rows, key, date in ((5, "rows", "2026-11-26"), (6, "map", "2026-11-27")):
        records = Records(tmp_path)
        results = {"rows": rows, "map": True}
        records.compare("case", "restarts", _with_keys_read(results, key))
        records.write("restarts", results, VERSIONS, date)
    record = json.loads((tmp_path / "restarts.json").read_text())
    assert record == {"date": "2026-11-27", **VERSIONS, "seen": {"rows": 6, "map": True}}


def _with_keys_read(actual: Any, *keys: str) -> TrackedResults:
    results = TrackedResults(actual)
    for key in keys:
        results[key]
    return results


@pytest.mark.parametrize(
    ("real", "hung", "attempts"),
    [
        (True, [["m2"], []], 2),  # the second run had no hung leader
        (True, [["m2"], ["m1"], ["m2"]], 3),
        (True, [[]], 1),
        (False, [["m2"]], 1),
    ],
)
def test_a_failed_scenario_is_repeated_only_if_a_real_leader_hung(
    real: bool, hung: List[List[str]], attempts: int, store: Store, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    hung_per_attempt, contexts = iter(hung), []
    retries: List[str] = []
    monkeypatch.setattr(ScenarioContext, "hung_members", lambda _: next(hung_per_attempt))

    def scenario(context: ScenarioContext) -> None:
        contexts.append(context)
        raise AssertionError("no leader")

    with pytest.raises(AssertionError, match="no leader"):
        run_scenario(scenario, tmp_path, Binaries("meta", "db", real=real), store, retries)
    assert (len(contexts), len(retries)) == (attempts, attempts - 1)
