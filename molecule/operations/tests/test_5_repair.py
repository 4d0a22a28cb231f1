"""repair.yml, after shards have been forgotten."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.support import hangs
from tests.support.cluster import Cluster, until
from tests.support.keys import Keys
from tests.support.kills import daemons
from tests.support.load import Load
from tests.support.machines import KEEPER, Machines
from tests.support.operator import Operator, processes

# HoraeMeta forgets a node 10 s after its last heartbeat, at the next tick, which comes every 5 s. The shard locks must last longer.
FREEZE_SECONDS = 18


@pytest.fixture
def unprotected(cluster: Cluster, machines: Machines) -> Iterator[None]:
    """Stop the keepers, which would move the leadership when a node is silent."""
    with machines.stopped(KEEPER, *cluster.members):
        yield


def still_mapped(cluster: Cluster, lost: set[int]) -> str | None:
    mapped_shards = lost & set(cluster.view())
    return "the view still has shards %s" % sorted(mapped_shards) if mapped_shards else None


def expiring_locks(keys: Keys, shards: set[int]) -> str | None:
    seconds_left = {shard: seconds for shard, seconds in keys.shard_locks().items() if shard in shards}
    return None if set(seconds_left) == shards and min(seconds_left.values()) >= FREEZE_SECONDS else "seconds until the locks expire: %s" % seconds_left


def test_forgotten_shards_are_restored_while_their_node_still_serves_them(
    operator: Operator, cluster: Cluster, load: Load, keys: Keys, machines: Machines, unprotected: None  # noqa: ARG001 (the fixture stops the keepers)
) -> None:
    """The repair works although the node reports no change. A dry run repairs nothing, and a repair deploys nothing."""
    view, places = cluster.assert_whole(), daemons(cluster)
    lost = {shard for shard, host in view.items() if host == "db3"}
    # A process first renews its locks after three quarters of their 30 s. If it is frozen shortly before they expire, it panics and serves nothing.
    until(lambda: expiring_locks(keys, lost), 30)
    with load.phase("`repair.yml`, the shards of a node that was silent for more than 10 s"):
        with machines.frozen("db3", "horaedb"):
            until(lambda: still_mapped(cluster, lost), 25)
        until(lambda: None if cluster.ready("db3") == lost else "db3 doesn't serve its shards", 20)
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
    assert {place for place in before if after[place].pid != before[place].pid and not (hangs.CHANCE and place[1] == "horaemeta")} == {("db3", "horaedb")}
    # This would fail if a host differed from the inventory.
    operator.done("restart", "--check")
    assert keys.journal()[-1]["operation"]["what"].startswith("repair")


def test_all_forgotten_shards_are_restored(
    operator: Operator, cluster: Cluster, load: Load, machines: Machines, unprotected: None  # noqa: ARG001 (the fixture stops the keepers)
) -> None:
    """The repair needs no healthy node, and assigns each shard to the node with its data."""
    view = cluster.assert_whole()
    with load.phase("`repair.yml`, all eight shards"):
        with machines.stopped("horaedb", *cluster.nodes):
            until(lambda: still_mapped(cluster, set(view)), 25)
        operator.refused("restart", expect=("forgotten",), extra={"horaedb_repair": False})
        operator.done("repair")
    assert cluster.assert_whole() == view
