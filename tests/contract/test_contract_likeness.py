"""Tests of the comparison with captures: which differences count."""

from __future__ import annotations

from typing import Any

import pytest
from harness.likeness import differences


@pytest.mark.parametrize(
    ("expected", "actual"),
    [
        ({"a": 1}, {}),
        ({}, {"a": 1}),
        ({"a": 1}, {"a": "1"}),
        ({"a": True}, {"a": False}),
        ({"a": 1}, {"a": True}),
        ({"msg": "cluster not found"}, {"msg": "no such cluster"}),
        ({"MinNodeCount": 3}, {"MinNodeCount": 2}),
        ({"status": "Ready"}, {"status": "Opening"}),
        ([], [1]),
        ([1], []),
        ({"success": [], "failed": []}, {"success": [], "failed": ["demo"]}),
        ({"unreadyShards": {}}, {"unreadyShards": {"5": {"status": "partialOpen"}}}),
        (None, {}),
        ({"raft_term": 7}, {"raft_term": "7"}),
    ],
)
def test_significant_differences_from_a_capture_are_reported(expected: Any, actual: Any) -> None:
    assert differences(expected, actual)
