"""The timing of a planned leadership move and of the scheduler's tick, derived from the leader's heartbeat records."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import heartbeats, restart, transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.heartbeats import Heartbeats, LeadershipStart

LEADER_CLOCK_OFFSET = 1_795_000_000.0


def heartbeat_record(name, touched):
    """HoraeMeta's protobuf message: name, stats, last touch in milliseconds."""
    number, varint = int(touched * 1000), b""
    while number > 127:
        varint, number = varint + bytes([number & 127 | 128]), number >> 7
    return b"\n" + bytes([len(name)]) + name.encode() + b"\x12\x03\x08\xb8\x17\x18" + varint + bytes([number])


class HeartbeatClock:
    """A fake clock that sends heartbeats at their phases of a 2 s period. The leader's clock has a large offset from it."""

    def __init__(self, world, phases):
        self.world, self.phases, self.now = world, phases, 100.0
        self.sent = [int((self.now - phase) // 2) for phase in phases]
        for index in range(len(phases)):
            self.touch(index, self.now)

    def touch(self, index, moment):
        name = "192.0.2.%d:8831" % index
        key = "/horaedb/v1/cluster/%020d/node/%s" % (0, name)
        self.world.put(key, heartbeat_record(name, LEADER_CLOCK_OFFSET + moment).decode(errors="surrogateescape"))

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds
        for index, phase in enumerate(self.phases):
            number = int((self.now - phase) // 2)
            if number > self.sent[index]:
                self.sent[index] = number
                self.touch(index, number * 2 + phase)


def leader(world):
    return world.topology.member(world.leader)


def test_the_time_is_read_from_a_real_heartbeat_record():
    assert heartbeats.last_touch(b"\n\r10.8.0.0:8831\x12\x03\x08\xb8\x17\x18\x91\xd9\xf1\xe3\xa14") == 1795774246.033
    assert heartbeats.last_touch(heartbeat_record("db", 1795774311.569)) == 1795774311.569


@pytest.mark.parametrize("value", [b"", b"text", b"\x18", b"\x18\xff\xff", b"\n\xff"])
def test_an_invalid_message_has_no_time(value):
    assert heartbeats.last_touch(value) is None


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
    heartbeats.remember(topology, member, 1.0, 0.3, clock)
    assert heartbeats.until_tick(topology, member, 3.5, 0.3, clock) is None


def test_the_next_scheduler_tick_is_computed_from_the_recorded_leadership_start(world):
    """Otherwise each data node of a rolling restart would cost an election."""
    clock = HeartbeatClock(world, (0.2, 1.1, 1.5))
    began = clock.now
    heartbeats.remember(world.topology, leader(world), began, 2.0, clock)
    clock.sleep(21.3)
    wait = heartbeats.until_tick(world.topology, leader(world), 3.5, 2.0, clock)
    assert (clock.now + wait + 3.5 - began) % 5.0 == pytest.approx(0.0, abs=0.1) or (clock.now + wait + 3.5 - began) % 5.0 > 4.9


@pytest.mark.parametrize("change", ["term", "leader", "old", "missing", "invalid", "future"])
def test_an_outdated_or_invalid_leadership_start_is_not_used(world, change):
    clock = HeartbeatClock(world, (0.2,))
    heartbeats.remember(world.topology, leader(world), clock.now, 2.0, clock)
    key = heartbeats.key("defaultCluster")
    leadership_start = LeadershipStart.from_json(world.kv[key][0])
    if change == "term":
        world.term += 1
    elif change == "leader":
        world.leader = "meta2"
    elif change == "missing":
        del world.kv[key]
    elif change == "invalid":
        world.put(key, "{}")
    else:
        shift = {"old": -heartbeats.OLDEST - 1, "future": 60.0}[change]
        world.put(key, LeadershipStart(leadership_start.leader, leadership_start.term, leadership_start.since + shift).to_json())
    assert heartbeats.until_tick(world.topology, leader(world), 3.5, 2.0, clock) is None


@pytest.mark.parametrize("members", [(), ("meta2", "meta3", "meta1")], ids=["data nodes", "members and data nodes"])
def test_a_rolling_restart_moves_the_leadership_once(world, members):
    """Every election can end in a hung leader. The leader is restarted last, and the move away from it also provides the timing for the data nodes."""
    clock = HeartbeatClock(world, (0.2, 0.9, 1.6))
    for host in members:
        transfer.TransferRequest(world.topology, "away", host, 2.0).execute(10.0, clock)
        clock.sleep(5.0)
    for host in ("db1", "db2", "db3"):
        restart.for_restart({"topology": world.topology.to_dict(), "host": host, "in_step": True}).before_restart(clock)
        clock.sleep(12.0)
    assert len(world.moves) == 1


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
    assert Heartbeats(world.topology, leader(world)).period == pytest.approx(2.0)
