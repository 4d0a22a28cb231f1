"""The damage to a cluster of release 0.6.0, which has no data keeper, and its upgrade. The tests build on each other."""

import pytest

from lab import releases
from tests.support import playbook
from tests.support.cluster import pass_time, until
from tests.support.disks import DELETE
from tests.support.power import CREATE, repeating
from tests.support.traffic import sql

SETTINGS = {"horaedb_settings": {"analytic": {"compaction": {"schedule_interval": "1s"}}}}


@pytest.fixture(scope="module")
def node(single_host, tmp_path_factory):
    node, folder = single_host("former"), tmp_path_factory.mktemp("release") / "code"
    releases.extract("0.6.0", folder)
    run = playbook.run("site.yml", node.site.inventory(SETTINGS, groups=node.groups), cwd=folder, environment={"ANSIBLE_CONFIG": str(folder / "ansible.cfg")})
    assert run.rc == 0, run.output
    node.rows.create(*("t%d" % number for number in range(8)))
    return node


def cut_in_a_compaction(node):
    def flush():
        node.rows.write()
        node.rows.flush()

    flush()
    node.disk.sync()
    with repeating(flush, 0.2):
        cut = node.disk.cut_at("store/0/*", DELETE, r"\.sst")
    node.boot()
    return cut


def test_a_new_segment_prevents_the_start(node):
    node.disk.sync()
    node.rows.write()
    node.disk.cut()
    node.remount()
    node.start()
    until(lambda: node.host.run("grep -q InvalidHeader /var/log/horaedb/horaedb.log").rc or None, 20)
    node.host.check_output("grep -L HoraeDBWAL /var/lib/horaedb/wal/*/seg_0 | xargs rm")
    node.wait_until_ready()
    node.rows.take_lost()


def test_acknowledged_rows_are_lost(node):
    node.disk.sync()
    node.rows.write(3)
    pass_time(1)
    node.disk.cut()
    node.boot()
    assert node.rows.take_lost()


def test_a_new_table_blocks_its_shard(node):
    node.disk.sync()
    sql(node.rows.address, CREATE % "blocking")
    pass_time(1)
    node.disk.cut()
    node.remount()
    node.start()
    assert node.lacks_a_table()
    assert "blocking" in node.done("repair", **SETTINGS).output


def test_rows_from_after_the_boot_are_lost(node):
    node.disk.sync()
    node.rows.write(3)
    node.rows.flush()
    node.host.check_output("sync /var/lib/horaedb/manifest/*/seg_*")  # as HoraeDB does at every tenth change
    node.disk.cut()
    node.boot()
    node.rows.take_lost()
    node.rows.write()
    node.restart()
    assert node.rows.take_lost()


def test_a_compaction_destroys_tables(node):
    # HoraeDB's own sync saves one compaction in ten.
    assert any(cut_in_a_compaction(node) and node.rows.unreadable() for _ in range(4))
    damaged = sorted(node.rows.unreadable())
    assert "NOT HEALTHY" in node.refused("status", "PROBLEM", *damaged, "docs/power.md").output


def test_site_names_the_damage_and_protects_the_node(node):
    damaged = node.rows.unreadable()
    node.refused("site", "queries of these tables fail", *damaged)
    # The manual's way to save the rows needs the compaction's result.
    assert all(list(folder.glob("*.sst")) for folder in node.disk.path.glob("store/0/*"))
    for table in damaged:
        sql(node.rows.address, "DROP TABLE " + table)
        del node.rows.tables[table]
    node.done("site")
    assert "unprotected" not in node.done("status").output
    node.rows.create("u1", "u2")
    node.rows.take_lost()
    node.rows.assert_kept(cut_in_a_compaction(node))
    until(lambda: node.host.run("find /var/lib/horaedb/*/.kept -type f -links 1 ! -name 'current*' ! -name '*.excerpt'").stdout or None, 20)
