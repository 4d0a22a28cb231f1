"""About 700 tables and 8 million rows. Both writers continue during each operation."""

import contextlib
import json
import os
import shutil
import time

import pytest
import tomllib
import yaml

from tests.support.cluster import until
from tests.support.traffic import Refused
from tests.support.workload import HTTP, SERVERS, Bulk, Prometheus, example, record, write_lines

# Seconds. docs/measurements.md has the usual values; these leave room for a busy machine.
RESTART, CRASH, MOVE = 4, 12, 5


@pytest.fixture(scope="module")
def prometheus(site):
    assert "unprotected" not in site.done("site").output
    return Prometheus(site)


@pytest.fixture(scope="module")
def bulk(site, prometheus):  # noqa: ARG001 (Prometheus writes too)
    bulk = Bulk(site)
    bulk.fill(8_000_000)
    record("tables", sum(map(len, site.tables().values())))
    return bulk


def test_a_forwarded_write_only_fails_with_the_check(site):
    """This turns the check on for the other tests."""
    site.done("site")
    line = "typed value=%%s %d" % (time.time() * 1000)
    site.repeat(write_lines, line % 1)

    def acknowledgements(value):
        count = 0
        for address in map(site.cluster.sql, site.cluster.nodes):
            with contextlib.suppress(Refused):
                write_lines(address, line % value)
                count += 1
        return count

    unchecked = acknowledgements('"no number"')
    site.variables |= yaml.safe_load(example("meta_proxy_check_writes"))
    site.done("site")
    assert (unchecked, acknowledgements('"no number"'), acknowledgements(1)) == (2, 0, 3)
    for host in site.cluster.nodes:
        site.machines.on(host).check_output("systemctl start nftables && systemctl reload nftables && systemctl stop nftables")
    until(lambda: None if acknowledgements(1) == 3 else "a write fails", 30)
    assert acknowledgements('"no number"') == 0


def test_a_restart(site, bulk):
    with bulk, site.outages("restart.yml") as outages:
        site.done("restart", "--limit", "horaedb")
    assert max(outages) <= RESTART


def test_a_run_without_changes_flushes_nothing(site, bulk):  # noqa: ARG001 (the load)
    def flushes():
        return [line for host in site.cluster.nodes for line in HTTP.open("http://%s/metrics" % site.cluster.sql(host)) if b"table_flush_sst_num_count" in line]

    before, run = flushes(), site.done("site")
    record("seconds of site.yml without changes, and of status.yml", (round(run.seconds), round(site.done("status").seconds)))
    assert run.changed == 0 and before and flushes() == before


def test_a_crash_with_a_nearly_full_wal(site, bulk):
    while max(site.mib(host, "wal") for host in site.cluster.nodes) < 55:
        bulk.fill(500_000)
    record("MiB of WAL before SIGKILL", [site.mib(host, "wal") for host in site.cluster.nodes])
    with bulk, site.outages("SIGKILL of all data nodes") as outages:
        site.kill_all()
    assert max(outages) <= CRASH


def test_an_upgrade(site, bulk, tmp_path):
    bulk.fill(2_000_000)
    with open(shutil.copy(os.environ["HORAE_DB_BIN"], tmp_path), "ab") as program:
        program.write(b"another build")
    with bulk, site.outages("upgrade.yml") as outages:
        site.done("upgrade", horaedb_binary=program.name)
    assert 0 < min(outages) <= max(outages) <= RESTART


def test_growth_and_rebalance(site, bulk):
    site.use("db1", "db2", "db3", "db4")
    site.done("site")
    bulk.fill(6_000_000)  # nearly a whole segment for each shard
    with bulk, site.outages("rebalance.yml") as outages:
        site.done("rebalance")
    assert site.cluster.ready("db4") and max(outages) <= MOVE


def test_every_row_is_there_after_another_crash(site, bulk, prometheus):
    with bulk:
        site.kill_all()
    assert not bulk.missing()
    prometheus.assert_stored()


def test_the_examples_for_sql_and_retention(site, prometheus):
    assert len(json.loads(prometheus.host.check_output(example("curl")))["rows"]) > SERVERS
    assert "ttl='90d'" in site.query("SHOW CREATE TABLE up")[0]["Create Table"]
    site.query("ALTER TABLE `up` MODIFY SETTING ttl='400d'")
    assert "ttl='400d'" in site.query("SHOW CREATE TABLE up")[0]["Create Table"]


def test_an_empty_prometheus_reads_from_horaedb(prometheus):
    prometheus.host.check_output("systemd-run prometheus --config.file=/etc/prometheus/reader.yml --storage.tsdb.path=/tmp/reader --web.listen-address=:9091")
    until(lambda: "it starts" if prometheus.host.run("curl -f http://127.0.0.1:9091/-/ready").rc else None, 30)
    arguments = "sum(node_memory_MemFree_bytes)", int(time.time()) - 60
    assert prometheus.query(*arguments, port=9091) == prometheus.query(*arguments) != []


def test_the_request_of_telegraf(site, prometheus):
    output, now = tomllib.loads(example("outputs.http"))["outputs"]["http"][0], time.time_ns()
    line = 'system,host=web1 load1=0.5,n_cpus=2i,uptime_format="1:02" %d\n' % now
    prometheus.host.check_output("curl -f --retry 3 --netrc --cacert %s %s --data-binary %s", output["tls_ca"], output["url"], line)
    assert site.query("SELECT `timestamp`, n_cpus FROM `system`") == [{"timestamp": now // 10**6, "n_cpus": 2}]
