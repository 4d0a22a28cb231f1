"""A backup every minute under the load of the pack `workload`. The tests run in the order of this file."""

import itertools
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timezone
from functools import partial

import pytest

from tests.support import backups
from tests.support.backups import CONSENT, FOLDER, carry, other_site, snapshots
from tests.support.cluster import SHARDS, pass_time
from tests.support.power import repeating
from tests.support.rows import CREATE
from tests.support.traffic import Reader, sql
from tests.support.workload import Bulk, Prometheus, record, write_lines

MINUTES = 15


@pytest.fixture(scope="module")
def bulk(site):
    site.variables["meta_proxy_check_writes"] = True
    site.done("site")
    Prometheus(site)
    bulk = Bulk(site)
    bulk.fill(8_000_000)
    site.variables |= backups.sftp_repository(site.machines) | {"horaedb_backup_minutes": 1}
    site.done("site")
    return bulk


def times_of(site):
    """Return the Unix times of each shard's backups."""
    entries = snapshots(site)
    return {shard: sorted(datetime.fromisoformat(entry["time"]).timestamp() for entry in entries if entry["hostname"] == "shard-%d" % shard) for shard in SHARDS}


def assert_restored(site, bulk, moments):
    """moments: shard -> the time of its backup."""
    tables = site.tables()
    assert not bulk.missing(site, {name: moment for shard, moment in moments.items() for name in tables[shard]})
    with ThreadPoolExecutor(3) as pool:
        assert all(pool.map(site.query, ["SELECT count(*) FROM `%s`" % name for shard in moments for name in tables[shard]]))
    assert sum(map(len, tables.values())) > 600


def test_clients_notice_no_backup(site, bulk):
    numbers, began, durations = itertools.count(), time.monotonic(), []

    def change_tables():
        number = next(numbers)
        site.query(CREATE % ("brief%d" % number))
        site.drop("brief%d" % max(0, number - 3))

    def probe(table):
        start = time.monotonic()
        site.send(write_lines, "%s,host=probe,region=eu value=1 %d" % (table, time.time() * 1000))
        durations.append(time.monotonic() - start)
        if durations[-1] > 0.5:
            print(time.strftime("%T"), table, durations[-1])

    reader = Reader({shard: partial(probe, next(name for name in names if name.startswith("bulk"))) for shard, names in site.tables().items()})
    with bulk:
        with reader, repeating(change_tables, 2):
            pass_time(60 * (MINUTES - 3), began)
        site.done("rebalance", extra={"horaedb_shard_moves": "%d:db2" % min(site.cluster.ready("db1"))})
        with reader:
            pass_time(60 * MINUTES, began)
    record("writes beside backups: number, failures, the longest", (len(durations), len(reader.failures()), [round(value, 2) for value in sorted(durations)[-5:]]))
    journals = [site.machines.on(host).check_output("journalctl --unit=horaedb-backup") for host in site.cluster.nodes]
    print(*journals, *reader.failures(), sep="\n")
    assert not any("Failed" in journal for journal in journals) and min(map(len, times_of(site).values())) >= MINUTES - 1
    assert not reader.failures() and max(durations) <= 0.5


@pytest.fixture(scope="module")
def drill(site, inventory, tmp_path_factory):
    """Hosts in another network with a copy of the repository."""
    with other_site(inventory, tmp_path_factory.mktemp("backup")) as drill:
        drill.times = times_of(site)
        carry(site.machines.container("client"), drill.machines.container("client"), FOLDER)
        drill.variables |= backups.sftp_repository(drill.machines)
        yield drill


@pytest.mark.usefixtures("bulk", "drill")
@pytest.mark.parametrize(("dead", "nodes"), [("db3", ("db1", "db2", "db4")), ("db2", ("db1", "db4"))])
def test_a_destroyed_node(site, dead, nodes):
    recent, shards, tables = Bulk(site, "before_" + dead, tables=16, size=500), site.cluster.ready(dead), site.tables()
    recent.fill(8000)
    with recent:
        pass_time(70)
    site.machines.kill_host(dead)
    died, moments = time.time(), {shard: times[-1] for shard, times in times_of(site).items() if shard in shards}
    site.use(*nodes)
    probes = {shard: partial(sql, site.cluster.sql("db1"), "SELECT * FROM `%s` LIMIT 0" % tables[shard][-1], 1) for shard in shards}
    with Reader(probes) as reader:
        run = site.done("recover", extra=CONSENT)
    outage, lost = max(reader.outages(shard)[0].seconds for shard in shards), died - min(moments.values())
    began = time.monotonic()
    for shard in shards:
        backups.restic(site, "restore latest --no-lock --host shard-%d --target /tmp/%s-%d" % (shard, dead, shard))
    plain = time.monotonic() - began
    record("%s on %s: seconds lost, until the tables answer, of restic, of the run" % (dead, nodes), list(map(round, (lost, outage, plain, run.seconds))))
    assert_restored(site, recent, moments)
    later = Bulk(site, "before_" + dead, tables=16, size=500)
    later.fill(16_000)
    site.kill_all()
    assert not later.missing() and site.done("site").changed == 0
    assert lost <= 90 and outage <= 60 + plain


def test_each_backup_is_restored_on_other_hosts(site, bulk, drill):
    for host in (*site.cluster.members, *site.cluster.nodes, "client"):
        site.machines.kill_host(host)
    listing = partial(drill.machines.on("client").check_output, "find %s -printf '%%p %%T@ '", FOLDER)
    before, pending, inputs = listing(), {(moment, shard) for shard, times in drill.times.items() for moment in times}, {}
    first = max(times[0] for times in drill.times.values())
    record("backups of shards", len(pending))
    while pending:
        limit = max(first, max(pending)[0])
        moments = {shard: max(moment for moment in times if moment <= limit) for shard, times in drill.times.items()}
        run = drill.done("recover", extra={"horaedb_recover_time": datetime.fromtimestamp(limit, timezone.utc).isoformat(), **inputs})
        record("seconds for all shards on other hosts", round(run.seconds))
        assert_restored(drill, bulk, moments)
        pending -= {(moment, shard) for shard, moment in moments.items()}
        inputs = {"horaedb_recover_shards": "all", **CONSENT}
    refusal = drill.refused("site", expect=("has the backups of another cluster",))
    assert listing() == before
    drill.done("site", extra={"horaedb_backup_take_repository": refusal.output.rpartition("horaedb_backup_take_repository=")[2][:12]})
    assert listing() != before
