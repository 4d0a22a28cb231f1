"""repair.yml and the shard keepers, after shards have been forgotten."""

from __future__ import annotations

import time
from collections.abc import Iterator

import pytest

from tests.support import hangs
from tests.support.cluster import Cluster, pass_time, until
from tests.support.keys import RECORD, Keys
from tests.support.kills import daemons
from tests.support.load import Load
from tests.support.machines import KEEPER, Machines
from tests.support.operator import Operator, processes
from tests.support.traffic import Refused

# HoraeMeta forgets a node 10 s after its last heartbeat, at the next tick, which comes every 5 s. The shard locks must last longer.
FREEZE_SECONDS = 18
KEEPER_PAGE = "python3 -c \"from urllib.request import urlopen; print(urlopen('http://127.0.0.1:12380/').read())\""


@pytest.fixture
def unprotected(cluster: Cluster, machines: Machines) -> Iterator[None]:
    """Stop the keepers, which would move the leadership when a node is silent."""
    with machines.stopped(KEEPER, *cluster.members):
        yield


def still_mapped(cluster: Cluster, lost: set[int]) -> str | None:
    mapped_shards = lost & set(cluster.view())
    return "the view still has shards %s" % sorted(mapped_shards) if mapped_shards else None


def serves(cluster: Cluster, host: str, shards: set[int]) -> str | None:
    try:
        return None if cluster.ready(host) == shards else "%s serves other shards than %s" % (host, sorted(shards))
    except Refused as refused:
        return str(refused)


def expiring_locks(keys: Keys, shards: set[int]) -> str | None:
    seconds_left = {shard: seconds for shard, seconds in keys.shard_locks().items() if shard in shards}
    return None if set(seconds_left) == shards and min(seconds_left.values()) >= FREEZE_SECONDS else "seconds until the locks expire: %s" % seconds_left


def test_forgotten_shards_are_restored_while_their_node_still_serves_them(
    operator: Operator, cluster: Cluster, load: Load, keys: Keys, machines: Machines, unprotected: None  # noqa: ARG001 (the fixture stops the keepers)
) -> None:
    """The repair works although the node reports no change. A dry run repairs nothing, and a repair deploys and restarts nothing."""
    view, places = cluster.assert_whole(), daemons(cluster)
    lost = {shard for shard, host in view.items() if host == "db3"}
    # A process first renews its locks after three quarters of their 30 s. If it is frozen shortly before they expire, it panics and serves nothing.
    until(lambda: expiring_locks(keys, lost), 30)
    with load.phase("`repair.yml`, the shards of a node that was silent for more than 10 s"):
        with machines.frozen("db3", "horaedb"):
            until(lambda: still_mapped(cluster, lost), 25)
        until(lambda: serves(cluster, "db3", lost), 20)
        before = processes(machines.on, places)
        planned = operator.done("repair", "--check")
        shards = ", ".join(map(str, sorted(lost)))
        assert any("%s " % shards in line and "restored" in line and "db3" in line for line in planned.output.splitlines())
        # A change that isn't deployed yet, as after a failed upgrade, must neither block the repair nor be applied by it.
        change = {"horaedb_settings": {"query_engine": {"read_parallelism": 7}}}
        operator.done("repair", hosts=dict.fromkeys(cluster.nodes, change))
    assert cluster.assert_whole() == view
    assert keys.topology_type() == "static"
    after = processes(machines.on, places)
    assert {place for place in before if after[place].pid != before[place].pid and not (hangs.CHANCE and place[1] == "horaemeta")} == set()
    # This would fail if a host differed from the inventory.
    operator.done("restart", "--check")
    assert keys.journal()[-1]["operation"]["what"].startswith("repair")


def test_all_forgotten_shards_are_restored(
    operator: Operator, cluster: Cluster, load: Load, keys: Keys, machines: Machines, unprotected: None  # noqa: ARG001 (the fixture stops the keepers)
) -> None:
    """The repair needs no healthy node and no record, and assigns each shard to the node with its data."""
    view = cluster.assert_whole()
    with load.phase("`repair.yml`, all eight shards"):
        with machines.stopped("horaedb", *cluster.nodes):
            until(lambda: still_mapped(cluster, set(view)), 25)
        operator.refused("restart", expect=("forgotten",), extra={"horaedb_repair": False})
        keys.delete_below(RECORD)
        operator.done("repair")
    assert cluster.assert_whole() == view


def test_the_keepers_restore_forgotten_shards(cluster: Cluster, load: Load, keys: Keys, machines: Machines) -> None:
    view, earlier_cures = cluster.assert_whole(), keys.below(hangs.CURES)
    with load.phase("a data node is away for 20 s without keepers, then the keepers start"):
        with machines.stopped(KEEPER, *cluster.members):
            with machines.stopped("horaedb", "db1"):
                pass_time(20)
            until(lambda: serves(cluster, "db1", set()), 20)
            assert "db1" not in cluster.view().values()
            started = time.monotonic()
        until(cluster.problem, 30)
        seconds = time.monotonic() - started
    print("the keepers restored the shards %.1f s after their start" % seconds)
    assert cluster.assert_whole() == view
    # The real HoraeMeta may hang at any election, and each cure takes up to 6 s.
    assert seconds < 5 + 6 * len(keys.below(hangs.CURES).keys() - earlier_cures.keys())
    until(lambda: None if keys.journal()[-1]["operation"]["who"] == "the shard keeper" else "the journal lacks the repair", 25)


def test_the_keepers_do_not_map_a_shard_without_its_files(cluster: Cluster, load: Load, keys: Keys, machines: Machines) -> None:
    """A wrong disk. The shards return once the node has its files again, and the rows survive a SIGKILL."""
    view, db2 = cluster.assert_whole(), machines.on("db2")
    lost = {shard for shard, host in view.items() if host == "db2"}
    until(keys.missing_heartbeats, 20)
    with load.phase("forgotten shards, and a data node with an empty directory"):
        with machines.stopped(KEEPER, *cluster.members), machines.stopped("horaedb", "db2"):
            until(lambda: still_mapped(cluster, lost), 25)
            db2.check_output("mkdir /var/lib/unmounted && mv /var/lib/horaedb/* /var/lib/unmounted")
            # Without these folders, HoraeDB wouldn't start at all.
            db2.check_output("install -d -o horaedb /var/lib/horaedb/manifest /var/lib/horaedb/store")
        until(lambda: None if "is Opening on" in machines.on(cluster.leader()).run(KEEPER_PAGE).stdout else "the keeper reports no reason", 30)
        assert lost - set(cluster.view())
        db2.check_output("systemctl stop horaedb && rm -rf /var/lib/horaedb/* && mv /var/lib/unmounted/* /var/lib/horaedb && systemctl start horaedb")
        db2.check_output("rmdir /var/lib/unmounted")
        assert cluster.assert_whole(60) == view
        with machines.killed("db2", "horaedb"):
            pass
        assert cluster.assert_whole(60) == view
