"""Replay all 104 requests captured from the real daemons, and compare the replies."""

from __future__ import annotations

from typing import Any, List

import pytest
from harness.captures import Capture, load
from stories.replays import replay_dynamic, replay_static, replay_unopenable, split_dynamic
from stories.telling import told_by

HEALTHY, UNOPENABLE = split_dynamic()


def cases(captures: List[Capture]) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("capture", captures, ids=lambda capture: capture.id)


@told_by(replay_static)
@cases([*load("meta"), *load("db")])
def test_static_cluster_replies_match_the_captures(told: Any, capture: Capture) -> None:
    assert capture.unlike(told[capture.id]) == []


@told_by(replay_dynamic)
@cases(HEALTHY)
def test_dynamic_cluster_replies_match_the_captures(told: Any, capture: Capture) -> None:
    assert capture.unlike(told[capture.id]) == []


@told_by(replay_unopenable)
@cases(UNOPENABLE[:2])
def test_replies_about_unopenable_shards_match_the_captures(told: Any, capture: Capture) -> None:
    assert capture.unlike(told[capture.id]) == []


@pytest.mark.unrecorded("the table's own node words it otherwise than the others, and chance decides who is asked; test_contract_answers.py has both")
@told_by(replay_unopenable)
@cases(UNOPENABLE[2:])
def test_a_query_on_an_unopenable_table_reports_recovering(told: Any, capture: Capture) -> None:
    reply = told[capture.id]
    assert reply.status == capture.status and "status:Recovering" in reply.text


def test_there_are_104_captures() -> None:
    assert sum(len(load(source)) for source in ("meta", "db", "dynamic")) == 104
