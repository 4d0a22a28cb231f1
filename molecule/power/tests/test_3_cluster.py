"""Hosts of a cluster of six lose their power and boot. Their disks are mounted after the boot, as if they were missing in fstab."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support.cluster import pass_time, until
from tests.support.disks import WITH_JOURNAL, WITHOUT_JOURNAL
from tests.support.operator import Operator
from tests.support.power import BUSY_ENGINE, TimedRows, repeating
from tests.support.site import Site


@pytest.fixture(scope="module")
def disks(cluster, new_disk):
    folders = {**dict.fromkeys(cluster.members, "/var/lib/horaemeta"), **dict.fromkeys(cluster.nodes, "/var/lib/horaedb")}
    return {host: new_disk(host, folder, "xfs" if host.endswith("2") else "ext4") for host, folder in folders.items()}


@pytest.fixture(scope="module")
def operator(disks, inventory, tmp_path_factory):
    operator = Operator(Site(inventory, tmp_path_factory.mktemp("inventories")))
    operator.done("site", **BUSY_ENGINE)
    assert all(list(disk.path.glob("wal")) for disk in disks.values())
    return operator


@pytest.fixture(scope="module")
def rows(operator, cluster):  # noqa: ARG001 (the cluster must be deployed)
    rows = TimedRows(cluster.sql("db1"))
    rows.create(*("t%d" % number for number in range(16)))
    rows.write(10)
    rows.flush()
    return rows


def in_parallel(function, hosts):
    with ThreadPoolExecutor(len(hosts)) as pool:
        return list(pool.map(function, hosts))


def power_off(machines, disks, flags):
    cut = min(in_parallel(lambda host: disks[host].cut(flags[host]), flags))
    in_parallel(machines.kill_host, flags)
    return cut


def power_on(machines, disks, hosts):
    in_parallel(machines.start_host, hosts)
    in_parallel(lambda host: disks[host].mount(), hosts)


def test_all_hosts_lose_power_under_load(machines, cluster, disks, operator, rows):
    shards = cluster.assert_whole()
    with repeating(rows.write_one, 0.02), repeating(rows.flush, 0.5):
        pass_time(5)
        cut = power_off(machines, disks, dict.fromkeys(disks, WITH_JOURNAL))
    power_on(machines, disks, disks)
    assert cluster.assert_whole(180) == shards
    rows.assert_kept(cut)
    assert operator.done("site").changed == 0


def test_source_and_target_lose_power_after_a_move(machines, cluster, disks, operator, rows):
    """The source's deletions are on its disk, and the target only has what was synced."""
    shard = min(cluster.ready("db2"))
    with repeating(rows.write_one, 0.05):
        operator.killed("rebalance", extra={"horaedb_shard_moves": "%d:db3" % shard}, at={"before the final test": ["PLAY [Test the cluster"]})
        cut = power_off(machines, disks, {"db2": WITH_JOURNAL, "db3": WITHOUT_JOURNAL})
    power_on(machines, disks, ["db2", "db3"])
    assert cluster.assert_whole(180)[shard] == "db3"
    rows.assert_kept(cut)
    assert not (disks["db2"].path / "wal/.kept" / str(shard)).exists()
    operator.done("site")


def test_a_node_waits_for_its_disk(machines, cluster, disks, operator, rows):
    cut = power_off(machines, disks, {"db2": WITHOUT_JOURNAL})
    machines.start_host("db2")
    for playbook in ("status", "site", "repair"):
        operator.refused(playbook, expect=("/var/lib/horaedb/manifest is missing", "Mount its disk"))
    assert machines.on("db2").check_output("ls -A /var/lib/horaedb") == ""
    disks["db2"].mount()
    cluster.assert_whole(120)
    rows.assert_kept(cut)


def test_a_restored_directory_survives_a_cut(machines, cluster, disks, operator, rows):
    host = machines.on("db3")
    operator.done("backup_data", "--limit", "db3", extra={"horaedb_data_backup_dir": "/srv/copies", "horaedb_data_backup_same_disk": True})
    archive = host.check_output("ls /srv/copies/*.sha256").removesuffix(".sha256")
    assert ".kept" not in host.check_output("tar --list --file %s", archive)
    host.check_output("systemctl stop horaedb && rm -r /var/lib/horaedb/*")
    until(lambda: None if cluster.problem() else "db3 still serves", 10)
    operator.done("restore_data", "--limit", "db3", extra={"horaedb_data_restore_from": archive})
    cut = power_off(machines, disks, {"db3": WITH_JOURNAL})
    power_on(machines, disks, ["db3"])
    cluster.assert_whole(120)
    rows.assert_kept(cut)
