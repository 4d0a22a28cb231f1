"""Tests of the records: what is saved, and which differences are accepted."""

from __future__ import annotations

import json
import pathlib
from typing import Any, List

import pytest
from conftest import Stage, tell
from harness.cluster import Binaries
from harness.normal import merged, normal, unlike
from harness.records import Records, Told
from harness.storage import Store
from harness.web import Reply
from stories.starts import Outcome

REFUSED = Reply(500, "application/json", json.dumps({"status": "error", "msg": "no cluster, cause:nope\nserver.go:3311\nnet/http"}))
VERSIONS = {"horaemeta": "2.1.0", "horaedb": "2.1.0"}


@pytest.mark.parametrize(
    ("key", "seen", "written"),
    [
        ("back after", 4.2371, {"seconds": 4.2}),
        ("same map", True, True),
        ("written", 16, 16),
        ("restarts", 3, {"chance": 3}),
        ("its tables", ["t4 on 10.77.3.1:8831", "t1 on 10.77.3.2:8831", "t1 on 10.77.9.2:8831"], ["TABLE on ADDRESS"]),
        ("shards still", {"Opening"}, ["Opening"]),
        ("five nodes", [2, 1, 2], [1, 2, 2]),
        ("too low", (4, 4, 0), [4, 4, 0]),
        ("log", "ten\nlines\nand panic: unexpected case in them", {"log": ["unexpected case"]}),
        ("an id", "shard 4, lease 7587869422, after 22.49s", "shard 4, lease ID, after SPAN"),
        ("no broker", (1, 2.04, "one line"), [1, {"seconds": 2.0}, "one line"]),
        (
            "malformed",
            Outcome(101, "", "a\nb\nFailed to parse config.\n", 0.01),
            {"code": 101, "out": "", "err": {"log": ["Failed to parse config."]}, "seconds": {"seconds": 0.0}},
        ),
        (
            "refused",
            REFUSED,
            {"status": 500, "content type": "application/json", "body": {"status": "error", "msg": "no cluster, cause:nope"}},
        ),
    ],
)
def test_results_are_normalized_for_the_record(key: str, seen: Any, written: Any) -> None:
    """A record must keep words and counts, and omit addresses, IDs and stack traces."""
    assert normal(seen, key) == written == json.loads(json.dumps(written))


ALIKE = [
    ("back after", 4.0, 11.9),
    ("back after", 24.5, 17.0),
    ("restarts", 3, 1),
    ("log", "a\nb\nfail to acquire shard lock", "much\nmore\nof\nfail to acquire shard lock"),
    ("select", Reply(200, "json", '{"rows":[{"t":5,"tsid":11}]}'), Reply(200, "json", '{"rows":[{"t":5,"tsid":12}]}')),
    ("view", {}, {}),
]
UNLIKE = [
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


@pytest.mark.parametrize(("key", "recorded", "seen"), ALIKE)
def test_differences_caused_by_timing_or_chance_are_ignored(key: str, recorded: Any, seen: Any) -> None:
    assert unlike(normal(recorded, key), normal(seen, key), key) == []


@pytest.mark.parametrize(("key", "recorded", "seen"), UNLIKE)
def test_significant_differences_from_a_record_are_reported(key: str, recorded: Any, seen: Any) -> None:
    """These comparisons detect differences between the simulators and the real daemons."""
    assert unlike(normal(recorded, key), normal(seen, key), key)


def test_recording_again_replaces_only_values_that_differ_significantly() -> None:
    assert merged({"seconds": 4.1}, {"seconds": 5.0}) == {"seconds": 4.1}
    assert merged({"seconds": 4.1}, {"seconds": 25.0}) == {"seconds": 25.0}


def test_a_case_is_compared_with_its_record(tmp_path: pathlib.Path) -> None:
    """Only the results that a test reads are compared."""
    results = {"rows": 5, "map": True, "unasked": "x"}
    records = Records(tmp_path)
    assert records.hold("first", "restarts", _asked(results, "rows", "map")) == []
    assert records.tally.line() == "contract: 1 cases, 0 held against records, 1 without a record"
    records.write("restarts", results, VERSIONS, "2026-11-27")
    reloaded = Records(tmp_path)
    assert reloaded.hold("same", "restarts", _asked(results, "rows")) == []
    assert reloaded.hold("other", "restarts", _asked(dict(results, rows=4), "rows")) == ["rows: recorded 5, seen 4"]
    assert reloaded.hold("new", "restarts", _asked(results, "unasked")) == []
    assert reloaded.tally.line() == "contract: 3 cases, 2 held against records of 2.1.0 of 2026-11-27, 1 without a record"
    assert reloaded.tally.without == ["new"] and reloaded.tally.differing == ["other: rows: recorded 5, seen 4"]


def test_recording_part_of_a_story_keeps_its_other_results(tmp_path: pathlib.Path) -> None:
    """A run of a single test must not delete the records of other tests."""
    for rows, key, date in ((5, "rows", "2026-11-26"), (6, "map", "2026-11-27")):
        records = Records(tmp_path)
        results = {"rows": rows, "map": True}
        records.hold("case", "restarts", _asked(results, key))
        records.write("restarts", results, VERSIONS, date)
    record = json.loads((tmp_path / "restarts.json").read_text())
    assert record == {"date": "2026-11-27", **VERSIONS, "seen": {"rows": 6, "map": True}}


def _asked(seen: Any, *keys: str) -> Told:
    results = Told(seen)
    for key in keys:
        results[key]
    return results


@pytest.mark.parametrize(
    ("real", "hung", "tellings"),
    [
        (True, [["m2"], []], 2),  # the second run had no hung leader
        (True, [["m2"], ["m1"], ["m2"]], 3),
        (True, [[]], 1),
        (False, [["m2"]], 1),
    ],
)
def test_a_failed_story_is_repeated_only_if_a_real_leader_hung(
    real: bool, hung: List[List[str]], tellings: int, store: Store, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    hung_per_attempt, stages = iter(hung), []
    repeats: List[str] = []
    monkeypatch.setattr(Stage, "hung", lambda _: next(hung_per_attempt))

    def story(stage: Stage) -> None:
        stages.append(stage)
        raise AssertionError("no leader")

    with pytest.raises(AssertionError, match="no leader"):
        tell(story, tmp_path, Binaries("meta", "db", real=real), store, repeats)
    assert (len(stages), len(repeats)) == (tellings, tellings - 1)
