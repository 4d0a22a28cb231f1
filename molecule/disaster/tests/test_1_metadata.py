"""Some or all members have lost HoraeMeta's metadata. A snapshot or the last remaining database restores every row."""

from __future__ import annotations

import json
import re
import signal
import time
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from tests.support.cluster import NAME, Cluster, until
from tests.support.keys import FOREIGN, LOCK, Keys
from tests.support.load import Load
from tests.support.machines import Machines
from tests.support.operator import Operator
from tests.support.rows import Rows, spread
from tests.support.services import events, process
from tests.support.traffic import sql

# Save a snapshot of an unrelated etcd, on a member whose HoraeMeta is stopped.
FOREIGN_SNAPSHOT = """
rm -rf /srv/foreign* && cd /srv
etcd --data-dir foreign --listen-client-urls http://127.0.0.1:23790 --advertise-client-urls http://127.0.0.1:23790 \\
  --listen-peer-urls http://127.0.0.1:23800 --initial-advertise-peer-urls http://127.0.0.1:23800 --initial-cluster default=http://127.0.0.1:23800 >/dev/null 2>&1 &
foreign=$!
export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=http://127.0.0.1:23790
for _try in $(seq 50); do etcdctl put a b >/dev/null 2>&1 && break; sleep 0.2; done
etcdctl snapshot save foreign.snapshot; kill $foreign
"""


def wipe(machines: Machines, members: Iterable[str]) -> None:
    def wipe_member(member: str) -> None:
        machines.on(member).check_output("systemctl stop horaemeta && rm -rf /var/lib/horaemeta/*")

    with ThreadPoolExecutor(3) as pool:
        list(pool.map(wipe_member, members))


def restore_from(source: object) -> dict[str, Any]:
    return {"extra": {"horaemeta_restore_from": str(source)}}


def test_tables_created_and_dropped_since_the_snapshot_are_reconciled(operator: Operator, cluster: Cluster, machines: Machines) -> None:
    """A dropped table doesn't keep its shard from opening, and a new table doesn't show a lost table's rows after a restart.
    This test runs first, so that the data nodes' processes are older than all tables.
    """
    endpoint, kept = cluster.sql("db1"), Rows(cluster, "kept")
    kept.write()
    dropped_tables = spread(cluster, "gone")
    operator.done("backup")
    for [table] in dropped_tables.values():
        sql(endpoint, "DROP TABLE %s" % table)
    # HoraeMeta reserves table IDs in blocks of 20, and a new leader starts with the next block.
    cluster.move_leader(next(member for member in cluster.members if member != cluster.leader()))
    Rows(cluster, "lost").write()
    wipe(machines, cluster.members)
    restored = operator.done("restore", **restore_from("newest"))
    assert sorted(re.findall(r"Removed from HoraeMeta, [^:]*: (\w+)", restored.output)) == sorted(table for [table] in dropped_tables.values())
    new = Rows(cluster, "new")
    new.write(rows=2)
    crashed = time.monotonic()
    for host in cluster.nodes:
        machines.crash(host, "horaedb")
    cluster.assert_whole(90)
    assert min(process(machines.on(host), "horaedb").started for host in cluster.nodes) > crashed
    kept.assert_kept()
    for table in new.owners.values():
        assert len(sql(endpoint, "SELECT value FROM %s" % table)["rows"]) == 2


def test_wiped_members_are_restored_from_a_backup(
    operator: Operator, cluster: Cluster, keys: Keys, load: Load, machines: Machines, tmp_path: Path
) -> None:
    """A damaged or unrelated snapshot is refused, and a good one restores every row.
    systemd may have restarted data nodes meanwhile, because shard locks last 30 s.
    """
    view, began = cluster.assert_whole(), time.monotonic()
    # A snapshot can contain the lock of an operation that has ended by the time of the restore.
    keys.put_lock(FOREIGN, 300)
    saved = operator.done("backup", extra={"horaedb_cluster_backup_dir": str(tmp_path)})
    keys.delete_below(LOCK)
    [backup] = tmp_path.glob("*.snapshot")
    assert str(backup) in saved.output and backup.stat().st_mode & 0o077 == 0
    description_text = backup.with_suffix(".json").read_text()
    assert "canary" not in description_text and "HORAE_TEST_PASSWORD" in description_text
    description = json.loads(description_text)
    assert description["snapshot"]["size"] == backup.stat().st_size and description["snapshot"]["revision"] > 10 and description["snapshot"]["keys"] > 10
    assert description["summary"]["healthy"] and description["configurations"]["db1"]["horaedb"]["file"]["node"]["addr"] == cluster.nodes["db1"]
    with load.phase("`restore.yml`, the disks of all members were lost"):
        wipe(machines, cluster.members)
        operator.refused("site", expect=("[data.members-empty]", "db1, db2, db3 hold data"))
        # The message lists the available snapshots. A truncated or unrelated file changes nothing.
        listing = operator.refused("restore", expect=("horaemeta_restore_from=meta2:/var/backups/horaemeta/", "revision"))
        before_end, _task, end = listing.output.rpartition("Report the state of the cluster]")
        assert "horaemeta_restore_from=newest" in end and "horaemeta_restore_from=newest" not in before_end, listing.output
        spoiled, foreign = tmp_path / "spoiled", tmp_path / "foreign"
        operator.refused("restore", expect=(str(spoiled), "isn't a file on the controller"), **restore_from(spoiled))
        spoiled.write_bytes(backup.read_bytes()[:-5000])
        operator.refused("restore", expect=("checksum is wrong",), **restore_from(spoiled))
        machines.on("meta1").check_output(FOREIGN_SNAPSHOT)
        foreign.write_bytes(machines.on("meta1").file("/srv/foreign.snapshot").content)
        operator.refused("restore", expect=("contains none of",), **restore_from(foreign))
        assert [member for member in cluster.members if machines.on(member).service("horaemeta").is_running] == []
        operator.done("restore", **restore_from(backup))
        assert cluster.assert_whole(90) == view
        # The data nodes' proxies need a moment to find the members again.
        until(load.writer.refused, 30)
    assert operator.done("site").changed == 0
    # systemd logs "Stopping" only for requested stops, not for crashes. A node that kept running may have other tables than HoraeMeta, so one restart is
    # allowed.
    stops = [sum(event.what == "Stopping" for event in events(machines.on(node), "horaedb", began)) for node in cluster.nodes]
    assert max(stops) <= 1


def test_the_last_member_with_a_disk_restores_the_others(operator: Operator, cluster: Cluster, load: Load, machines: Machines) -> None:
    """The changes since the last snapshot survive a lost quorum, and an interrupted restore can be repeated."""
    view = cluster.assert_whole()
    with load.phase("`restore.yml`, the disks of two of three members were lost, killed once"):
        wipe(machines, ["meta1", "meta2"])
        killed_run = operator.run("restore", watch=lambda line: "Stop HoraeMeta and replace its directories" in line, kill_after=1, **restore_from("meta3"))
        assert killed_run.rc == -signal.SIGKILL
        second_run = operator.run("restore", **restore_from("meta3"))
        if second_run.rc != 0:
            # The interrupted run had already restored the quorum.
            assert "If a restore was interrupted" in " ".join(second_run.output.split())
            operator.done("repair")
        assert cluster.assert_whole(90) == view
        until(load.writer.refused, 30)
    assert operator.done("site").changed == 0


def test_metadata_is_restored_on_fewer_members_while_a_host_is_dead(operator: Operator, cluster: Cluster, load: Load, machines: Machines) -> None:
    """A restore doesn't need every host, and a host that returns with its old metadata doesn't disturb the others."""
    view = cluster.assert_whole()
    survivors: dict[str, Any] = {"groups": {"horaemeta": ["meta2", "meta3"]}}
    with load.phase("`restore.yml` on two members, the third host is dead, and `replace_member.yml`"):
        wipe(machines, ["meta2"])
        with machines.host_killed("meta1"):
            operator.done("restore", **restore_from("newest"), **survivors)
            # Data nodes keep connecting to the dead member until they are restarted.
            operator.done("site", **survivors)
        operator.done("replace_member", extra={"horaemeta_replace": "meta1"})
        assert cluster.assert_whole(90) == view
        until(load.writer.refused, 30)
    assert operator.done("site").changed == 0


def test_a_repair_completes_an_interrupted_restore(operator: Operator, cluster: Cluster, keys: Keys, machines: Machines) -> None:
    """New tables must not reuse the IDs, and thus the rows, of lost ones. `guards` tests the warning of site.yml."""
    numbers, leader = "/horaedb/%s/TableID" % NAME, cluster.leader()
    [before] = keys.below(numbers).values()
    # The traces of an interrupted restore: one member stopped before the table ID counter was advanced, another one after it.
    machines.on("meta1").check_output("touch /var/lib/horaemeta/restored")
    machines.on("meta2").check_output("echo numbered > /var/lib/horaemeta/restored")
    running = {host: process(machines.on(host), "horaedb").pid for host in cluster.nodes}
    operator.done("repair")
    # Each data node may have tables open that HoraeMeta has forgotten, or lack tables that HoraeMeta lists.
    assert all(process(machines.on(host), "horaedb").pid != pid for host, pid in running.items())
    [after] = keys.below(numbers).values()
    assert after - before >= 1_000_000 and cluster.leader() != leader
    assert not any(machines.on(host).file("/var/lib/horaemeta/restored").exists for host in cluster.members)


def test_a_timer_saves_the_metadata_without_a_controller(operator: Operator, machines: Machines) -> None:
    """The timer starts the backup, and status.yml shows the age of the last snapshot."""
    schedule = {"horaemeta_snapshot_calendar": "daily", "horaemeta_snapshot_textfile_dir": "/srv"}
    meta2 = machines.on("meta2")

    def newest() -> str:
        return str(meta2.run("ls /var/backups/horaemeta | grep 'snapshot$' | tail -n 1").stdout.strip())

    # Like etcdutl, /bin/true prints a version but saves nothing. The second run must be refused too.
    for _run in range(2):
        operator.refused("schedule_backups", extra={**schedule, "horaemeta_etcdctl": "/bin/true"})
        assert meta2.run("systemctl is-enabled horaemeta-snapshot.timer").rc != 0
    before = newest()
    operator.done("schedule_backups", extra=schedule)
    assert newest() > before
    before = newest()
    assert operator.refused("schedule_backups", extra={"horaemeta_snapshot_calendar": "dayly"}).changed == 0
    assert "horaemeta-snapshot.service" in meta2.check_output("systemctl list-timers --no-pager")
    began = time.monotonic()
    meta2.check_output("systemctl start horaemeta-snapshot")
    saved_at = time.monotonic()
    assert newest() > before
    size = int(meta2.check_output("stat -c %s /var/backups/horaemeta/" + newest()))
    assert "\nhoraemeta_snapshot_size_bytes %d\n" % size in meta2.file("/srv/horaemeta_snapshot.prom").content_string
    assert operator.done("schedule_backups", extra=schedule).changed == 0
    assert operator.refused("schedule_backups", expect=("has horaemeta_snapshot_calendar=",)).changed == 0
    operator.done("schedule_backups", extra={"horaemeta_snapshot_calendar": ""})
    assert meta2.run("systemctl is-active horaemeta-snapshot.timer").rc != 0
    youngest = (time.monotonic() - saved_at) // 60
    age_match = re.search(r"last snapshot of the metadata: (\d+) min ago, on meta2", operator.done("status").output)
    assert age_match and youngest <= int(age_match[1]) <= (time.monotonic() - began) // 60
