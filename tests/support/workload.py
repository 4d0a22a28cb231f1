"""A cluster under a real load: Debian's Prometheus with remote_write, and a bulk writer with the InfluxDB protocol. Clients are set up from docs/clients.md."""

import base64
import contextlib
import itertools
import json
import random
import time
import urllib.request
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from urllib.parse import urlencode

import pytest

from tests.support import certificate, manual
from tests.support.cluster import NAME, SHARDS, until
from tests.support.disks import Disk
from tests.support.operator import Operator
from tests.support.playbook import ROOT
from tests.support.remote import facing
from tests.support.site import Site
from tests.support.traffic import Background, Reader, Refused, logged_in, post, sql

USER, PASSWORD, BALANCER = "app", "workload-secret", "horaedb.example.org"
SERVERS = 20
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def example(word):
    return next(block.text for block in manual.blocks() if block.page == "clients.md" and word in block.text)


def record(name, value):
    """Save a figure for docs/measurements.md."""
    print("%s: %s" % (name, value))
    (ROOT / "build/figures").mkdir(parents=True, exist_ok=True)
    with (ROOT / "build/figures/workload.txt").open("a") as stream:
        stream.write("%s: %s\n" % (name, value))


def write_lines(address, lines):
    login = {"Authorization": "Basic " + base64.b64encode(("%s:%s" % (USER, PASSWORD)).encode()).decode()}
    try:
        HTTP.open(urllib.request.Request("http://%s/influxdb/v1/write" % address, lines.encode(), login), timeout=60).close()
    except OSError as error:
        raise Refused("%s: %s" % (address, error)) from error


class Bulk(Background):
    """Writes `rate` rows a second inside a `with` block, and repeats failed batches. `batches`: table -> the Unix time of each acknowledgement."""

    def __init__(self, site, prefix="bulk", tables=100, size=5000, rate=5000):
        super().__init__(self._loop)
        self._site, self.size, self.rate = site, size, rate
        self.batches = {"%s%d" % (prefix, number): [] for number in range(tables)}
        self._turns, self._start, values = itertools.cycle(self.batches), int(time.time()) - 3600, random.Random(1)
        self._lines = "".join("@,host=server%d,region=eu value=%.2f #%03d\n" % (row % 100, values.random() * 100, row // 100) for row in range(size))

    def write(self, table):
        lines = self._lines.replace("@", table).replace("#", str(self._start + len(self.batches[table])))
        self._site.repeat(write_lines, lines)
        self.batches[table].append(time.time())

    def fill(self, rows):
        with ThreadPoolExecutor(3) as pool:
            for _ in range(rows // self.size // len(self.batches)):
                list((pool.map if all(self.batches.values()) else map)(self.write, self.batches))  # concurrent CREATEs fail

    def missing(self, site=None, before=None):
        """Return table -> the number of missing rows among those acknowledged before the table's time in `before`."""
        missing = {}
        for table, times in self.batches.items():
            batches = sum(moment < (before or {}).get(table, float("inf")) for moment in times)
            period = "`timestamp` >= %d AND `timestamp` < %d" % (self._start * 1000, (self._start + batches) * 1000)
            rows = (site or self._site).query("SELECT count(value) AS n FROM %s WHERE %s" % (table, period))
            missing[table] = batches * self.size - rows[0]["n"]
        return {table: rows for table, rows in missing.items() if rows}

    def _loop(self):
        for _ in self._every(self.size / self.rate):
            self.write(next(self._turns))


class Prometheus:
    """Scrapes itself, a member, and one node exporter under the names of 20 servers, every 10 s."""

    def __init__(self, site):
        self._site, self.host, self._address = site, site.machines.on("client"), site.machines.addresses["client"]
        balancer = example("listen horaedb")
        for number, address in enumerate(site.cluster.nodes.values(), 21):
            balancer = balancer.replace("192.0.2.%d" % number, address)
        targets = ["127.0.0.1:9090", site.cluster.members["meta1"] + ":2379", *("127.0.1.%d:9100" % number for number in range(1, SERVERS + 1))]
        jobs = [{"job_name": "load", "scrape_interval": "10s", "static_configs": [{"targets": targets}]}]
        files = {
            "/etc/horaedb-ca.pem": site.variables["horaedb_tls_certificate"],
            "/etc/horaedb-password": PASSWORD,
            "/root/.netrc": "machine %s login %s password %s" % (BALANCER, USER, PASSWORD),
            "/etc/haproxy/haproxy.cfg": balancer,
            "/etc/default/prometheus-node-exporter": "ARGS=--no-collector.systemd",
            # The writer has no remote_read, so that its answers are independent of HoraeDB.
            "/etc/prometheus/prometheus.yml": example("remote_write:").partition("remote_read:")[0] + "scrape_configs: " + json.dumps(jobs),
            "/etc/prometheus/reader.yml": "remote_read:" + example("remote_write:").partition("remote_read:")[2],
        }
        for path, text in files.items():
            self.host.check_output("printf %%s %s >%s", text, path)
        self.host.check_output("echo 127.0.0.1 %s >>/etc/hosts && systemctl restart haproxy prometheus-node-exporter prometheus", BALANCER)
        self.wait_until_sent(time.time() + 25)

    def query(self, expression, moment=None, port=9090):
        parameters = urlencode({"query": expression, "time": moment or time.time()})
        return self._api("query?" + parameters, port)["result"]

    def wait_until_sent(self, moment):
        def problem():
            with contextlib.suppress(OSError):
                if self.query("prometheus_remote_storage_queue_highest_sent_timestamp_seconds > %d" % moment):
                    return None
            return "Prometheus is behind"

        until(problem, 400, 1)

    def assert_stored(self):
        """Compare the number of samples of each metric in each scrape. HoraeDB also has Prometheus' markers for series that have ended."""
        moment, total = time.time() - 20, 0
        self.wait_until_sent(moment + 20)
        names = self._api("label/__name__/values")
        for name in names:
            series = self.query('{__name__="%s"}[1d]' % name, moment)
            scraped = Counter((entry["metric"]["instance"], round(stamp * 1000)) for entry in series for stamp, _value in entry["values"])
            statement = "SELECT instance, `timestamp`, count(*) AS n FROM `%s` GROUP BY instance, `timestamp`" % name
            stored = Counter({(row["instance"], row["timestamp"]): row["n"] for row in self._site.query(statement)} if scraped else ())
            assert not scraped - stored, name
            total += scraped.total()
        assert total > 10_000
        record("samples, metrics and series of Prometheus, all in HoraeDB", (total, len(names), self.query("prometheus_tsdb_head_series")[0]["value"][1]))

    def _api(self, path, port=9090):
        with HTTP.open("http://%s:%d/api/v1/%s" % (self._address, port, path), timeout=60) as answer:
            return json.load(answer)["data"]


class LoadedSite:
    """A cluster with users, HTTPS and the firewall, and its operator."""

    def __init__(self, operator, cluster, machines):
        self.operator, self.cluster, self.machines, self._turns = operator, cluster, machines, itertools.count()
        self.variables = {
            **certificate.variables([*machines.addresses.values(), BALANCER]),
            "horaedb_users": {USER: PASSWORD},
            "horaedb_retention": "90d",
            "horaedb_cluster_firewall": True,
            "horaedb_cluster_administrators": [facing(machines.addresses["client"]), machines.addresses["client"]],
        }

    @property
    def groups(self):
        return {"horaemeta": list(self.cluster.members), "horaedb": list(self.cluster.nodes)}

    def use(self, *nodes):
        self.cluster = replace(self.cluster, nodes={host: self.machines.addresses[host] for host in nodes})

    def done(self, *arguments, **more):
        return self.operator.done(*arguments, groups=self.groups, **{**self.variables, **more})

    def refused(self, *arguments, **more):
        return self.operator.refused(*arguments, groups=self.groups, **{**self.variables, **more})

    def send(self, request, *arguments):
        """Send a request to the next data node in turn."""
        nodes = list(self.cluster.nodes)
        return request(self.cluster.sql(nodes[next(self._turns) % len(nodes)]), *arguments)

    def repeat(self, request, *arguments):
        answers = []

        def problem():
            try:
                answers.append(self.send(request, *arguments))
            except Refused as error:
                return str(error)
            return None

        until(problem, 120)
        return answers[0]

    def query(self, statement):
        return self.repeat(sql, statement, 60).get("rows")

    def drop(self, table):
        self.query("DROP TABLE IF EXISTS " + table)
        assert not any(table in names for names in self.tables().values())

    def tables(self):
        """Return the names of each shard's tables."""
        shards = post(self.cluster.api(self.cluster.leader()) + "/api/v1/getShardTables", {"clusterName": NAME, "shardIDs": sorted(SHARDS)}, 30)["data"]
        return {int(shard): sorted(table["Name"] for table in entry["Tables"] or ()) for shard, entry in shards.items()}

    @contextlib.contextmanager
    def outages(self, operation):
        """Query a table of each shard five times a second, through its data node. Yield a list that gets the longest outage of each shard."""
        longest, view = [], self.cluster.view()
        probes = {shard: partial(sql, self.cluster.sql(view[shard]), "SELECT * FROM `%s` LIMIT 0" % names[0], 1) for shard, names in self.tables().items()}
        began = time.monotonic()
        with Reader(probes) as reader:
            yield longest
        longest += [round(max((outage.seconds for outage in reader.outages(shard)), default=0), 1) for shard in probes]
        record("%s: seconds, and the outage of each shard" % operation, (round(time.monotonic() - began), longest))

    def kill_all(self):
        for host in self.cluster.nodes:
            self.machines.crash(host, "horaedb")
        self.cluster.assert_whole(180)

    def mib(self, host, folder):
        return int(self.machines.on(host).run("du -sm --exclude=.kept /var/lib/horaedb/" + folder).stdout.split()[0])

    def memory(self, host, unit="horaedb"):
        """Return the MiB of a process that the kernel can't reclaim."""
        return int(self.machines.on(host).check_output("grep RssAnon /proc/$(systemctl show -p MainPID --value %s)/status", unit).split()[1]) >> 10


@pytest.fixture(scope="session")
def site(inventory, tmp_path_factory, cluster, machines):
    with logged_in(USER, PASSWORD):
        yield LoadedSite(Operator(Site(inventory, tmp_path_factory.mktemp("inventories"))), cluster, machines)


@pytest.fixture(scope="session", autouse=True)
def disks(request, machines, tmp_path_factory):
    """Give each data node a disk, because the engine may keep its containers in memory."""
    for host in [host for host in machines.addresses if host.startswith("db")]:
        request.addfinalizer(Disk(machines.container(host), "/var/lib/horaedb", tmp_path_factory.mktemp("disk") / "image", "ext4").remove)
