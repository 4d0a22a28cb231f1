"""Shard locks and stops.

No data node is stopped while a lock waits for its only renewal, and no member when that renewal is due. A data node that is stopped for long leaves no locks.
"""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import restart, shard_locks
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.transfer import TransferRequest

from tests.unit.helpers.clock import Clock


class RenewingClock(Clock):
    """A clock that renews all leases once `renewed_after` seconds have passed."""

    def __init__(self, world, renewed_after):
        super().__init__()
        self._world = world
        self._renewed_after = renewed_after

    def sleep(self, seconds):
        super().sleep(seconds)
        if self.now >= self._renewed_after:
            self._world.leases = dict.fromkeys(self._world.leases, 30)


@pytest.mark.parametrize(
    ("holder", "seconds_left", "waited"),
    [("db1", 30, 0), ("db1", 25, 0), ("db1", 20, 0), ("db1", 19, 0), ("db2", 9, 0), ("db1", 14, pytest.approx(15))],
)
def test_a_node_waits_only_for_its_own_unrenewed_lock_and_at_most_half_its_ttl(world, holder, seconds_left, waited):
    clock = Clock()
    world.hold_lock(0, holder, seconds_left)
    shard_locks.wait_until_renewed(world.topology, world.topology.node("db1"), clock=clock)
    assert clock.now == waited


def test_a_restart_waits_for_the_late_renewal_of_a_lock(world):
    """If a node is stopped while a lock waits for its last renewal attempt, it takes the lock back with too little time left, and panics."""
    clock = RenewingClock(world, renewed_after=6.0)
    world.hold_lock(0, "db1", 25)
    world.hold_lock(3, "db1", 14)
    restart.for_restart({"topology": world.topology.to_dict(), "host": "db1"}).before_restart(clock)
    assert 6.0 <= clock.now < 7.0


@pytest.mark.parametrize(("members", "host"), [(3, "meta2"), (3, "meta1"), (1, "meta1")])
def test_stopping_a_member_waits_for_the_only_renewal_of_a_lock(make_world, members, host):
    """If a member is restarted 22 s after the data nodes, all renewals fail together and the nodes panic."""
    world = make_world(members=members)
    clock = RenewingClock(world, renewed_after=6.0)
    world.hold_lock(0, "db1", 25)
    world.hold_lock(5, "db3", 10)
    TransferRequest(world.topology, "away", host).execute(30.0, clock)
    assert 6.0 <= clock.now < 9.0


def test_a_leadership_that_returns_during_the_wait_is_moved_again(world):
    """Otherwise a playbook would stop the leader if the leadership moved during the wait for a lock."""

    class ElectingClock(RenewingClock):
        def sleep(self, seconds):
            if self.now == 0:
                world.leader = "meta2"
            super().sleep(seconds)

    world.hold_lock(0, "db1", 10)
    moved = TransferRequest(world.topology, "away", "meta2").execute(30.0, ElectingClock(world, renewed_after=2.0))
    assert (world.leader, moved.after) == ("meta1", "meta1")


@pytest.mark.parametrize("seconds_left", [30, 19, 11, 6])
def test_a_member_stops_at_once_if_no_lock_renewal_is_imminent(world, seconds_left):
    """Otherwise each member's restart takes 12 s longer than necessary, or waits for the lock of a dead node."""
    clock = Clock()
    world.hold_lock(0, "db1", seconds_left)
    TransferRequest(world.topology, "away", "meta2").execute(30.0, clock)
    assert clock.now == 0


def test_a_leadership_move_without_a_stop_does_not_wait_for_locks(world):
    clock = Clock()
    world.hold_lock(0, "db1", 10)
    TransferRequest(world.topology, "moved", None).execute(30.0, clock)
    assert clock.now < 3.0


def test_an_unreachable_etcd_delays_a_restart_only_briefly(world):
    """A single member that doesn't respond yet after its start must not cause a badly timed restart of a data node.

    A dead member must not block the wait either.
    """
    clock = Clock()
    for member in world.members.values():
        member.stop()
    shard_locks.wait_until_renewed(world.topology, world.topology.node("db1"), timeout=0.2, clock=clock)
    assert clock.now == pytest.approx(shard_locks.PATIENCE, abs=shard_locks.POLL_INTERVAL)


def test_a_stopped_node_leaves_no_lock_behind(world):
    """Otherwise a node that returns after 12 to 30 s takes its locks back with too little time left, and panics."""
    for shard, host in ((0, "db1"), (3, "db1"), (1, "db2")):
        world.hold_lock(shard, host, 20)
    restart.until_protected({"topology": world.topology.to_dict(), "host": "db1"}).stopped()
    assert [key[-1] for key in world.locks] == ["1"]


@pytest.mark.parametrize("name", ["192.0.2.21:8831", "n" * 127 + ":8831", "n" * 250 + ":8831"])
def test_the_lock_holder_is_decoded_from_protobuf(name):
    """If the value were read as a plain name, every lock would seem to be another node's, and a repair would wait for it to expire."""
    length = len(name)
    varint = bytes([length]) if length < 128 else bytes([length & 127 | 128, length >> 7])
    assert shard_locks.lock_holder(b"\n" + varint + name.encode()) == name


@pytest.mark.parametrize("value", [b"", b"\n", b"\n\x05abc", b"192.0.2.21:8831", b"\n\x80"])
def test_an_invalid_lock_has_no_owner(value):
    assert shard_locks.lock_holder(value) == ""
