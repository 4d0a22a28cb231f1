"""Polling keeps its interval and its timeout."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait

from tests.unit.helpers.clock import Clock


def make_poll(clock, answers, poll_seconds=0.0):
    poll_times = []

    def poll(elapsed):
        poll_times.append(round(elapsed, 3))
        clock.now += poll_seconds
        return answers[min(len(poll_times), len(answers)) - 1]

    return poll, poll_times


@pytest.mark.parametrize(
    ("answers", "required_successes", "poll_seconds", "expected_times", "elapsed", "missing"),
    [
        ([None], 1, 0, [0], 0, None),
        ([None], 3, 0, [0, 0.5, 1.0], 1.0, None),
        ([None, "x", None, None, None], 3, 0, [0, 0.5, 1.0, 1.5, 2.0], 2.0, None),
        ([None], 3, 0.2, [0, 0.5, 1.0], 1.2, None),  # the interval runs from start to start
        ([None], 2, 2.0, [0, 2.0], 4.0, None),  # after a poll that exceeds the interval, the next poll starts immediately
        (["x"], 1, 0, [0, 0.5, 1.0, 1.5, 2.0, 2.5, 2.8], 2.8, "x"),
        ([None, "x"], 3, 0, [0, 0.5, 1.0, 1.5, 2.0, 2.5, 2.8], 2.8, "x"),
        (["x", "x", "x", "x", "x", "x", None], 3, 0, [0, 0.5, 1.0, 1.5, 2.0, 2.5, 2.8], 2.8, "it was ready only 1 of 3 times in a row"),
    ],
)
def test_wait_polls_at_the_interval_until_success_or_timeout(answers, required_successes, poll_seconds, expected_times, elapsed, missing):
    clock = Clock(100.0)
    poll, poll_times = make_poll(clock, answers, poll_seconds)
    waited = wait(poll, 2.8, 0.5, required_successes, clock)
    assert poll_times == expected_times
    assert waited.elapsed == pytest.approx(elapsed)
    assert waited.missing == missing
