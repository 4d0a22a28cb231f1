"""The timing of a planned leadership move, derived from the leader's heartbeat records."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import heartbeats, restart


class HeartbeatClock:
    """A fake clock that sends heartbeats at their phases of a 2 s period."""

    def __init__(self, world, phases):
        self.world, self.phases, self.now = world, phases, 100.0
        self.sent = [int((self.now - phase) // 2) for phase in phases]
        for index in range(len(phases)):
            self.touch(index)

    def touch(self, index):
        self.world.put("/horaedb/v1/cluster/%020d/node/192.0.2.%d:8831" % (0, index), "a heartbeat")

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds
        for index, phase in enumerate(self.phases):
            number = int((self.now - phase) // 2)
            if number > self.sent[index]:
                self.sent[index] = number
                self.touch(index)


def leader(world):
    return world.topology.member(world.leader)


@pytest.mark.parametrize(
    ("arrivals", "gap"),
    [([10.0], (0.0, 2.0)), ([10.0, 10.5], (0.5, 1.5)), ([10.1, 13.9, 16.3], (0.3, 1.6)), ([1.0, 2.2], (1.0, 1.2))],
)
def test_the_largest_gap_wraps_around(arrivals, gap):
    assert heartbeats.largest_gap(arrivals, 2.0) == pytest.approx(gap)


@pytest.mark.parametrize("phases", [(0.0, 0.3, 0.5), (1.9, 0.1, 0.8), (0.7,)])
def test_a_planned_move_is_requested_in_a_gap_between_heartbeats(world, phases):
    """A heartbeat deadlocks a new leader that is still loading."""
    clock = HeartbeatClock(world, phases)
    start, length = heartbeats.largest_gap(list(phases), 2.0)
    assert heartbeats.wait_for_gap(world.topology, leader(world), 2.0, clock) == pytest.approx(length, abs=0.1)
    offset_in_gap = (clock.now - start) % 2.0
    assert 0.05 <= offset_in_gap <= 0.15
    assert clock.now - 100.0 <= 2 * 2.0 + 0.2


@pytest.mark.parametrize(("nodes", "phases"), [(11, (0.0,)), (3, ())])
def test_no_wait_with_many_data_nodes_or_without_heartbeat_records(make_world, nodes, phases):
    world = make_world(nodes=nodes)
    clock = HeartbeatClock(world, phases)
    assert heartbeats.wait_for_gap(world.topology, leader(world), 2.0, clock) is None
    assert clock.now == 100.0


def test_no_wait_without_a_gap_between_heartbeats(world):
    clock = HeartbeatClock(world, tuple(number / 5 for number in range(10)))
    assert heartbeats.wait_for_gap(world.topology, leader(world), 2.0, clock) is None
    assert clock.now - 100.0 < 2.3


def test_no_wait_for_an_unreachable_leader(world):
    topology, member, clock = world.topology, leader(world), HeartbeatClock(world, ())
    world.stop()
    assert heartbeats.wait_for_gap(topology, member, 0.3, clock) is None


def test_the_leadership_moves_only_after_a_stopped_node_counts_as_silent(world):
    """Otherwise the new leader's keeper sees a recent heartbeat of the node, and moves the leadership a second time."""
    protection = restart.until_protected({"topology": world.topology.to_dict(), "host": "db1"})
    assert "only just stopped" in protection.poll(0.3)
    assert "only just stopped" in protection.poll(0.3 + restart.SILENT - 0.1)
    assert world.moves == []
    protection.poll(0.3 + restart.SILENT + 0.1)
    assert len(world.moves) == 1


def test_a_data_node_that_is_slow_to_stop_is_protected_at_once(world):
    protection = restart.until_protected({"topology": world.topology.to_dict(), "host": "db1"})
    protection.poll(restart.SLOW_STOP + 0.1)
    assert len(world.moves) == 1


def test_the_heartbeat_period_is_two_thirds_of_the_lease(world):
    assert heartbeats.Heartbeats(world.topology, leader(world)).period == pytest.approx(2.0)
