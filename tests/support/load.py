"""Write and read while something is done to a cluster, and measure the effect of each phase on these clients.
Every acknowledged row must exist afterwards. A row that was sent but not acknowledged may exist; a row that was
never sent must not.
"""

from __future__ import annotations

import contextlib
import itertools
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass, field
from functools import partial

from tests.support import hangs
from tests.support.cluster import Cluster, until
from tests.support.keys import leader
from tests.support.rows import read, spread
from tests.support.traffic import Attempt, Background, NoAnswer, Outage, Reader, Refused, get, outages, sql, too_long

ROWS_PER_SECOND = 20.0
TABLES_EACH = 2
# Seconds around a change of leader in which reads may fail: the old leader may have stopped routing before the change was seen, and the new one
# must load its clusters.
BEFORE_A_MOVE, AFTER_A_MOVE = 0.4, 1.0
# Failed reads of one table, at 5 a second, that a planned move may cost: 1 or 2 normally, 3 on a busy machine. Stopping the leader
# without a move costs 20 or more.
FAILED_READS_AT_A_MOVE = 5
# Seconds for which a data node's tables may be unavailable during a planned restart. Waiting for HoraeMeta's scheduler would take up to 5 s more.
LONGEST_OUTAGE = 3.0
_FIRST_TIME = 1651737067000


class Written:
    """The rows written to one table."""

    def __init__(self) -> None:
        self.sent: set[int] = set()
        self.acknowledged: set[int] = set()

    def problem(self, row_ids: Sequence[int]) -> str | None:
        """Return the first problem with the row IDs read from the table, or None."""
        if lost := self.acknowledged - set(row_ids):
            return "lacks %d acknowledged rows: %s" % (len(lost), sorted(lost)[:10])
        if foreign := set(row_ids) - self.sent:
            return "has %d rows that were never written: %s" % (len(foreign), sorted(foreign)[:10])
        if duplicates := [row for row, times in Counter(row_ids).items() if times > 1]:
            return "has rows twice: %s" % sorted(duplicates)[:10]
        return None


class Writer(Background):
    """Writes 20 rows a second to six tables, two on each data node, inside a `with` block."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        # New tables, so that every row comes from this writer.
        self.tables = spread(cluster, "w%x_" % int(time.time() * 1000), TABLES_EACH)
        self._written = {table: Written() for tables in self.tables.values() for table in tables}
        self._period = len(self._written) / ROWS_PER_SECOND
        self._numbers = itertools.count(1)
        super().__init__(*(partial(self._loop, table, written) for table, written in self._written.items()))

    @property
    def sent(self) -> int:
        return sum(len(written.sent) for written in self._written.values())

    @property
    def acknowledged(self) -> int:
        return sum(len(written.acknowledged) for written in self._written.values())

    def _loop(self, table: str, written: Written) -> None:
        # Each table has its own thread, because a write to a stopped node blocks until its timeout.
        nodes = itertools.cycle(self._cluster.nodes)
        for _ in self._every(self._period):
            self._write(table, written, next(self._numbers), next(nodes))

    def _write(self, table: str, written: Written, number: int, entry_node: str) -> None:
        written.sent.add(number)
        statement = "INSERT INTO %s(t,name,value) VALUES (%d,'row',%d)" % (table, _FIRST_TIME + number, number)
        with contextlib.suppress(Refused):
            if sql(self._cluster.sql(entry_node), statement) == {"affected_rows": 1}:
                written.acknowledged.add(number)

    def refused(self) -> str | None:
        """Return the first table that doesn't accept a row at the moment, or None."""
        for table, written in self._written.items():
            before = len(written.acknowledged)
            self._write(table, written, next(self._numbers), next(iter(self._cluster.nodes)))
            if len(written.acknowledged) == before:
                return "table %s takes no row" % table
        return None

    def assert_kept(self, timeout: float = 20) -> int:
        """Check that every acknowledged row exists, and only rows that were sent. Return the number of acknowledged rows."""
        for table, written in self._written.items():
            until(partial(self._problem, table, written), timeout)
        return self.acknowledged

    def _problem(self, table: str, written: Written) -> str | None:
        """Read through any node that answers: the rows always come from the table's owner."""
        last_error: Refused = NoAnswer("no node")
        for host in self._cluster.nodes:
            try:
                rows = sql(self._cluster.sql(host), "SELECT value FROM %s" % table, timeout=10)["rows"]
            except NoAnswer as error:
                last_error = error
                continue
            except Refused as refused:
                return str(refused)
            problem = written.problem([int(row["value"]) for row in rows])  # type: ignore[attr-defined]
            return "table %s %s" % (table, problem) if problem else None
        return str(last_error)


@dataclass(frozen=True)
class Change:
    """A change of leader from `before` to `after`. `left` is the last time at which the old leader was seen, `arrived` the first time for the new one."""

    left: float
    arrived: float
    before: str
    after: str


def changes(samples: Sequence[tuple[float, str | None]]) -> list[Change]:
    """Return the changes of leader. Times without a leader belong to the change around them."""
    with_leader = [(at, host) for at, host in samples if host is not None]
    return [
        Change(left, arrived, before, after) for (left, before), (arrived, after) in itertools.pairwise(with_leader) if before != after
    ]


class Leaders(Background):
    """Records the leader several times a second inside a `with` block."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(self._loop)
        self._cluster = cluster
        self.samples: list[tuple[float, str | None]] = []

    def _loop(self) -> None:
        while not self._stop.wait(0.2):
            self.samples.append((time.monotonic(), leader(self._cluster)))


@dataclass(frozen=True)
class Move:
    """A change of leader. `failed`: the largest number of reads of one table that failed because of it."""

    before: str
    after: str
    failed: int


@dataclass
class Phase:
    """An operation on the cluster and its effect on the clients. Times are in seconds. The fields are filled in at the end of the phase."""

    name: str
    seconds: float = 0.0
    reads: int = 0
    failed_reads: int = 0
    rows: int = 0
    unacknowledged: int = 0
    outages: dict[str, list[float]] = field(default_factory=dict)
    moves: list[Move] = field(default_factory=list)
    attempts: list[Attempt] = field(default_factory=list)
    leaders: list[tuple[float, str | None]] = field(default_factory=list)

    def longest(self) -> float:
        return max((seconds for durations in self.outages.values() for seconds in durations), default=0.0)

    def assert_moved(self, moves: int, failed: int) -> None:
        """Check the number of changes of the leader and the failed reads per change. Random hangs cause more of both, so they disable the check."""
        if hangs.CHANCE:
            return
        assert len(changes(self.leaders)) <= moves, (self.moves, self.outages)
        assert all(move.failed <= failed for move in self.moves), self.moves

    def record(self) -> dict[str, object]:
        """Return the figures without the raw data."""
        figures = asdict(self)
        del figures["attempts"], figures["leaders"]
        return figures

    def assert_one_at_a_time(self, longest: float) -> None:
        """Check that the tables of two nodes were never unavailable at once, and none for too long.
        Random hangs interrupt all tables, so they disable the check.
        """
        if hangs.CHANCE:
            return
        own = {host: downtime.own for host, downtime in split(self.attempts).items()}
        away = sorted((outage.began, outage.ended, host) for host, downtime in own.items() for outage in downtime)
        assert too_long([ended - began for began, ended, _host in away], longest) == [], away
        for (_, ended, host), (began, _, other) in itertools.pairwise(outage for outage in away if outage[1] - outage[0] > ROUTED):
            assert host == other or ended <= began, "the tables of %s and %s were unavailable at the same time" % (other, host)


# When a member stops or the leadership moves, all tables are unavailable together, because nothing can route requests. Longer outages have
# another cause: in planned operations it took 2 s at most, while the proxies detected the stopped member.
ROUTED = 3.0
TOGETHER = 0.4


@dataclass(frozen=True)
class Away:
    """The outages of one data node. `shared`: the tables of all other nodes were unavailable too. `own`: its other outages."""

    own: list[Outage]
    shared: list[Outage]


def split(attempts: Sequence[Attempt]) -> dict[str, Away]:
    by_host = {host: outages([item for item in attempts if item.what == host]) for host in sorted({item.what for item in attempts})}

    def shared(host: str, outage: Outage) -> bool:
        others = [spans for other, spans in by_host.items() if other != host]
        return outage.seconds <= ROUTED and bool(others) and all(any(_overlap(outage, item) for item in spans) for spans in others)

    return {
        host: Away([item for item in spans if not shared(host, item)], [item for item in spans if shared(host, item)]) for host, spans in by_host.items()
    }


def _overlap(outage: Outage, other: Outage) -> bool:
    return outage.began <= other.ended + TOGETHER and other.began <= outage.ended + TOGETHER


def moves(attempts: Sequence[Attempt], leaders: Sequence[tuple[float, str | None]]) -> list[Move]:
    """Return the failed reads that began with each change of leader. Reads that failed before have another cause."""
    away = split(attempts)
    leader_moves = []
    for change in changes(leaders):
        failed = [_failed(change, [attempt for attempt in attempts if attempt.what == host], away[host].shared) for host in away]
        leader_moves.append(Move(change.before, change.after, max(failed, default=0)))
    return leader_moves


def _failed(change: Change, attempts: Sequence[Attempt], shared: Sequence[Outage]) -> int:
    """Return the number of failed reads of one table that belong to a change of leader."""
    begun = [item for item in shared if change.left - BEFORE_A_MOVE <= item.began <= change.arrived + AFTER_A_MOVE]
    return sum(1 for item in attempts if item.error and any(outage.began <= item.at <= outage.ended for outage in begun))


def daemons_of(cluster: Cluster) -> str:
    """Return `real` or `simulators`. This checks the running process, not the installed file."""
    try:
        return "simulators" if get("http://%s/debug/simulator" % cluster.sql(next(iter(cluster.nodes)))) else "real"
    except Refused:
        return "real"


class Load:
    """Runs the writer and the readers. The writer remembers its rows across phases."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self.writer = Writer(cluster)

    def readers(self) -> Reader:
        """Return readers for one table of each node, read through another node."""
        targets = {owner: partial(read, self._cluster, owner, tables[0]) for owner, tables in self.writer.tables.items()}
        return Reader(targets)  # type: ignore[arg-type]

    @contextlib.contextmanager
    def phase(self, name: str) -> Iterator[Phase]:
        """Measure a phase. It is printed only if its body succeeds."""
        phase = Phase(name)
        sent, acknowledged, began = self.writer.sent, self.writer.acknowledged, time.monotonic()
        with self.readers() as reader, Leaders(self._cluster) as leaders, self.writer:
            yield phase
            phase.seconds = round(time.monotonic() - began, 1)
        phase.attempts, phase.leaders = reader.attempts, leaders.samples
        phase.reads, phase.failed_reads = len(reader.attempts), len(reader.failures())
        phase.rows = self.writer.acknowledged - acknowledged
        phase.unacknowledged = self.writer.sent - sent - phase.rows
        phase.outages = {host: [round(outage.seconds, 1) for outage in reader.outages(host)] for host in self._cluster.nodes}
        phase.moves = moves(reader.attempts, leaders.samples)
        print(phase.record())

    def start_again(self) -> None:
        """Start with new tables, so that rows lost by one test don't fail the tests after it."""
        self.writer = Writer(self._cluster)

    def assert_kept(self, timeout: float = 20) -> None:
        print("all %d acknowledged rows were read back" % self.writer.assert_kept(timeout))
