"""The controller dies at every task of a playbook: the same command then completes the operation and leaves nothing behind."""

from tests.support import programs
from tests.support.cluster import until
from tests.support.kills import leftovers
from tests.support.machines import KEEPER


def test_a_restart_killed_anywhere_is_completed(operator, cluster, load, keys, on, places):
    """The lock of a dead controller doesn't block the next run, and the data node stays protected."""
    view = cluster.assert_whole()
    with load.phase("`restart.yml`, killed at every task"):
        # The killed run may have left a module behind that has just stopped a daemon.
        operator.killed_at_every_task("restart", "--limit", "meta2,db2", after_each=lambda: until(load.writer.refused, 60))
    assert cluster.assert_whole(30) == view and leftovers(on, places) == []
    results = [entry["result"] for entry in keys.journal()]
    assert results[-1] == "ok" and "running" not in results and "interrupted" in results, results


def test_an_upgrade_killed_anywhere_is_completed(operator, cluster, load, on, places, running, tmp_path):
    view, before = cluster.assert_whole(), running()
    with load.phase("`upgrade.yml`, killed at every task"):
        operator.killed_at_every_task("upgrade", **programs.variables(programs.later(tmp_path, 3)))
    assert cluster.assert_whole(30) == view and leftovers(on, places) == []
    unchanged = {place for place, process in running().items() if process.generation == before[place].generation}
    assert unchanged == {place for place in places if place[1] in (KEEPER, "horaedb-meta-proxy")}


def test_a_repair_killed_anywhere_is_resumed(operator, cluster, load, keys, machines, on, places):
    view = cluster.assert_whole()
    lost = {shard for shard, host in view.items() if host == "db1"}
    with load.phase("`repair.yml`, killed at every task"), machines.stopped(KEEPER, *cluster.members):
        with machines.stopped("horaedb", "db1"):
            until(lambda: "the shards of db1 are still mapped" if lost & set(cluster.view()) else None, 25)
        operator.killed_at_every_task("repair")
    assert cluster.assert_whole(30) == view and leftovers(on, places) == []
    assert keys.topology_type() == "static"
