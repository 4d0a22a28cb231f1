"""A data node has lost its disk. Its backup restores every row; without a backup only its own tables are lost."""

from __future__ import annotations

import json
import re
from typing import Any

from testinfra.host import Host

from tests.support import playbook
from tests.support.cluster import Cluster
from tests.support.load import Load
from tests.support.machines import Machines
from tests.support.operator import Operator
from tests.support.rows import Rows, make, spread

BACKUP_KILL_POINTS = {"while the archive is written": ["Write and verify the archive]"]}


def lose_disk(node: Host) -> None:
    node.check_output("systemctl stop horaedb && rm -rf /var/lib/horaedb/*")


def test_a_data_node_with_a_lost_disk_is_restored_from_its_backup(operator: Operator, cluster: Cluster, load: Load, machines: Machines) -> None:
    """A damaged backup is refused, and a good one restores its rows."""
    view, rows, db1 = cluster.assert_whole(), Rows(cluster, "copied"), machines.on("db1")
    rows.write()
    db1.check_output("rm -rf /srv/copies && mkdir /srv/copies && mount -t tmpfs copies /srv/copies")
    process = db1.check_output("systemctl show -p MainPID horaedb")
    with load.phase("`backup_data.yml`, the backup directory isn't mounted on the second data node"):
        failed = operator.run("backup_data", extra={"horaedb_data_backup_dir": "/srv/copies"})
    assert failed.rc != 0 and "/srv/copies is on the system disk" in " ".join(failed.output.split())
    assert db1.check_output("rm /srv/copies/* && systemctl show -p MainPID horaedb") == process
    assert not db1.file("/var/lib/horaedb/.held-data").exists, "the held data still uses disk space"
    with load.phase("`backup_data.yml`, one data node, killed once"):
        operator.killed("backup_data", "--limit", "db1", extra={"horaedb_data_backup_dir": "/srv/copies"}, at=BACKUP_KILL_POINTS)
        operator.done("backup_data", "--limit", "db1", extra={"horaedb_data_backup_dir": "/srv/copies"})
    load.assert_kept()
    # A table that HoraeMeta lists but the backup lacks, in a shard with other tables.
    new_table = spread(cluster, "since")["db1"][0]
    assert not db1.file("/var/lib/horaedb/.held-data").exists
    archive = db1.check_output("ls /srv/copies/*.sha256").split()[-1]
    archive = archive[: -len(".sha256")]
    restore: dict[str, Any] = {"extra": {"horaedb_data_restore_from": archive}}
    operator.refused("restore_data", "--limit", "db1", expect=("db1 serves its shards", "nothing to restore"), **restore)
    lose_disk(db1)
    db1.check_output("cp %s /srv/whole && truncate -s -1 %s" % (archive, archive))
    operator.refused("restore_data", "--limit", "db1", expect=(archive, "is damaged"), **restore)
    db1.check_output("mv /srv/whole %s" % archive)
    wrong_backup = {"horaedb_data_restore_from": archive.replace("-db1-", "-db2-")}
    operator.refused("restore_data", "--limit", "db1", expect=("is a copy of db2",), extra=wrong_backup)
    operator.killed("restore_data", "--limit", "db1", at={"while restoring": ["Write the tables and open the shards]"]}, **restore)
    restored = operator.done("restore_data", "--limit", "db1", **restore)
    assert re.search(r"Removed from HoraeMeta, [^:]*: [\w, ]*\b%s\b" % new_table, " ".join(restored.output.split()))
    assert cluster.assert_whole() == view
    rows.assert_kept()
    make(cluster, new_table)
    # Rows written after the backup were only on the lost disk.
    load.start_again()
    assert operator.done("site").changed == 0


def test_a_lost_disk_without_a_backup_affects_only_its_own_tables(operator: Operator, cluster: Cluster, load: Load, machines: Machines) -> None:
    """Tables are deleted only with consent, and the node accepts new tables afterwards."""
    view, rows, db2 = cluster.assert_whole(), Rows(cluster, "lost"), machines.on("db2")
    rows.write()
    table = rows.owners["db2"]
    consent: dict[str, Any] = {"extra": {"horaedb_lost_disk": "db2"}}
    db2.check_output("systemctl stop horaedb")
    operator.refused("replace_disk", "--limit", "db2", expect=("db2", "has data"), **consent)
    lose_disk(db2)
    db2.check_output("ln -s wal /var/lib/horaedb/wal")
    operator.refused("replace_disk", "--limit", "db2", expect=("the data directory can't be read", "/var/lib/horaedb/wal"), **consent)
    db2.check_output("rm -r /var/lib/horaedb")  # as with a new disk that is mounted on a parent directory
    operator.refused("replace_disk", "--limit", "db2", expect=(table, "-e horaedb_lost_disk=db2"))
    delete_task = "Write the tables and open the shards"
    operator.killed("replace_disk", "--limit", "db2", at={"after the lost tables were deleted": [delete_task, "changed: [db2]"]}, **consent)
    operator.done("replace_disk", "--limit", "db2", **consent)
    assert cluster.assert_whole() == view
    rows.lost("db2")
    rows.assert_kept()
    load.start_again()
    new_rows = Rows(cluster, "rewritten")
    new_rows.write()
    new_rows.assert_kept()
    assert operator.done("site").changed == 0


def test_the_role_maintenance_saves_and_restores_a_whole_disk(cluster, load, machines, inventory, tmp_path):
    rows, db3 = Rows(cluster, "whole"), machines.on("db3")
    rows.write()

    def run(work, **inputs):
        plays = [
            {"import_playbook": "horaedb.cluster.steps.preflight_and_lock", "vars": {"preflight_downtimes": ["db3"]}},
            {"hosts": "db3", "gather_facts": False, "roles": [{"role": "horaedb.cluster.maintenance", "vars": {"maintenance_data": work}}]},
            {"import_playbook": "horaedb.cluster.steps.verify"},
        ]
        (tmp_path / "own.yml").write_text(json.dumps(plays))
        result = playbook.run(str(tmp_path / "own.yml"), inventory, variables=inputs)
        assert result.rc == 0, result.output

    run("save", horaedb_data_backup_dir="/srv/whole", horaedb_data_backup_same_disk=True)
    lose_disk(db3)
    run("restore", horaedb_data_restore_from=db3.check_output("ls /srv/whole/*.sha256").removesuffix(".sha256"))
    rows.assert_kept()
    load.start_again()
