"""A cluster on one host whose data disk loses its power, and rows with the times of their acknowledgements."""

import contextlib
import itertools
import threading
import time

from tests.support.cluster import SHARDS, Cluster, until
from tests.support.operator import Operator
from tests.support.traffic import Refused, post, sql

# Seconds before a cut in which an acknowledged row may be lost.
WINDOW = 0.25
CREATE = "CREATE TABLE %s (name string TAG, value double NOT NULL, pad string, t timestamp NOT NULL, TIMESTAMP KEY(t)) with (enable_ttl='false', segment_duration='2h')"
# Events that take hours with the default settings happen within seconds.
BUSY_ENGINE = {
    "horaedb_wal": {"type": "Local", "segment_size": "16KB"},
    "horaedb_settings": {"analytic": {"compaction": {"schedule_interval": "1s"}, "manifest": {"snapshot_every_n_updates": 10}}},
}
DATA_KEEPER = "horaedb-data-keeper"


@contextlib.contextmanager
def repeating(function, interval):
    """Call a function in the background. Its requests may fail."""
    ended = threading.Event()

    def repeat():
        while not ended.wait(interval):
            with contextlib.suppress(Refused):
                function()

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()


class TimedRows:
    """`tables`: name -> value of a row -> time of its acknowledgement."""

    def __init__(self, address):
        self.address, self.tables, self._numbers = address, {}, itertools.count(1)

    def create(self, *tables):
        for table in tables:
            sql(self.address, CREATE % table, 30)
            self.tables[table] = {}

    def write_one(self):
        number = next(self._numbers)
        table = list(self.tables)[number % len(self.tables)]
        sql(self.address, "INSERT INTO %s(t,name,value,pad) VALUES (%d,'row',%d,'%s')" % (table, 1651737067000 + number, number, "x" * 500))
        self.tables[table][number] = time.monotonic()

    def write(self, each=1):
        for _ in range(each * len(self.tables)):
            self.write_one()

    def flush(self):
        assert post("http://%s/debug/flush_memtable" % self.address, {}, 120)

    def unreadable(self):
        errors = {}
        for table in self.tables:
            try:
                sql(self.address, "SELECT sum(value) FROM " + table, 10)
            except Refused as error:
                errors[table] = str(error)[:400]
        return errors

    def take_lost(self):
        """Return the acknowledgement times of the lost rows, and forget these rows. Every table must be readable."""
        until(lambda: str(errors) if (errors := self.unreadable()) else None, 30)
        times = []
        for table, rows in self.tables.items():
            present = {int(row["value"]) for row in sql(self.address, "SELECT value FROM " + table, 10)["rows"]}
            times += [rows.pop(number) for number in set(rows) - present]
        return times

    def assert_kept(self, cut):
        """Return the age of the oldest lost row at the cut."""
        age = cut - min([cut, *self.take_lost()])
        assert age < WINDOW
        return age


class SingleHost:
    """The member keeps its power, so that HoraeMeta can be ahead of the data node."""

    def __init__(self, name, site, machines, disk):
        self.name, self.site, self.disk, self.host = name, site, disk, machines.on(name)
        self.groups = {"horaemeta": [name], "horaedb": [name]}
        self.operator = Operator(site)
        self.cluster = Cluster(*[{name: machines.addresses[name]}] * 2)
        self.rows = TimedRows(self.cluster.sql(name))

    def done(self, playbook, **more):
        return self.operator.done(playbook, groups=self.groups, **more)

    def refused(self, playbook, *words):
        return self.operator.refused(playbook, groups=self.groups, expect=words)

    def remount(self):
        """End the processes after a cut, and discard the page cache."""
        self.host.check_output("systemctl stop --no-block horaedb; pkill -KILL -u horaedb; systemctl stop horaedb")
        self.disk.unmount()
        self.disk.mount()

    def start(self):
        self.host.check_output("systemctl start horaedb")

    def boot(self):
        self.remount()
        self.start()
        self.wait_until_ready()

    def restart(self, signal="TERM"):
        self.host.check_output("%s systemctl restart horaedb" % ("systemctl kill --signal=KILL horaedb &&" if signal == "KILL" else ""))
        self.wait_until_ready()

    def closed_shards(self):
        try:
            return SHARDS - self.cluster.ready(self.name) or None
        except Refused:
            return SHARDS

    def wait_until_ready(self):
        until(self.cluster.problem, 90)

    def lacks_a_table(self):
        """Wait until all shards are open, or the log of this process names a table that only HoraeMeta has."""
        command = "tac /var/log/horaedb/horaedb.log | sed '/HoraeDB server tries starting/q' | grep -q 'failed to open a missing table'"
        until(lambda: "no shard is open" if self.closed_shards() == SHARDS else None, 90)
        until(lambda: "shards are closed" if self.closed_shards() and self.host.run(command).rc else None, 90, 1)
        return bool(self.closed_shards())
