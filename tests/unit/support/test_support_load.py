"""The measurements taken during an operation. A mistake here would invalidate the scenarios' results."""

from __future__ import annotations

import pytest

from tests.support import load
from tests.support.keys import agreed
from tests.support.load import Move, Phase, Written
from tests.support.traffic import Attempt, too_long


def written(sent: set[int], acknowledged: set[int]) -> Written:
    rows = Written()
    rows.sent, rows.acknowledged = sent, acknowledged
    return rows


@pytest.mark.parametrize(
    ("found", "problem"),
    [
        ([1, 2], None),
        ([2, 1, 3], None),
        ([1], "lacks 1 acknowledged rows: [2]"),
        ([1, 2, 9], "has 1 rows that were never written: [9]"),
        ([1, 2, 2], "has rows twice: [2]"),
    ],
)
def test_rows_are_compared_with_what_was_acknowledged(found: list[int], problem: str | None) -> None:
    """A lost row must be reported. Row 3 was sent but not acknowledged, so it may be present or absent."""
    assert written({1, 2, 3}, {1, 2}).problem(found) == problem


@pytest.mark.parametrize(
    ("said", "who"),
    [
        (["a", "a", "a"], "a"),
        (["a", "a", None], "a"),
        (["a", None, None], None),
        (["a", "b", None], None),
        ([None, None, None], None),
    ],
)
def test_the_leader_needs_a_majority_of_all_members(said: list[str | None], who: str | None) -> None:
    """A member that is cut off may still report itself as leader."""
    assert agreed(said, 3) == who


def test_a_leader_change_includes_the_time_without_a_leader() -> None:
    """Each election must be counted exactly once."""
    samples = [(0.0, "a"), (0.2, "a"), (0.4, None), (0.6, None), (0.8, "b"), (1.0, "b"), (1.2, None), (1.4, "b")]
    assert load.changes(samples) == [load.Change(0.2, 0.8, "a", "b")]


def reads(what: str, failed: set[int], count: int = 40) -> list[Attempt]:
    """Return one read every 0.2 s."""
    return [Attempt(number * 0.2, what, "refused" if number in failed else None) for number in range(count)]


LEADERS = [(number * 0.2, "a" if number < 20 else "b") for number in range(40)]  # moves at 4 s


def test_reads_that_fail_during_a_move_are_attributed_to_it() -> None:
    """Failures are not summed over tables, and reads before or long after the move don't count."""
    attempts = reads("db1", {5, 20, 21}) + reads("db2", {21, 35}) + reads("db3", {20})
    assert load.moves(attempts, LEADERS) == [Move("a", "b", 2)]


def test_a_node_outage_is_not_attributed_to_the_move() -> None:
    """The move protects the node that is down, or that goes down at that moment."""
    attempts = reads("db1", set(range(19, 40))) + reads("db2", {20}) + reads("db3", {20})
    assert load.moves(attempts, LEADERS) == [Move("a", "b", 1)]


def test_a_move_without_failed_reads_of_its_own_costs_nothing() -> None:
    """A restart in the same second must not be attributed to the move."""
    assert load.moves(reads("db1", {20, 21, 22}) + reads("db2", set()), LEADERS) == [Move("a", "b", 0)]


def phase(**failed: set[int]) -> Phase:
    attempts = [attempt for what, numbers in failed.items() for attempt in reads(what, numbers)]
    return Phase("a phase", outages={what: [] for what in failed}, attempts=attempts, leaders=LEADERS)


def test_consecutive_node_outages_are_accepted() -> None:
    """The limit applies to each outage, not to their sum."""
    phase(db1={1, 2, 3}, db2={6, 7, 8}, db3=set()).assert_one_at_a_time(1.0)


def test_overlapping_node_outages_are_detected() -> None:
    with pytest.raises(AssertionError, match="db2 .*db1"):
        phase(db1=set(range(1, 18)), db2=set(range(10, 27)), db3=set()).assert_one_at_a_time(5.0)


def test_an_outage_that_is_too_long_is_detected() -> None:
    with pytest.raises(AssertionError):
        phase(db1={1}, db2=set(range(25, 35))).assert_one_at_a_time(1.9)


@pytest.mark.parametrize(("seconds", "found"), [([3, 8, 3], []), ([3, 11, 3], [11]), ([8, 3, 7], [7, 8]), ([3, 8], [8]), ([], [])])
def test_one_node_may_miss_one_scheduler_round(seconds: list[float], found: list[float]) -> None:
    """Data nodes must be stopped in time for the scheduler's next round, but a brief stall of the machine must not fail a run."""
    assert too_long(seconds, 5) == found


def test_brief_failures_of_all_tables_are_not_overlapping_outages() -> None:
    """A leader move or a member's stop must not be mistaken for two simultaneous restarts."""
    phase(db1={20, 21}, db2={20, 21}, db3={21}).assert_one_at_a_time(1.0)


def test_a_long_outage_of_all_nodes_is_detected() -> None:
    """Restarting all nodes together must not pass just because every table was unavailable."""
    with pytest.raises(AssertionError, match="same time"):
        phase(db1=set(range(5, 25)), db2=set(range(5, 25)), db3=set(range(5, 25))).assert_one_at_a_time(6.0)


def test_a_record_has_the_figures_without_the_raw_reads() -> None:
    """Otherwise thousands of reads would end up in the file of figures."""
    record = phase(db1={1}).record()
    assert {"name", "seconds", "reads", "failed_reads", "rows", "unacknowledged", "outages", "moves"} == set(record)
