"""The running keeper reports the state of the whole cluster."""

import json
import socket
import time

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment, data_backups, downtime, operation_lock, snapshots

from tests.unit.helpers.repair_world import RepairWorld
from tests.unit.roles.shard_keeper.keeper_process import LEASE, assert_protected, wait_for

TIME, TIMESTAMP = "2026-01-01T00:00:00Z", 1767225600


@pytest.fixture
def world():
    world = RepairWorld(members=3, nodes=2)
    world.set_leader_key("meta1", LEASE)
    world.write_record()
    yield world
    world.stop()


def wait_for_metrics(keeper, expected):
    def read():
        return {name: keeper.metrics.get("horaedb_cluster_" + name) for name in expected}

    try:
        wait_for(lambda: read() == expected)
    except AssertionError:
        assert read() == expected


def shards_of(world, host):
    return len(world.nodes[host].shards)


def test_a_healthy_cluster(world, keeper):
    keeper.start_watching(certificates={'a"\\b': TIMESTAMP})
    expected = {
        'shards{host="db1",state="ready"}': shards_of(world, "db1"),
        'shards{host="db1",state="unavailable"}': 0,
        'forgotten_shards{host="db1"}': 0,
        'nodes{state="answering"}': 2,
        'member_leader{host="meta1"}': 1,
        'member_leader{host="meta2"}': 0,
        'backup_timestamp_seconds{kind="metadata"}': 0,
        'certificate_expiry_timestamp_seconds{host="a\\"\\\\b"}': TIMESTAMP,
    }
    wait_for_metrics(keeper, {**expected, "unmapped_shards": 0, "quorum_margin": 1, "has_leader": 1, "operation_running": 0})


def test_forgotten_and_misplaced_shards(world, keeper):
    count, other_shard = shards_of(world, "db1"), min(world.nodes["db2"].shards)
    world.forget("db1")
    world.nodes["db1"].shards = {other_shard: "Ready"}
    keeper.start(repair=False)
    wait_for_metrics(keeper, {'forgotten_shards{host="db1"}': count, "unmapped_shards": count, 'shards{host="db1",state="misplaced"}': 1})


def test_a_silent_node_and_a_stopped_member(world, keeper):
    world.nodes["db1"].stop()
    world.members["meta3"].stop()
    keeper.start(silence=60)
    expected = {'node_up{host="db1"}': 0, 'shards{host="db1",state="unavailable"}': shards_of(world, "db1"), 'member_healthy{host="meta3"}': 0}
    wait_for_metrics(keeper, {**expected, "quorum_margin": 0})
    wait_for(lambda: keeper.metrics['horaedb_cluster_node_silence_seconds{host="db1"}'] > 0)


def test_the_records(world, keeper):
    cluster, names = world.topology.cluster, [node.name for node in world.topology.nodes]
    world.put(operation_lock.key(cluster), json.dumps({"since": TIME}))
    world.put(downtime.key(cluster), downtime.to_json({"db2": downtime.Downtime(TIME, "ann")}))
    world.put(snapshots.key(cluster), "damaged")
    data_backups.write(world.topology, "db1", TIME)
    assignment.change(world.topology, lambda record: record.with_move(assignment.ShardMove(0, *names)), 5)
    keeper.start()
    times = ("operation_start_timestamp_seconds", 'downtime_start_timestamp_seconds{host="db2"}', 'backup_timestamp_seconds{kind="rows",host="db1"}')
    expected = {"operation_running": 1, 'shard_moving{shard="0",host="db1",target="db2"}': 1, 'backup_timestamp_seconds{kind="metadata"}': 0}
    wait_for_metrics(keeper, {**expected, **dict.fromkeys(times, TIMESTAMP)})


def test_values_that_cannot_be_read_disappear(world, keeper):
    keeper.start()
    wait_for_metrics(keeper, {"unmapped_shards": 0})
    world.members["meta1"].stop()
    wait_for_metrics(keeper, {"unmapped_shards": None, "operation_running": None, "has_leader": 0, 'node_up{host="db1"}': 1})


def test_scrapes_that_stall_do_not_delay_the_protection(world, keeper):
    keeper.start_watching()
    # The server waits 2 s for each of them.
    connections = [socket.create_connection(("127.0.0.1", keeper.config["port"])) for _ in range(5)]
    began = time.monotonic()
    assert_protected(world)
    assert time.monotonic() - began < 2 * len(connections)
    for connection in connections:
        connection.close()
