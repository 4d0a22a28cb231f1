"""Memory and WAL level off on data nodes with 1 GiB, also with idle and dropped tables."""

import time
from statistics import median

from tests.support.cluster import pass_time
from tests.support.workload import Bulk, Prometheus, record

MINUTES = 30
# MiB: the limit, and for each of three shards the current segment and the one before it.
LONGEST_WAL = 32 + 3 * 2 * 64


def test_half_an_hour_of_writes(site):
    site.done("site", horaedb_service_options={"MemoryMax": "1G"})
    prometheus, bulk, idle = Prometheus(site), Bulk(site, rate=20_000), Bulk(site, "idle", tables=16)
    idle.fill(80_000)
    for table in list(idle.batches)[:8]:
        site.drop(table)
        del idle.batches[table]
    site.kill_all()

    def processes():
        return [site.machines.on(host).check_output("pidof horaedb-server") for host in site.cluster.nodes]

    before, memory, wal, began = processes(), [], [], time.monotonic()
    with bulk:
        for minute in range(1, MINUTES + 1):
            pass_time(60 * minute, began)
            memory.append(max(map(site.memory, site.cluster.nodes)))
            wal.append(max(site.mib(host, "wal") for host in site.cluster.nodes))
    record("rows, and MiB of memory and of WAL in each minute", (bulk.size * sum(map(len, bulk.batches.values())), memory, wal))
    assert processes() == before
    assert max(wal) <= LONGEST_WAL and median(memory[20:]) <= 1.15 * median(memory[10:20])
    assert not bulk.missing() and not idle.missing()
    prometheus.assert_stored()
