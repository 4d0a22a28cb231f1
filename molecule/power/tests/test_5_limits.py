"""The shortening of the logs is interrupted, and a data node runs out of memory, disk and storage."""

import contextlib
import itertools

import pytest

from tests.support.cluster import until
from tests.support.disks import WITH_JOURNAL, WITHOUT_JOURNAL
from tests.support.power import DATA_KEEPER
from tests.support.traffic import Refused, get, post, sql
from tests.support.workload import Bulk

# Runs the data keeper's recovery, and kills it after a number of changes to a folder.
DYING = """
import os, runpy, sys
steps = [int(sys.argv[1])]
def dying(function):
    def call(*arguments, **options):
        function(*arguments, **options)
        steps[0] -= 1
        if not steps[0]:
            os._exit(9)
    return call
os.link, os.replace, os.unlink = map(dying, (os.link, os.replace, os.unlink))
sys.argv[1:] = "recover", "--wal-dir=/var/lib/horaedb", "--store-dir=/var/lib/horaedb"
runpy.run_path("/opt/horaedb-data-keeper/current/data_keeper.pyz")
"""


@pytest.fixture(scope="module")
def node(single_host):
    node = single_host("limits")
    node.done("site")
    node.rows.create("t")
    return node


class Once:
    """Sends the requests of a bulk writer without repeating them."""

    def __init__(self, node):
        self._address = node.rows.address

    def repeat(self, request, *arguments):
        return request(self._address, *arguments)

    def query(self, statement):
        return sql(self._address, statement, 60).get("rows")


@pytest.mark.parametrize("flag", [None, WITH_JOURNAL, WITHOUT_JOURNAL])
def test_a_kill_or_a_cut_at_each_step_of_the_shortening(node, flag):
    for step in itertools.count(1):
        for _ in range(6):
            node.rows.write(2)
            node.rows.flush()
        node.rows.write(step % 2)
        node.host.check_output("systemctl kill --signal=KILL horaedb && systemctl stop horaedb")
        code = node.host.run("cd / && runuser -u horaedb -- python3 -c %s %s", DYING, str(step)).rc
        assert code in (0, 9)
        if flag:
            node.disk.cut(flag)
            node.remount()
        node.start()
        node.wait_until_ready()
        assert node.rows.take_lost() == []
        if not code:
            break
    print("%d steps" % step)
    assert step > 10
    until(lambda: node.host.check_output("find /var/lib/horaedb -name '*.original'") or None, 10)


def test_a_slow_replay_is_interrupted_and_then_awaited(node):
    bulk = Bulk(Once(node), "slow", tables=8)
    node.host.check_output("systemctl stop " + DATA_KEEPER)
    bulk.fill(2_000_000)
    node.host.check_output("systemctl restart horaedb")

    def problem():
        with contextlib.suppress(Refused):
            if any(shard["status"] == "Opening" for shard in get("http://%s/debug/shards" % node.rows.address)):
                return None
        return "no shard is opening"

    until(problem, 30, 0.05)
    node.rows.flush()
    node.host.check_output("sh /opt/horaedb-data-keeper/current/hooks.sh after-flush && systemctl stop horaedb")
    node.host.check_output("systemctl set-property --runtime horaedb CPUQuota=15%")
    run = node.done("site", extra={"operation_timeout": 15})
    node.host.check_output("systemctl set-property --runtime horaedb CPUQuota=")
    assert run.seconds > 30 and not bulk.missing()


def test_a_full_disk_is_named_and_costs_no_row(node):
    bulk = Bulk(Once(node), "full", tables=1)
    bulk.fill(5000)
    node.host.run("fallocate -l 8G /var/lib/horaedb/filler")
    with pytest.raises(Refused):
        bulk.fill(500_000)
    assert "died of SIGBUS" in node.operator.run("status", groups=node.groups).output
    node.host.check_output("rm /var/lib/horaedb/filler")
    node.wait_until_ready()
    assert not bulk.missing() and node.rows.take_lost() == []


def test_a_kill_for_memory_is_named_and_more_memory_ends_it(node):
    bulk = Bulk(Once(node), "large", tables=16)
    node.done("site", horaedb_service_options={"MemoryMax": "200M"}, horaedb_settings={"analytic": {"db_write_buffer_size": 0}})
    assert "out of memory" not in node.done("status").output
    node.host.check_output("systemctl stop " + DATA_KEEPER)
    with pytest.raises(Refused):
        bulk.fill(8_000_000)
    assert "out of memory" in node.operator.run("status", groups=node.groups).output
    node.host.check_output("cat /run/horaedb-*.prom | grep -x %s", 'horaedb_crash_timestamp_seconds{cause="out-of-memory"} [0-9]*')
    node.done("site", horaedb_service_options={"MemoryMax": "1G"}, horaedb_settings={}, horaedb_wal_limit_mib=4)
    assert not bulk.missing()


def test_a_table_accepts_writes_after_a_failure_of_its_storage(node):
    node.done("site", horaedb_wal_limit_mib=4)
    bulk = Bulk(Once(node), "failing", tables=1)
    bulk.fill(5000)
    sql(node.rows.address, "ALTER TABLE failing0 MODIFY SETTING write_buffer_size='32MB'", 30)
    node.rows.flush()
    node.host.check_output("chmod a-w /var/lib/horaedb/store/0/*")
    bulk.fill(150_000)
    until(lambda: None if node.operator.run("status", groups=node.groups).rc else "the keeper hasn't tried to flush", 30)
    node.refused("status", "can't flush 1 tables, such as failing0")
    node.refused("site", "couldn't flush", "failing0")
    node.host.check_output("chmod u+w /var/lib/horaedb/store/0/*")
    bulk.fill(1_000_000)
    assert post("http://%s/debug/flush_memtable" % node.rows.address, {}, 60)["failed"] == ["horaedb_cluster_smoke"]
    node.done("restart")  # a small table never fills its buffer, so HoraeDB doesn't try again
    until(lambda: node.operator.run("status", groups=node.groups).rc or None, 70)
    assert not bulk.missing()
