"""Detection of stale leader keys."""

from __future__ import annotations

from typing import Any

import pytest

from tests.unit.helpers.keeper_world import decisions, leader_watch
from tests.unit.roles.shard_keeper.leader_polls import KEY2, M2_URL, START, poll


def test_a_stale_leader_key_is_revoked_at_the_second_poll(watch: Any) -> None:
    """Members must not wait for the lease of a dead leader. The first poll leaves time for a planned move, in which the old leader deletes the key."""
    assert poll(watch, 10, leader_url=M2_URL, key=KEY2).action == leader_watch.NOTHING
    order = poll(watch, 10.5, leader_url=M2_URL, key=KEY2)
    assert (order.action, order.lease) == (leader_watch.REVOKE, 72)


@pytest.mark.parametrize(
    "second_poll",
    [{"key": decisions.LeaderKey(2, 99)}, {"term": 3}, {"key": decisions.LeaderKey(3, 72)}],
    ids=["another lease", "another term", "another member"],
)
def test_a_revoke_needs_two_polls_with_the_same_key_and_term(watch: Any, second_poll: dict[str, Any]) -> None:
    """An observation from one election must not be used in the next."""
    poll(watch, 10, leader_url=M2_URL, key=KEY2)
    assert poll(watch, 10.5, **{"leader_url": M2_URL, "key": KEY2, **second_poll}).action == leader_watch.NOTHING


@pytest.mark.parametrize("changes", [{"etcd_leader": 2}, {"healthy": False}], ids=["doesn't lead", "no quorum"])
def test_only_a_healthy_etcd_leader_revokes_a_key(watch: Any, changes: dict[str, Any]) -> None:
    """Two keepers must not both act, and a keeper must not act on what it observed before it was cut off."""
    for at in range(10, 30):
        assert poll(watch, at, leader_url=M2_URL, key=KEY2, **changes).action == leader_watch.NOTHING


def test_a_members_key_from_before_its_restart_is_revoked(watch: Any) -> None:
    """Otherwise a member that was killed and leads again waits for the lease of its previous process."""
    assert poll(watch, 10).action == leader_watch.NOTHING
    watch.observe(None, gone=True)
    assert poll(watch, 13).action == leader_watch.REVOKE
    assert poll(watch, 13.5, key=decisions.LeaderKey(1, 88)).action == leader_watch.NOTHING


def test_a_member_that_did_not_answer_keeps_its_key(watch: Any) -> None:
    """A slow answer must not be mistaken for a restart, or the key of a running leader would be revoked."""
    poll(watch, 10)
    watch.observe(None)
    assert poll(watch, 13).action == leader_watch.NOTHING


def test_a_leader_waiting_for_a_stale_key_is_not_killed(watch: Any) -> None:
    for at in range(10, 40):
        order = poll(watch, at, leader_url=M2_URL, key=KEY2)
        assert order.action != leader_watch.CURE
        if order.action == leader_watch.REVOKE:
            watch.done(order, START + at, "timed out")
    assert 5 <= watch.counts["revoke_failed"] <= 7
