"""A recovery doesn't wait for the leases of a dead data node."""

from dataclasses import replace

from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import shard_locks


def test_only_the_locks_of_a_removed_node_end(world):
    for shard, host in enumerate(("db1", "db2", "db3")):
        world.hold_lock(shard, host, 30)
    kept, renamed, _removed = world.topology.nodes
    shard_locks.release_removed(replace(world.topology, nodes=(kept, replace(renamed, server_addr="192.0.2.99", former_name=renamed.name))))
    assert sorted(key[-1] for key in world.kv if "/shards/" in key) == ["0", "1"]


def test_a_lock_with_an_unreadable_holder_stays(world):
    world.hold_lock(0, "db1", 30)
    key = "/horaedb/defaultCluster/shards/%020d" % 0
    world.kv[key] = ("another format", 5)
    shard_locks.release_removed(world.topology)
    assert key in world.kv
