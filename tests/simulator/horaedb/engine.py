"""Execute SQL on this node, on the table's node, or through HoraeMeta."""

from __future__ import annotations

import ipaddress
import json
from dataclasses import replace
from typing import Any, Dict, Optional, Union

from common.etcd import EtcdError
from common.http import Unreachable, call

from horaedb import query, sql
from horaedb.meta import MetaClient, MetaError
from horaedb.partitions import Partitions, part_name
from horaedb.shards import Recovering, ShardError, ShardSet
from horaedb.sql import Alter, Create, Drop, Insert, Select, ShowTables, SqlError
from horaedb.table import Table, TableError

FORWARD_TIMEOUT = 5.0
RPC = "Internal err:Rpc error, code:500, "
PLAN = "Failed to create plan"
NOT_FOUND = 'Failed to create plan, err:Failed to generate datafusion plan, err:Execution error: Table is not found, "table:%s"'
FIND = "Failed to find table, table_name:%s"
NOT_READY = "Table is not ready, err:Invalid table status, status:Recovering"
EXECUTE = "Failed to execute plan"
INTERPRETER = "Internal error, msg:Failed to execute interpreter, err:"
CREATE_FAILED = INTERPRETER + (
    "Failed to execute create table, err:Failed to create table by table manipulator, err:Failed to create table, "
    "msg:failed to create table by meta client, req:%s, err:%s"
)
CREATE_REQUEST = (
    'CreateTableRequest { schema_name: "public", name: %s, engine: %s, create_if_not_exist: %s, options: {%s}, partition_table_info: None }'
)
ALREADY_EXISTS = (
    INTERPRETER + "Failed to execute create table, err:Failed to create table by table manipulator, err:Table already exists, table:%s"
)
DROP_FAILED = INTERPRETER + (
    "Failed to execute drop table, err:Failed to drop table by table manipulator, err:Failed to drop table, "
    'msg:failed to drop table by meta client, req:DropTableRequest { schema_name: "public", name: %s, partition_table_info: None }, err:%s'
)
FAILED = INTERPRETER + "%s"
ROUTE_FAILED = "Failed to route tables, err:%s"
BLOCKED = "Query is blocked, err:Table operation is blocked, table:%s"
INVALID = "Internal err:Internal error, msg:parse table name, err:Invalid sql, sql:%s, err:sql parser error: %s."

Result = Dict[str, Any]


class QueryError(Exception):
    """The reason why a statement failed. The text differs between the node that has the table and a node that forwarded the statement."""

    def __init__(self, message: str, source: str = "", whole: str = "") -> None:
        super().__init__(message)
        self.message, self.source, self.whole = message, source, whole

    def here(self) -> str:
        """Return the message of the HTTP 400 answer on the node that has the table."""
        if self.whole:
            return self.whole
        cause = ("message:%s, err:%s" if self.source else "err:%s%s") % (self.message, self.source)
        return RPC + cause.rstrip(".") + "."

    def elsewhere(self, text: str) -> str:
        """Return the message on a node that forwarded the statement. It has the cause at the end, before the statement."""
        cause = ". Caused by: " + self.source if self.source else ""
        return RPC + "err:Query failed, err:%s%s sql:%s." % (self.message, cause, text)


class Engine:
    def __init__(self, node: str, shards: ShardSet, meta: Optional[MetaClient], block_lists: Dict[str, Any]) -> None:
        self._node = node
        self._shards = shards
        self._meta = meta
        self._partitions = Partitions(self.route, self._forward_to_part)
        # `write_block_list` and `read_block_list`. They only apply to statements sent directly to the node that has the table.
        self.block_lists = block_lists

    def execute(self, text: str, forwarded: bool = False) -> Result:
        """Execute a statement. Raises QueryError. A `forwarded` statement comes from another node and isn't forwarded again."""
        try:
            statement = sql.parse(text)
        except SqlError as error:
            raise QueryError("", whole=INVALID % (text, error)) from error
        if isinstance(statement, ShowTables):
            return {"rows": [{"Tables": table.name} for table in self._shards.tables()]}
        if not forwarded:
            owner = self.route(statement.table)
            if owner is not None and not self._is_here(owner):
                return self._forward(owner, text)
            if owner is None and isinstance(statement, (Alter, Insert, Select)) and self._partitions.parts(statement.table):
                return self._partitions.execute(statement, text)
        if isinstance(statement, Alter):
            self._table(statement.table)
            return {"affected_rows": 0}
        if isinstance(statement, Create):
            names = [part_name(statement.table, number) for number in range(statement.partitions)] or [statement.table]
            return [self._create(replace(statement, table=name)) for name in names][-1]
        if isinstance(statement, Drop):
            return self._drop(statement)
        blocked_tables = self.block_lists["write_block_list" if isinstance(statement, Insert) else "read_block_list"]
        if not forwarded and statement.table in blocked_tables:
            raise QueryError(BLOCKED % statement.table)
        return self._local(statement)

    def route(self, table: str) -> Optional[str]:
        """Return the node that HoraeMeta reports for the table, or None. Raises QueryError."""
        if self._meta is None:
            return self._node if self._shards.table(table) else None
        try:
            nodes: Dict[str, str] = self._meta.ask("route", {"tables": [table]})["nodes"]
        except MetaError as error:
            raise QueryError(ROUTE_FAILED % error) from error
        return nodes.get(table)

    def _is_here(self, owner: str) -> bool:
        """Return True if the address is this node. Like the real daemon, this accepts every loopback address with the right port."""
        if owner == self._node:
            return True
        host, _, port = owner.rpartition(":")
        return port == self._node.rpartition(":")[2] and _is_loopback(host)

    def _forward(self, owner: str, text: str) -> Result:
        try:
            answer = call("POST", "http://%s/simulator/sql" % owner, {"query": text}, FORWARD_TIMEOUT)
        except Unreachable as error:
            raise QueryError("Failed to connect endpoint, endpoint:http://%s, err:tcp connect error: %s" % (owner, error)) from error
        try:
            body = dict(answer.json())
        except ValueError as error:
            raise QueryError(
                "Failed to connect endpoint, endpoint:http://%s, err:not a data node: status %d" % (owner, answer.status)
            ) from error
        if answer.status != 200:
            failure = QueryError(str(body["message"]), str(body["source"]), str(body["whole"]))
            raise QueryError("", whole=failure.whole or failure.elsewhere(text))
        return body

    def _forward_to_part(self, owner: str, text: str) -> Result:
        try:
            return self._forward(owner, text)
        except QueryError as error:
            raise QueryError(EXECUTE, FAILED % "Failed to query from table in server, endpoint:%s" % owner) from error

    def _table(self, name: str) -> Table:
        try:
            table = self._shards.table(name)
        except Recovering as error:
            raise QueryError(FIND % name, NOT_READY) from error
        if table is None:
            raise QueryError(PLAN, NOT_FOUND % name)
        return table

    def _local(self, statement: Union[Insert, Select]) -> Result:
        table = self._table(statement.table)
        try:
            if isinstance(statement, Insert):
                return {"affected_rows": table.insert(statement.columns, statement.rows)}
            return {"rows": query.select(statement, table.schema.ordered(), table.rows())}
        except (TableError, OSError, Unreachable, EtcdError) as error:
            raise QueryError(EXECUTE, FAILED % error) from error

    def _create(self, statement: Create) -> Result:
        """Create a table. In a cluster, an existing table is an error even with IF NOT EXISTS."""
        body = {"name": statement.table, "schema": statement.schema.to_json()}
        try:
            if self._meta:
                self._meta.ask("create_table", body)
            elif not self._create_alone(statement) and not statement.if_not_exists:
                raise QueryError(EXECUTE, ALREADY_EXISTS % statement.table)
        except MetaError as error:
            raise QueryError(EXECUTE, CREATE_FAILED % (_request(statement), error)) from error
        except ShardError as error:
            raise QueryError(EXECUTE, FAILED % error) from error
        return {"affected_rows": 0}

    def _create_alone(self, statement: Create) -> bool:
        if self._shards.table(statement.table):
            return False
        number = max((table.number for table in self._shards.tables()), default=-1) + 1
        self._shards.create_table(0, 0, number, statement.table, statement.schema.to_json())
        return True

    def _drop(self, statement: Drop) -> Result:
        try:
            if self._meta:
                self._meta.ask("drop_table", {"name": statement.table})
            else:
                self._shards.drop_table(0, 0, statement.table)
        except (MetaError, ShardError) as error:
            raise QueryError(EXECUTE, DROP_FAILED % (json.dumps(statement.table), error)) from error
        return {"affected_rows": 0}


def _request(statement: Create) -> str:
    options = ", ".join("%s: %s" % (json.dumps(name), json.dumps(value)) for name, value in statement.schema.options)
    if_not_exists = json.dumps(statement.if_not_exists)
    return CREATE_REQUEST % (json.dumps(statement.table), json.dumps(statement.engine), if_not_exists, options)


def _is_loopback(host: str) -> bool:
    try:
        return ipaddress.IPv4Address(host).is_loopback
    except ValueError:
        return False
