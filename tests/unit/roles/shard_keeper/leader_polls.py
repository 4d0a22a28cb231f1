"""Polls of a LeaderWatch with a fake clock."""

from __future__ import annotations

from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.records import cures

from tests.unit.helpers.keeper_world import decisions, leader_watch, own, settings

START = 1000.0
M1_URL, M2_URL = "http://192.0.2.11:2379", "http://192.0.2.12:2379"
KEY1, KEY2 = decisions.LeaderKey(1, 71), decisions.LeaderKey(2, 72)
CURE_RECORD = ("key", cures.Cured("m1", "then", "why"))


def new_watch(**changes: Any) -> Any:
    return leader_watch.LeaderWatch(settings(**changes), START)


def poll(watch: Any, at: float, successors: tuple[str, ...] = ("m2", "m3"), **changes: Any) -> Any:
    """Observe m1 at START + at and return the order. Apart from `changes`, m1 is a healthy leader."""
    watch.observe(own(START + at, **{"key": KEY1, **changes}))
    return watch.step(START + at, successors)


def poll_hung(watch: Any, at: float = 10.0, **changes: Any) -> Any:
    """Poll twice without an answer and return the second order."""
    poll(watch, at - 1.5, hangs=True, **changes)
    return poll(watch, at, hangs=True, **changes)
