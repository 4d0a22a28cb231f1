"""Cuts of protected data nodes under load. Each test cuts ext4 and XFS at once."""

import contextlib
import random
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support.cluster import pass_time, until
from tests.support.disks import CREATE, DELETE, MODIFY, WITH_JOURNAL, WITHOUT_JOURNAL
from tests.support.power import BUSY_ENGINE, WINDOW, repeating
from tests.support.power import CREATE as CREATE_TABLE
from tests.support.traffic import sql

INSTANTS = {
    "compaction": ("store/0/*", DELETE, r"\.sst"),
    "flush": ("store/0/*", CREATE, r"\.sst\.metadata"),
    "snapshot": ("store/manifest/snapshot/0/*", MODIFY, "current"),
    "new WAL segment": ("wal/[0-9]", CREATE, r"seg_\d+"),
    "deleted WAL segment": ("wal/[0-9]", DELETE, r"seg_\d+"),
    "new manifest segment": ("manifest/[0-9]", CREATE, r"seg_\d+"),
    "deleted manifest segment": ("manifest/[0-9]", DELETE, r"seg_\d+"),
}


def on_both(function, nodes):
    with ThreadPoolExecutor() as pool:
        return list(pool.map(function, nodes))


@pytest.fixture(scope="module")
def nodes(single_host):
    def deploy(node):
        node.done("site", **BUSY_ENGINE)
        node.rows.create(*("t%d" % number for number in range(8)))
        for _ in range(12):
            node.rows.write(5)
            node.rows.flush()
        return node

    return on_both(deploy, [single_host(name, name) for name in ("ext4", "xfs")])


@contextlib.contextmanager
def load(node, flush_interval=0.4):
    with repeating(node.rows.write_one, 0.02), repeating(node.rows.flush, flush_interval):
        pass_time(1)
        yield


def assert_recovered(node, cut):
    print("%s: the oldest lost row was %.3f s old" % (node.name, node.rows.assert_kept(cut)))
    for signal in ("TERM", "KILL"):
        node.rows.write()
        node.restart(signal)
    assert node.rows.take_lost() == []


@pytest.mark.parametrize("flag", [WITH_JOURNAL, WITHOUT_JOURNAL])
@pytest.mark.parametrize("instant", INSTANTS)
def test_a_cut_at_the_worst_instant(nodes, instant, flag):
    def check(node):
        with load(node):
            cut = node.disk.cut_at(*INSTANTS[instant], flag)
        node.boot()
        assert_recovered(node, cut)

    on_both(check, nodes)


@pytest.mark.parametrize("seed", range(4))
def test_a_cut_at_a_random_moment(nodes, seed):
    def check(node):
        with load(node, flush_interval=2 + seed):
            pass_time(random.Random("%s %d" % (node.name, seed)).uniform(0, 4))
            cut = node.disk.cut(WITHOUT_JOURNAL)
        node.boot()
        assert_recovered(node, cut)

    on_both(check, nodes)


@pytest.mark.parametrize("delay", [0, WINDOW])
@pytest.mark.parametrize("verb", ["CREATE", "ALTER", "DROP"])
def test_a_cut_after_a_change_of_a_table(nodes, verb, delay):
    name = "%s_%d" % (verb.lower(), bool(delay))
    statement = {"CREATE": CREATE_TABLE, "ALTER": "ALTER TABLE t0 ADD COLUMN (%s double)", "DROP": "DROP TABLE %s"}[verb] % name

    def check(node):
        if verb == "DROP":
            sql(node.rows.address, CREATE_TABLE % name, 30)
        with load(node):
            sql(node.rows.address, statement, 30)
            pass_time(delay)
            cut = node.disk.cut()
        node.remount()
        node.start()
        if verb == "CREATE" and not delay and node.lacks_a_table():
            node.refused("status", "horaedb.cluster.repair")
            assert name in node.done("repair").output
        node.wait_until_ready()
        if delay and verb != "DROP":
            assert "rows" in sql(node.rows.address, ("SELECT * FROM %s" if verb == "CREATE" else "SELECT %s FROM t0") % name)
        assert_recovered(node, cut)

    on_both(check, nodes)


def test_a_second_cut_during_the_recovery(nodes):
    """The first cut also tears a snapshot and a new segment, which otherwise needs a window of microseconds."""

    def check(node):
        with load(node):
            cut = node.disk.cut_at(*INSTANTS["compaction"])
        node.remount()
        for snapshot in node.disk.path.glob("store/manifest/snapshot/0/*/current"):
            snapshot.write_bytes(b"")
        node.host.check_output("install -o horaedb -g horaedb -m 640 /dev/null /var/lib/horaedb/wal/0/seg_9000")
        node.disk.sync()
        node.disk.cut_at("store/manifest/snapshot/0/*", CREATE, "current", trigger=lambda: node.host.check_output("systemctl start --no-block horaedb"))
        node.boot()
        assert_recovered(node, cut)

    on_both(check, nodes)


def test_nothing_accumulates(nodes):
    def check(node):
        print(node.host.check_output("grep -ao '^data keeper: [a-z ]*/var/lib/horaedb/[a-z]*' /var/log/horaedb/horaedb.log | sort | uniq -c"))
        until(lambda: node.host.check_output("find /var/lib/horaedb/*/.kept -type f -links 1 ! -name 'current*' ! -name '*.excerpt'") or None, 20)
        assert node.done("site").changed == 0

    on_both(check, nodes)
