"""A static cluster whose shards move, with clients that write to every shard and to a partitioned table."""

from __future__ import annotations

import contextlib
import itertools
from dataclasses import replace
from functools import partial

import pytest

from tests.support import rows
from tests.support.cluster import NAME, RECORD, SHARDS, until
from tests.support.keys import Keys
from tests.support.load import Written, daemons_of
from tests.support.operator import Operator
from tests.support.remote import facing
from tests.support.site import Site
from tests.support.traffic import Background, Reader, Refused, logged_in, post, sql

PASSWORD = "moving-secret"
PARTED = "parted"
DATA = "/var/lib/horaedb"
# Seconds. Longer outages mean that a step has waited for a timer of the daemons.
LONGEST_OUTAGE = 5.0


class Clients(Background):
    """Writes two rows a second to each table inside a `with` block. `tables` maps each shard to its table."""

    def __init__(self, site):
        self._site, self._numbers = site, itertools.count(1)
        for number in range(40):
            rows.make(site.cluster, "t%d" % number)
            self.tables = {shard: table["Name"] for shard in SHARDS for table in site.tables(shard) if table["Name"].startswith("t")}
            if set(self.tables) == SHARDS:
                break
        sql(self._entry(), (rows.CREATE % PARTED).replace("ENGINE", "PARTITION BY KEY(name) PARTITIONS 8 ENGINE"), timeout=30)
        self._written = {table: Written() for table in (*self.tables.values(), PARTED)}
        super().__init__(*(partial(self._loop, table) for table in self._written))

    def _entry(self, host=None):
        """Clients use the first data node, so only the playbook can refresh the other nodes' routes."""
        return self._site.cluster.sql(host or next(iter(self._site.cluster.nodes)))

    def _loop(self, table):
        for _ in self._every(0.5):
            self._write(table)

    def _write(self, table):
        number = next(self._numbers)
        self._written[table].sent.add(number)
        try:
            sql(self._entry(), "INSERT INTO %s(t,name,value) VALUES (%d,'row%d',%d)" % (table, 1651737067000 + number, number % 50, number))
        except Refused as error:
            return str(error)
        self._written[table].acknowledged.add(number)
        return None

    def write(self):
        for table in list(self._written) * 5:
            until(partial(self._write, table), 30)

    def reader(self, shards):
        tables = [*(self.tables[shard] for shard in shards), PARTED]
        return Reader({table: partial(sql, self._entry(), "SELECT value FROM %s WHERE t = 1" % table) for table in tables})

    def assert_kept(self):
        for host, table in itertools.product(self._site.cluster.nodes, self._written):
            until(partial(self._problem, host, table), 20)
        print("all %d acknowledged rows were read back" % sum(len(written.acknowledged) for written in self._written.values()))

    def _problem(self, host, table):
        try:
            problem = self._written[table].problem([int(row["value"]) for row in sql(self._entry(host), "SELECT value FROM " + table, 10)["rows"]])
        except Refused as error:
            return str(error)
        return problem and "%s %s" % (table, problem)


class Resizable:
    """The cluster with its current data nodes, and its operator."""

    def __init__(self, operator, cluster, machines, **variables):
        self.operator, self.cluster, self.machines = operator, cluster, machines
        self.done("site", **variables)
        self.clients = Clients(self)
        self.clients.write()
        self.clients.assert_kept()
        self.is_real = daemons_of(cluster) == "real"

    def use(self, *nodes):
        self.cluster = replace(self.cluster, nodes={host: self.machines.addresses[host] for host in nodes})

    def done(self, *arguments, **more):
        return self.operator.done(*arguments, groups={"horaedb": list(self.cluster.nodes)}, **more)

    def refused(self, *arguments, **more):
        return self.operator.refused(*arguments, **{"groups": {"horaedb": list(self.cluster.nodes)}, **more})

    def move(self, shard, target, *arguments, **variables):
        run = self.done("rebalance", *arguments, extra={"horaedb_shard_moves": "%d:%s" % (shard, target), **variables})
        assert self.cluster.assert_whole()[shard] == target
        return run

    def shard_on(self, host):
        return min(shard for shard, owner in self.cluster.assert_whole().items() if owner == host)

    def tables(self, shard):
        url = self.cluster.api(self.cluster.leader()) + "/api/v1/getShardTables"
        return post(url, {"clusterName": NAME, "shardIDs": [shard]})["data"][str(shard)]["Tables"] or []

    def folder(self, shard):
        """Return the folder with the SST files of the shard's table."""
        return next("%s/store/%d/%d" % (DATA, table["SchemaID"], table["ID"]) for table in self.tables(shard) if table["Name"] == self.clients.tables[shard])

    @contextlib.contextmanager
    def under_load(self, shards=SHARDS):
        """Yield a dictionary that gets the longest outage of each table."""
        longest = {}
        with self.clients, self.clients.reader(shards) as reader:
            yield longest
        for table in sorted({attempt.what for attempt in reader.attempts}):
            longest[table] = round(max((outage.seconds for outage in reader.outages(table)), default=0.0), 1)
        print("longest outages: %s" % longest)

    def assert_tidy(self):
        """Check that each node only has the logs of its own shards, and that nothing is left of a move."""
        view = self.cluster.assert_whole(60)
        assert not any("moving" in record for record in Keys(self.cluster).below(RECORD).values())
        for host in self.cluster.nodes:
            folders = self.machines.on(host).check_output("find %s/wal -mindepth 1 -name .kept -prune -o -type d -printf '%%f '", DATA).split()
            assert sorted(folders) == sorted(str(shard) for shard in view if view[shard] == host), host
            assert not self.machines.runs(host, "horaedb-transfer") and not self.machines.on(host).file("/run/horaedb-transfer").exists

    def assert_durable(self):
        """A wrong move only loses rows that are written afterwards, and only at a SIGKILL."""
        self.clients.assert_kept()
        self.clients.write()
        for host in self.cluster.nodes:
            self.machines.crash(host, "horaedb")
        self.cluster.assert_whole(90)
        self.clients.assert_kept()


@pytest.fixture(scope="session")
def site(inventory, tmp_path_factory, cluster, machines):
    operator = Operator(Site(inventory, tmp_path_factory.mktemp("inventories")))
    with logged_in("mover", PASSWORD):
        gateway = facing(machines.addresses["db1"])
        yield Resizable(operator, cluster, machines, horaedb_users={"mover": PASSWORD}, horaedb_cluster_firewall=True, horaedb_cluster_administrators=[gateway])
