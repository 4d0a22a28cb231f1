"""Replay all 104 requests captured from the real daemons, and compare the replies."""

from __future__ import annotations

from typing import Any, List

import pytest
from harness.captures import Capture, load
from stories.markers import uses_scenario
from stories.replays import replay_dynamic, replay_static, replay_unopenable, split_dynamic

HEALTHY, UNOPENABLE = split_dynamic()


def cases(captures: List[Capture]) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("capture", captures, ids=lambda capture: capture.id)


@uses_scenario(replay_static)
@cases([*load("meta"), *load("db")])
def test_static_cluster_replies_match_the_captures(results: Any, capture: Capture) -> None:
    assert capture.differences_from(results[capture.id]) == []


@uses_scenario(replay_dynamic)
@cases(HEALTHY)
def test_dynamic_cluster_replies_match_the_captures(results: Any, capture: Capture) -> None:
    assert capture.differences_from(results[capture.id]) == []


@uses_scenario(replay_unopenable)
@cases(UNOPENABLE[:2])
def test_replies_about_unopenable_shards_match_the_captures(results: Any, capture: Capture) -> None:
    assert capture.differences_from(results[capture.id]) == []


@pytest.mark.unrecorded("the message depends on which node is queried, which is random; test_contract_answers.py checks both messages")
@uses_scenario(replay_unopenable)
@cases(UNOPENABLE[2:])
def test_a_query_on_an_unopenable_table_reports_recovering(results: Any, capture: Capture) -> None:
    reply = results[capture.id]
    assert reply.status == capture.status and "status:Recovering" in reply.text


def test_there_are_104_captures() -> None:
    assert sum(len(load(source)) for source in ("meta", "db", "dynamic")) == 104
