"""The cost of the playbooks and the keepers at three sizes. Each size builds on the one before."""

import re
import resource
import time

import pytest

from tests.support import backups
from tests.support.workload import Bulk, record

KEEPERS = (("db1", "horaedb-data-keeper"), ("meta1", "horaedb-shard-keeper"))


@pytest.fixture(scope="module")
def bulk(site):
    site.done("site", **backups.sftp_repository(site.machines), horaedb_backup_minutes=600)
    return Bulk(site)


def ticks(site):
    """Return the hundredths of a second that each keeper has computed."""
    command = "cut -d ' ' -f 14-17 /proc/$(systemctl show -p MainPID --value %s)/stat"
    return [sum(map(int, site.machines.on(host).check_output(command, unit).split())) for host, unit in KEEPERS]


def measure(site, size):
    record(size + ", MiB of HoraeDB, its store and the keepers", [site.memory("db1"), site.mib("db1", "store"), *(site.memory(*keeper) for keeper in KEEPERS)])
    with site.outages(size + ", restart.yml") as outages:
        site.done("restart", "--limit", "horaedb")
    before, began = ticks(site), time.monotonic()
    record(size + ", seconds of site.yml and status.yml", [round(site.done(name).seconds, 1) for name in ("site", "status")])
    record(size + ", percent of a core for the keepers", [round((new - old) / (time.monotonic() - began), 1) for old, new in zip(before, ticks(site))])
    record(size + ", MiB of the controller's largest process so far", resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss >> 10)
    record(size + ", MiB of HoraeDB after its start", site.memory("db1"))
    return max(outages)


SENT = []


def measure_backups(site, bulk):
    """Save three times after 500,000 new rows."""

    def save():
        lines = [site.machines.on(host).check_output("python3 /opt/horaedb-backup/backup.pyz save") for host in site.cluster.nodes]
        return [sum(map(int, numbers)) for numbers in zip(*re.findall(r"(\d+) KiB, of which (\d+)", " ".join(lines)))]

    save()
    sizes = []
    for _ in range(3):
        bulk.fill(500_000)
        sizes.append(save())
    record("KiB in each backup, and the new ones", sizes)
    SENT.append(sorted(new for _total, new in sizes)[1])


def test_the_usual_size(site, bulk):
    Bulk(site, "small", tables=600, size=100).fill(60_000)
    bulk.fill(8_000_000)
    assert measure(site, "700 tables, 8 million rows") < 4
    measure_backups(site, bulk)


def test_ten_times_the_rows(site, bulk):
    bulk.fill(72_000_000)
    assert measure(site, "700 tables, 80 million rows") < 4
    assert not bulk.missing()
    measure_backups(site, bulk)
    assert SENT[1] < 1.5 * SENT[0]


def test_ten_times_the_tables(site):
    many = Bulk(site, "many", tables=6300, size=100)
    many.fill(630_000)
    assert measure(site, "7,000 tables") < 20
    with site.outages("7,000 tables, rebalance.yml") as outages:
        site.done("rebalance", extra={"horaedb_shard_moves": "%d:db2" % min(site.cluster.ready("db1"))})
    assert max(outages) < 30 and not many.missing()
