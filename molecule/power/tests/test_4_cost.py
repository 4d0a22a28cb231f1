"""The cost of the data keeper at 1,000 tables and 100,000 files, with its checks for Prometheus."""

import itertools
import statistics
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support.cluster import pass_time, until
from tests.support.power import DATA_KEEPER
from tests.support.traffic import sql

TABLES, FILES_EACH, HOUR = 1000, 50, 3_600_000
PAIRS, SECONDS, BATCH = 24, 2, 200


@pytest.fixture(scope="module")
def node(single_host, tmp_path_factory):
    node = single_host("large")
    node.done("site", horaedb_monitoring_dir=str(tmp_path_factory.mktemp("prometheus")), horaedb_monitoring_node_exporter=False)
    # A flush writes one SST file and its metadata for each two hours, and a compaction doesn't merge them.
    values = ",".join("(%d,'row',1)" % (2 * HOUR * number) for number in range(1, FILES_EACH + 1))
    for number in range(TABLES):
        node.rows.create("t%d" % number)
        sql(node.rows.address, "INSERT INTO t%d(t,name,value) VALUES %s" % (number, values), 30)
        if number % 25 == 24:
            node.rows.flush()
    assert int(node.host.check_output("find /var/lib/horaedb/store/0 -type f -links 2 | wc -l")) >= 2 * TABLES * FILES_EACH
    return node


def start_keeper(node):
    node.host.check_output("systemctl restart " + DATA_KEEPER)
    until(lambda: node.host.run("grep '\"problem\": \"\"' /run/%s/report.json" % DATA_KEEPER).rc or None, 30)
    return node.host.check_output("systemctl show --value --property=MainPID " + DATA_KEEPER)


def test_processor_and_memory_when_idle(node):
    pid = start_keeper(node)

    def seconds():
        """Return the processor time of the keeper, and of its finished checks."""
        ticks = list(map(int, node.host.check_output("cat /proc/%s/stat" % pid).split()[13:17]))
        return sum(ticks[:2]) / 100, sum(ticks[2:]) / 100

    peak, began, before = 0, time.monotonic(), seconds()[0]
    while not seconds()[1]:
        assert time.monotonic() < began + 60, "no check has run"
        peak = max(peak, sum(map(int, node.host.check_output("ps -o rss= --pid %s --ppid %s" % (pid, pid)).split())))
    pass_time(40, began)
    # The checks are limited to 0.3 %.
    share = (seconds()[0] - before) / (time.monotonic() - began) + 0.003
    print("idle: %.1f %% of a core, at most %.0f MB; a check takes %.1f s" % (100 * share, peak * 1024 / 1e6, seconds()[1]))
    assert share <= 0.02 and peak * 1024 <= 60e6


@pytest.fixture(scope="module")
def writing(node):
    """Return pairs of rates, and the disk's bytes for a row. The keeper is frozen and thawed in turns, because the speed of the machine drifts."""
    batches, opener = itertools.count(), urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def write(deadline):
        rows = 0
        while time.monotonic() < deadline:
            number = next(batches)
            lines = "\n".join("t%d,name=n%d value=1 %d" % (number % TABLES, row, number) for row in range(BATCH))
            opener.open("http://%s/influxdb/v1/write?precision=ms" % node.rows.address, lines.encode(), 30).close()
            rows += BATCH
        return rows

    def rate(signal):
        node.host.check_output("systemctl kill --signal=%s %s" % (signal, DATA_KEEPER))
        began = time.monotonic()
        with ThreadPoolExecutor() as pool:
            return sum(pool.map(write, [began + SECONDS] * 4)) / (time.monotonic() - began)

    before = node.disk.written_bytes()
    pairs = [{signal: rate(signal) for signal in (("CONT", "STOP") if number % 2 == 0 else ("STOP", "CONT"))} for number in range(PAIRS)]
    return pairs, (node.disk.written_bytes() - before) / (next(batches) * BATCH)


def test_a_sync_writes_little_more_than_the_new_rows(writing):
    _pairs, size = writing
    print("%.0f bytes reach the disk for each row" % size)
    assert size <= 300


def test_write_throughput(writing):
    pairs, _size = writing
    ratio = statistics.median(pair["CONT"] / pair["STOP"] for pair in pairs)
    print("%.0f rows a second without the keeper, %.1f %% fewer with it" % (statistics.median(pair["STOP"] for pair in pairs), 100 - 100 * ratio))
    assert ratio >= 0.95


def test_a_large_node_recovers(node):
    node.disk.cut()
    node.remount()
    began = time.monotonic()
    node.start()
    print("the recovery took %.1f s" % (time.monotonic() - began))
    until(node.cluster.problem, 300)
    assert len(sql(node.rows.address, "SELECT t FROM t999 WHERE name = 'row'", 30)["rows"]) == FILES_EACH
    assert "unprotected" not in node.done("status").output
