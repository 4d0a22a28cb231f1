"""The outage of a move doesn't depend on the shard's size. Each test prints its figures for docs/measurements.md."""

import base64
import contextlib
import random
import time

import pytest

from tests.support import rows
from tests.support.resizing import DATA, LONGEST_OUTAGE
from tests.support.traffic import Background, Refused, post, sql

HOUR = 3600000
ROWS_EACH = 500
# The buffer never fills, because HoraeDB 2.1.0 can lose rows in an automatic flush (docs/measurements.md). Requested flushes cause the compactions.
CREATE = rows.CREATE.replace("value double", "payload string, value double").replace("with (", "with (segment_duration='1h', write_buffer_size='512M', ")


class Bulk(Background):
    """A table with rows that can't be compressed. Inside a `with` block it gets 1 MB a second."""

    def __init__(self, site, name):
        super().__init__(self._loop)
        self._site, self._name, self._random, self._batches, self.acknowledged = site, name, random.Random(1), 0, 0
        sql(site.cluster.sql("db1"), CREATE % name)
        [(self.shard, number)] = [(shard, table["ID"]) for shard in range(8) for table in site.tables(shard) if table["Name"] == name]
        self.source, self.folder = site.cluster.view()[self.shard], "%s/store/0/%d" % (DATA, number)

    def write(self):
        """Write 1 MB. The simulators keep all rows in memory, so they get short ones."""
        self._batches += 1
        first = self._batches // 128 * HOUR + self._batches % 128 * ROWS_EACH
        payloads = (base64.b64encode(self._random.randbytes(2000 if self._site.is_real else 3)).decode() for _row in range(ROWS_EACH))
        values = ",".join("(%d,'row','%s',1)" % row for row in enumerate(payloads, first))
        sql(self._site.cluster.sql(self.source), "INSERT INTO %s(t,name,payload,value) VALUES %s" % (self._name, values), 60)
        self.acknowledged += ROWS_EACH
        if self._batches % 4 == 0:
            post("http://%s/debug/flush_memtable" % self._site.cluster.sql(self.source), {}, 60)

    def _loop(self):
        for _ in self._every(1):
            with contextlib.suppress(Refused):
                self.write()

    def count(self):
        return next(iter(sql(self._site.cluster.sql("db1"), "SELECT count(value) FROM " + self._name, 120)["rows"][0].values()))


@pytest.mark.parametrize("megabytes", [50, 2000])
def test_the_outage_is_short(site, megabytes, capsys):
    bulk = Bulk(site, "bulk%d" % megabytes)
    source, target, moments = site.machines.on(bulk.source), "db2" if bulk.source == "db3" else "db3", []
    for _batch in range(megabytes if site.is_real else 0):
        bulk.write()
    if not site.is_real:
        source.check_output(f"runuser -u horaedb -- mkdir -p {bulk.folder} && head -c {megabytes}MB /dev/urandom >{bulk.folder}/999999.sst")

    def watch(line):
        for task, host in (("Prepare the target", bulk.source), ("Name the next step", target)):
            if task in line:
                moments.append((time.monotonic(), set(site.machines.on(host).run("cd %s && ls *.sst", bulk.folder).stdout.split())))

    with site.under_load([bulk.shard]) as outages, bulk:
        site.done("rebalance", extra={"horaedb_shard_moves": "%d:%s" % (bulk.shard, target), "horaedb_transfer_limit": 10000}, watch=watch)
    with site.machines.stopped("horaedb", target):
        began = time.monotonic()
        size = site.machines.on(target).check_output("cp -r %s /srv/copy && sync -f /srv/copy && du -sB MB /srv/copy", bulk.folder).split()[0]
        plain_copy = time.monotonic() - began
    site.machines.on(target).check_output("rm -r /srv/copy")
    (start, files_before), (end, files_after) = moments
    with capsys.disabled():
        print("%s: move %.1f s, cp %.1f s, outages %s, %d files compacted" % (size, end - start, plain_copy, outages, len(files_before - files_after)))
    assert site.cluster.assert_whole(60)[bulk.shard] == target
    site.assert_durable()
    assert bulk.count() >= bulk.acknowledged
    assert outages[site.clients.tables[bulk.shard]] <= LONGEST_OUTAGE
