"""Each playbook succeeds once on one cluster, under load if it stops a daemon. The tests run in the order of this file.
After each test, the fixture left_whole checks the shards and every acknowledged row. The other scenarios test the failures of each playbook.
"""

import tarfile

import pytest

from tests.support import programs
from tests.support.cluster import pass_time, until
from tests.support.keys import leader as agreed_leader
from tests.support.kills import leftovers
from tests.support.load import LONGEST_OUTAGE
from tests.support.machines import KEEPER
from tests.support.rows import Rows


def restarted(before, after):
    """Return the hosts whose member or data node is a new process."""
    return {host for host, unit in before if unit in ("horaemeta", "horaedb") and before[host, unit].pid != after[host, unit].pid}


def test_a_second_deployment_changes_nothing(operator):
    assert operator.done("site").changed == 0


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("validate", "The inventory is valid."),
        ("preflight", "connections work"),
        ("plan", "would change nothing"),
        ("status", "db3"),
        ("adopt", "This collection installed it"),
    ],
)
def test_a_playbook_reports_without_changes(operator, name, words):
    run = operator.done(name)
    assert run.changed == 0 and words in run.output


def test_the_report_and_the_support_archive_have_every_host(operator, machines, tmp_path):
    operator.done("report", extra={"horaedb_cluster_report_dir": str(tmp_path)})
    operator.done("support", extra={"horaedb_cluster_support_dir": str(tmp_path / "new folder")})
    page = (tmp_path / "defaultCluster.html").read_text()
    with tarfile.open(next(tmp_path.glob("new folder/*.tar.gz"))) as archive:
        assert all(host in page and "./%s.txt" % host in archive.getnames() for host in machines.addresses)


def test_a_restart_stops_one_host_at_a_time(operator, load, machines, running):
    before = running()
    with load.phase("`restart.yml`, all six hosts") as phase:
        operator.done("restart")
    assert restarted(before, running()) == set(machines.addresses)
    # The scenario `operations` checks the limit itself. Here the machine may be busy with other tests.
    phase.assert_one_at_a_time(3 * LONGEST_OUTAGE)


def test_an_upgrade_is_completed_after_its_controller_was_killed(operator, cluster, load, on, places, tmp_path):
    binaries = programs.later(tmp_path, 1)
    with load.phase("`upgrade.yml`, killed once"):
        moments = {"while a data node restarts": ["PLAY [Restart the data nodes", ": Restart the data node]"]}
        operator.killed("upgrade", at=moments, kill_after=1.5, **programs.variables(binaries))
        operator.done("upgrade", **programs.variables(binaries))
    for hosts, daemon in ((cluster.members, "horaemeta"), (cluster.nodes, "horaedb")):
        assert {programs.running(on(host), daemon) for host in hosts} == {programs.digest(binaries[daemon + "-server"])}
    assert leftovers(on, places) == []


def test_a_shard_moves_to_another_data_node(operator, cluster, load):
    """The later tests kill its new node, and restore both nodes."""
    shard = min(shard for shard, host in cluster.assert_whole().items() if host == "db2")
    with load.phase("`rebalance.yml`, one shard"):
        operator.done("rebalance", extra={"horaedb_shard_moves": "%d:db1" % shard})
    assert cluster.assert_whole()[shard] == "db1"


def test_a_data_node_is_rebooted(operator, load, machines):
    boot = machines.boot_id("db1")
    with load.phase("`downtime.yml` with a reboot, db1"):
        operator.done("downtime", "--limit", "db1", extra={"horaedb_downtime_reboot": True})
    assert machines.boot_id("db1") != boot


def test_a_killed_data_node_keeps_its_shards(cluster, keys, load, machines, away):
    view = cluster.assert_whole()
    with load.phase("SIGKILL of a data node, for %g s" % away):
        with machines.killed("db1", "horaedb"):
            pass_time(away)
            until(lambda: keys.differs(view), 25)
        assert cluster.assert_whole(60) == view


def test_a_killed_leader_gets_a_successor(cluster, load, machines):
    view, leader = cluster.assert_whole(), cluster.leader()
    with load.phase("SIGKILL of the leader"):
        with machines.killed(leader, "horaemeta"):
            until(lambda: "%s has no successor" % leader if agreed_leader(cluster) in (None, leader) else None, 30)
            until(load.writer.refused, 30)
        assert cluster.assert_whole(60) == view


def test_forgotten_shards_are_repaired(operator, cluster, keys, load, machines):
    view = cluster.assert_whole()
    until(keys.missing_heartbeats, 20)
    # The keepers would restore the shards themselves.
    with load.phase("`repair.yml`, the shards of one data node"), machines.stopped(KEEPER, *cluster.members):
        with machines.stopped("horaedb", "db1"):
            until(lambda: "the shards of db1 are still mapped" if "db1" in cluster.view().values() else None, 25)
        operator.done("repair")
    assert cluster.assert_whole() == view


def test_the_cluster_is_stopped_and_started(operator, cluster, load, machines):
    with load.phase("`stop.yml` and `start.yml`"):
        operator.done("stop")
        assert not any(machines.runs(host, unit) for host in machines.addresses for unit in ("horaemeta", "horaedb"))
        operator.done("start")
        cluster.assert_whole()


def test_a_member_leaves_and_joins_again(operator, cluster, load, machines):
    with load.phase("`remove_member.yml` and `replace_member.yml`"):
        operator.done("remove_member", extra={"horaemeta_remove": "meta3"}, groups={"horaemeta": ["meta1", "meta2"]})
        machines.on("meta3").check_output("systemctl disable --now horaemeta %s", KEEPER)
        operator.done("replace_member", extra={"horaemeta_replace": "meta3"})
    cluster.move_leader("meta3")
    assert cluster.leader() == "meta3"


def test_lost_metadata_is_restored_from_a_backup(operator, cluster, load, machines, tmp_path):
    view = cluster.assert_whole()
    operator.done("schedule_backups", extra={"horaemeta_snapshot_calendar": "daily"})
    assert machines.runs("meta1", "horaemeta-snapshot.timer")
    operator.done("backup", extra={"horaedb_cluster_backup_dir": str(tmp_path)})
    [snapshot] = tmp_path.glob("*.snapshot")
    with load.phase("`restore.yml`, the disks of all members were lost"):
        for member in cluster.members:
            machines.on(member).check_output("systemctl kill --signal=KILL horaemeta; systemctl stop horaemeta && rm -rf /var/lib/horaemeta/*")
        operator.done("restore", extra={"horaemeta_restore_from": str(snapshot)})
        assert cluster.assert_whole(90) == view


def test_a_lost_disk_is_restored_from_a_copy(operator, cluster, load, machines):
    rows, db1 = Rows(cluster, "copied"), machines.on("db1")
    rows.write()
    db1.check_output("mkdir /srv/copies && mount -t tmpfs copies /srv/copies")
    with load.phase("`backup_data.yml`, one data node"):
        operator.done("backup_data", "--limit", "db1", extra={"horaedb_data_backup_dir": "/srv/copies"})
    load.assert_kept()
    db1.check_output("systemctl stop horaedb && rm -rf /var/lib/horaedb/*")
    archive = db1.check_output("ls /srv/copies/*.sha256").removesuffix(".sha256")
    operator.done("restore_data", "--limit", "db1", extra={"horaedb_data_restore_from": archive})
    rows.assert_kept()
    # Rows written after the backup were only on the lost disk.
    load.start_again()


def test_a_lost_disk_without_a_copy_costs_only_its_own_tables(operator, cluster, load, machines):
    rows = Rows(cluster, "lost")
    rows.write()
    machines.on("db2").check_output("systemctl stop horaedb && rm -rf /var/lib/horaedb/*")
    operator.done("replace_disk", "--limit", "db2", extra={"horaedb_lost_disk": "db2"})
    rows.lost("db2")
    rows.assert_kept()
    load.start_again()


def test_the_data_is_moved_to_another_directory(operator, cluster, load, machines):
    with load.phase("`move.yml`, the data directories of all data nodes"):
        operator.done("move", horaedb_data_dir="/srv/horaedb")
    for node in cluster.nodes:
        # The playbook leaves this step to the operator.
        machines.on(node).check_output("rm -r /var/lib/horaedb")
    assert operator.done("site").changed == 0
