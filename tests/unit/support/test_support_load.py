"""The measurements taken during an operation. A mistake here would invalidate the scenarios' results."""

from __future__ import annotations

from collections.abc import Collection

import pytest

from tests.support import load
from tests.support.keys import agreed
from tests.support.load import Move, Phase, Written
from tests.support.traffic import Attempt, too_long


@pytest.mark.parametrize(
    ("row_ids", "problem"),
    [
        ([1, 2], None),
        ([2, 1, 3], None),
        ([1], "lacks 1 acknowledged rows: [2]"),
        ([1, 2, 9], "has 1 rows that were never written: [9]"),
        ([1, 2, 2], "has rows twice: [2]"),
    ],
)
def test_rows_are_compared_with_what_was_acknowledged(row_ids: list[int], problem: str | None) -> None:
    """A lost row must be reported. Row 3 was sent but not acknowledged, so it may be present or absent."""
    written = Written()
    written.sent, written.acknowledged = {1, 2, 3}, {1, 2}
    assert written.problem(row_ids) == problem


@pytest.mark.parametrize(
    ("answers", "leader"),
    [
        (["a", "a", "a"], "a"),
        (["a", "a", None], "a"),
        (["a", None, None], None),
        (["a", "b", None], None),
        ([None, None, None], None),
    ],
)
def test_the_leader_needs_a_majority_of_all_members(answers: list[str | None], leader: str | None) -> None:
    """A member that is cut off may still report itself as leader."""
    assert agreed(answers, 3) == leader


def test_a_leader_change_includes_the_time_without_a_leader() -> None:
    """Each election must be counted exactly once."""
    samples = [(0.0, "a"), (0.2, "a"), (0.4, None), (0.6, None), (0.8, "b"), (1.0, "b"), (1.2, None), (1.4, "b")]
    assert load.changes(samples) == [load.Change(0.2, 0.8, "a", "b")]


def reads(what: str, failed: Collection[int]) -> list[Attempt]:
    """Return one read every 0.2 s."""
    return [Attempt(number * 0.2, what, "refused" if number in failed else None) for number in range(40)]


LEADERS = [(number * 0.2, "a" if number < 20 else "b") for number in range(40)]  # moves at 4 s


def phase(failed_reads: dict[str, Collection[int]]) -> Phase:
    attempts = [attempt for host, numbers in failed_reads.items() for attempt in reads(host, numbers)]
    return Phase("a phase", outages={host: [] for host in failed_reads}, attempts=attempts, leaders=LEADERS)


@pytest.mark.parametrize(
    ("failed_reads", "cost"),
    [
        pytest.param({"db1": {5, 20, 21}, "db2": {21, 35}, "db3": {20}}, 2, id="worst table, without reads before or long after the move"),
        pytest.param({"db1": range(19, 40), "db2": {20}, "db3": {20}}, 1, id="outage of the node that the move protects"),
        pytest.param({"db1": {20, 21, 22}, "db2": ()}, 0, id="restart in the same second"),
    ],
)
def test_only_reads_that_fail_because_of_a_move_are_attributed_to_it(failed_reads: dict[str, Collection[int]], cost: int) -> None:
    assert load.moves(phase(failed_reads).attempts, LEADERS) == [Move("a", "b", cost)]


@pytest.mark.parametrize(
    "failed_reads",
    [
        pytest.param({"db1": {1, 2, 3}, "db2": {6, 7, 8}, "db3": ()}, id="the limit applies to each outage, not to their sum"),
        pytest.param({"db1": {20, 21}, "db2": {20, 21}, "db3": {21}}, id="a leader move briefly interrupts all tables"),
    ],
)
def test_short_outages_are_accepted(failed_reads: dict[str, Collection[int]]) -> None:
    phase(failed_reads).assert_one_at_a_time(1.0)


@pytest.mark.parametrize(
    ("failed_reads", "longest", "message"),
    [
        pytest.param({"db1": range(1, 18), "db2": range(10, 27), "db3": ()}, 5.0, "db2 .*db1", id="two nodes overlap"),
        pytest.param({"db1": {1}, "db2": range(25, 35)}, 1.9, None, id="too long"),
        pytest.param({"db1": range(5, 25), "db2": range(5, 25), "db3": range(5, 25)}, 6.0, "same time", id="all nodes restart together"),
    ],
)
def test_long_or_overlapping_outages_are_detected(failed_reads: dict[str, Collection[int]], longest: float, message: str | None) -> None:
    with pytest.raises(AssertionError, match=message):
        phase(failed_reads).assert_one_at_a_time(longest)


@pytest.mark.parametrize(("seconds", "excessive"), [([3, 8, 3], []), ([3, 11, 3], [11]), ([8, 3, 7], [7, 8]), ([3, 8], [8]), ([], [])])
def test_one_node_may_miss_one_scheduler_round(seconds: list[float], excessive: list[float]) -> None:
    """Data nodes must be stopped in time for the scheduler's next round, but a brief stall of the machine must not fail a run."""
    assert too_long(seconds, 5) == excessive


def test_a_record_has_the_figures_without_the_raw_reads() -> None:
    """Otherwise thousands of reads would end up in the test's output."""
    record = phase({"db1": {1}}).record()
    assert {"name", "seconds", "reads", "failed_reads", "rows", "unacknowledged", "outages", "moves"} == set(record)
