"""Create a table on every data node, write rows, and check later that every acknowledged row still exists."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from tests.support.cluster import Cluster, until
from tests.support.traffic import NoAnswer, Refused, get, sql

CREATE = (
    "CREATE TABLE IF NOT EXISTS %s (name string TAG, value double NOT NULL, t timestamp NOT NULL, TIMESTAMP KEY(t)) "
    "ENGINE=Analytic with (enable_ttl='false')"
)
# HoraeMeta places tables at random. With this many, the chance that one of three nodes gets none is less than one in a million.
_TABLES_AT_MOST = 40


def make(cluster: Cluster, table: str) -> str:
    # A new cluster accepts tables only some seconds after it serves all shards.
    until(lambda: _create(cluster.sql(next(iter(cluster.nodes))), table), 15)
    return table


def spread(cluster: Cluster, prefix: str, each: int = 1) -> dict[str, list[str]]:
    """Return `each` tables on every data node, and create tables until there are enough."""
    by_host: dict[str, list[str]] = {host: [] for host in cluster.nodes}
    entry_node = next(iter(cluster.nodes))
    for number in range(_TABLES_AT_MOST * each):
        table = make(cluster, "%s%d" % (prefix, number))
        by_host[_owner(cluster, entry_node, table)].append(table)
        if all(len(tables) >= each for tables in by_host.values()):
            return {host: tables[:each] for host, tables in by_host.items()}
    raise AssertionError("too few tables got to some node: %s" % by_host)


def read(cluster: Cluster, owner: str, table: str) -> object:
    """Count the rows of a table through another node than its owner.
    Like a client with several addresses, skip nodes that don't answer, but raise other errors.
    """
    last_error = NoAnswer()
    for host in [host for host in cluster.nodes if host != owner] or [owner]:
        try:
            return sql(cluster.sql(host), "SELECT count(value) FROM %s" % table)
        except NoAnswer as error:
            last_error = error
    raise last_error


class Rows:
    """Rows in one table on each data node. `owners` maps the nodes to their tables."""

    def __init__(self, cluster: Cluster, prefix: str = "t") -> None:
        self._cluster = cluster
        self._acknowledged: dict[str, set[int]] = {}
        self.owners: dict[str, str] = {host: tables[0] for host, tables in spread(cluster, prefix).items()}

    def write(self, rows: int = 5) -> None:
        """Write rows to each table, through each node in turn. Raise Refused if one isn't acknowledged."""
        for table in self.owners.values():
            written = self._acknowledged.setdefault(table, set())
            for _ in range(rows):
                number = len(written) + 1
                entry_node = list(self._cluster.nodes)[number % len(self._cluster.nodes)]
                statement = "INSERT INTO %s(t,name,value) VALUES (%d,'row',%d)" % (table, 1651737067000 + number, number)
                assert sql(self._cluster.sql(entry_node), statement) == {"affected_rows": 1}
                written.add(number)

    def lost(self, host: str) -> None:
        """Ignore the table of this node from now on, because its data is permanently lost."""
        del self._acknowledged[self.owners.pop(host)]

    def refused(self) -> str | None:
        """Write through every node. Return the first error, or None."""
        try:
            self.write(len(self._cluster.nodes))
        except Refused as refused:
            return str(refused)
        return None

    def assert_kept(self, timeout: float = 10) -> None:
        """Check that every acknowledged row can be read through every node."""
        for host in self._cluster.nodes:
            for table, written in self._acknowledged.items():
                until(partial(self._missing, host, table, written), timeout)

    def _missing(self, host: str, table: str, written: set[int]) -> str | None:
        try:
            rows = sql(self._cluster.sql(host), "SELECT value FROM %s" % table)["rows"]
        except Refused as refused:
            return str(refused)
        lost = written - {int(row["value"]) for row in rows}  # type: ignore[attr-defined]
        return "read through %s, table %s lacks rows %s" % (host, table, sorted(lost)) if lost else None

    def readers(self) -> dict[str, Callable[[], object]]:
        """Return a function for each node that reads its table through another node if possible, for traffic.Reader."""
        return {owner: partial(read, self._cluster, owner, table) for owner, table in self.owners.items()}


def _owner(cluster: Cluster, entry_node: str, table: str) -> str:
    [route] = get("http://%s/route/%s" % (cluster.sql(entry_node), table))["routes"]  # type: ignore[index]
    return next(host for host, address in cluster.nodes.items() if address == route["endpoint"]["addr"])


def _create(node: str, table: str) -> str | None:
    """Create the table. Return the error, or None if it exists now: HoraeDB refuses to create an existing table, even with IF NOT EXISTS."""
    try:
        sql(node, CREATE % table)
    except Refused as refused:
        return None if "table already exists" in str(refused) else str(refused)
    return None
