"""Recording and counting cures."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import hung_member
from ansible_collections.horaedb.cluster.plugins.module_utils.records import cures

from tests.unit.helpers.keeper_world import leader_watch
from tests.unit.roles.shard_keeper.leader_polls import CURE_RECORD, M2_URL, START, poll, poll_hung


def test_the_duration_of_a_cure_is_recorded(watch) -> None:
    watch.done(poll_hung(watch), START + 10.2, "", record=CURE_RECORD)
    watch.observe(None, gone=True)
    assert watch.step(START + 11, ()).action == leader_watch.NOTHING
    order = poll(watch, 14, etcd_leader=2, leader_url=M2_URL, key=None)
    assert order.action == leader_watch.RECORD and watch.cured(START + 14) == ("key", cures.Cured("m1", "then", "why", 5.5))
    watch.done(order, START + 14, "")
    assert poll(watch, 15, etcd_leader=2, leader_url=M2_URL, key=None).action == leader_watch.NOTHING


CURE_HISTORIES = [
    ("three in a row", [("m1", 1), ("m1", 2), ("m1", 3)], True),
    ("two in a row", [("m1", 1), ("m1", 2)], False),
    ("another member in between", [("m1", 1), ("m1", 2), ("m2", 3), ("m1", 4)], False),
    ("three after another member", [("m2", 1), ("m1", 2), ("m1", 3), ("m1", 4)], True),
    ("three of another member", [("m2", 1), ("m2", 2), ("m2", 3)], False),
    ("one of three is too old", [("m1", -601_000), ("m1", 2), ("m1", 3)], False),
    # The records come from two hosts with different clocks, so the order in etcd counts.
    ("a clock that is ahead", [("m1", 1), ("m1", 2), ("m2", 9_000_000), ("m1", 3)], False),
    ("a clock that was set back", [("m1", 3_600_001), ("m1", 3_600_002), ("m1", 3_600_003)], False),
    ("a clock that is a minute behind", [("m1", 60_001), ("m1", 60_002), ("m1", 60_003)], True),
]


@pytest.mark.parametrize(("history", "expected"), [case[1:] for case in CURE_HISTORIES], ids=[case[0] for case in CURE_HISTORIES])
def test_only_recent_consecutive_cures_of_a_member_are_counted(history: list[tuple[str, int]], expected: bool) -> None:
    """A member that hangs at each start must not be killed endlessly, but an outage of several members must not be given up too soon."""
    now = hung_member.now_ms()
    assert (cures.count_recent([cures.key("c", now + at, member) for member, at in history], "m1") >= 3) is expected


def test_only_cures_since_the_last_healthy_leadership_count() -> None:
    """Three unlucky elections in a busy cluster must not be mistaken for a member that hangs at each start."""
    keys = [cures.key("c", hung_member.now_ms() - age * 1000, "m1") for age in (700, 90, 60, 30)]
    assert [cures.count_recent(keys, "m1", seconds_since_healthy) for seconds_since_healthy in (900, 110, 80, 10)] == [3, 3, 2, 0]


def test_a_cure_has_the_time_since_the_last_healthy_leadership(watch) -> None:
    """A member that hangs, follows, has no quorum or is behind its etcd is not a healthy leader."""
    assert poll_hung(watch, 2).led >= cures.PERIOD
    poll(watch, 20)
    for at, reported in ((21, {"etcd_leader": 2, "leader_url": M2_URL}), (22, {"healthy": False}), (23, {"behind": 1}), (24, {"leader_url": M2_URL})):
        poll(watch, at, **reported)
    assert poll_hung(watch, 30).led == 10
