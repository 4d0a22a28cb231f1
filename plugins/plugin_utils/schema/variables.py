# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The table of variables and keys: every variable of the roles horaemeta and horaedb, and every key that the collection writes into the daemons' files.

inventory/cluster_model.py reads the inventory with it, render/daemon_config.py writes the files, and adopt/variables.py converts a file back to variables.
A variable that sets a key needs a row here, a default and an argument spec. The key must be in versions/. Then run `make schema-docs`.

The schemas have the types too, but reading a schema takes 30 ms, for every host.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import Enum
from typing import Any, Union


class Change(Enum):
    """How an existing cluster applies a new value of a variable. generators/generate.py writes it into the roles' README.md.

    If the keys of a table differ, the most serious class counts: in horaedb_object_store, a new bucket moves the data, a new password doesn't.
    """

    ROLLS = "rolls"
    MOVES = "moves"
    NEVER = "never"


class Kind(Enum):
    """How the value of a key is read. OTHER is written unchanged; the schema validates it."""

    PORT = "port"
    NUMBER = "number"
    TEXT = "text"
    PATH = "path"
    TABLE = "table"
    OTHER = "other"


@dataclass(frozen=True)
class Variable:
    """A variable of a role and its key in the daemon's file.

    `key`: the key that has the variable's value. `field`: the name in the model, for values that code reads by name; the model has the others by variable.
    `environment`: the environment variable that overrides the key. `follows`: the members' variable that provides the default.
    """

    name: str
    change: Change
    key: str = ""
    kind: Kind = Kind.OTHER
    field: str = ""
    environment: str = ""
    follows: str = ""


@dataclass(frozen=True)
class Derived:
    """A key whose value the collection derives. `variable`: the variable that changes it; empty for the daemon's settings.

    `of_inventory`: the value follows from the inventory, so an adopted file needs no variable for it.
    """

    key: str
    variable: str = ""
    of_inventory: bool = False


ROLLS, MOVES, NEVER = Change.ROLLS, Change.MOVES, Change.NEVER

# In the order of the file. Another order changes the file, which restarts every process of every cluster.
TABLE: Mapping[str, Sequence[Union[Variable, Derived]]] = {
    "horaemeta": (
        Variable("horaemeta_node_name", ROLLS, "node-name", Kind.TEXT, "name", "NODE_NAME"),
        Derived("addr", "horaemeta_address", of_inventory=True),
        Variable("horaemeta_data_dir", MOVES, "data-dir", Kind.PATH, "data_dir", "DATA_DIR"),
        Variable("horaemeta_storage_root_path", NEVER, "storage-root-path", Kind.TEXT, "root_path", "STORAGE_ROOT_PATH"),
        Derived("initial-cluster", "horaemeta_group", of_inventory=True),
        Derived("initial-cluster-state", of_inventory=True),
        Derived("client-urls", "horaemeta_client_port", of_inventory=True),
        Derived("advertise-client-urls", "horaemeta_address", of_inventory=True),
        Derived("peer-urls", "horaemeta_peer_port", of_inventory=True),
        Derived("advertise-peer-urls", "horaemeta_address", of_inventory=True),
        Variable("horaemeta_http_port", ROLLS, "http-port", Kind.PORT, "http_port", "HTTP_PORT"),
        Variable("horaemeta_default_cluster_name", NEVER, "default-cluster-name", Kind.TEXT, "cluster_name", "DEFAULT_CLUSTER_NAME"),
        Variable("horaemeta_default_cluster_node_count", ROLLS, "default-cluster-node-count", Kind.NUMBER, "node_count", "DEFAULT_CLUSTER_NODE_COUNT"),
        Variable("horaemeta_default_cluster_shard_total", NEVER, "default-cluster-shard-total", Kind.NUMBER, "shard_total", "DEFAULT_CLUSTER_SHARD_TOTAL"),
        Variable("horaemeta_topology_type", NEVER, "topology-type", Kind.TEXT, "topology_type", "TOPOLOGY_TYPE"),
        # The other members identify a member by its peer URL, which contains address and port.
        Variable("horaemeta_address", MOVES),
        Variable("horaemeta_peer_port", MOVES),
        Variable("horaemeta_client_port", ROLLS),
        # The user owns the files.
        Variable("horaemeta_user", MOVES),
        Variable("horaemeta_group", ROLLS),
        Variable("horaemeta_binary", ROLLS),
        Variable("horaemeta_checksum", ROLLS),
        Variable("horaemeta_image_binary", ROLLS),
        Variable("horaemeta_install_method", ROLLS),
        Variable("horaemeta_engine_options", ROLLS),
        Variable("horaemeta_version", ROLLS),
        # A key in these variables has the class of its own variable, if there is one.
        Variable("horaemeta_settings", ROLLS),
        Variable("horaemeta_environment", ROLLS),
        Variable("horaemeta_log_dir", ROLLS),
        Variable("horaemeta_config_dir", ROLLS),
        Variable("horaemeta_install_dir", ROLLS),
        Variable("horaemeta_keep_generations", ROLLS),
        Variable("horaemeta_snapshot_dir", ROLLS),
        Variable("horaemeta_snapshot_keep", ROLLS),
        Variable("horaemeta_ready_timeout", ROLLS),
        Variable("horaemeta_stop_timeout", ROLLS),
        Variable("horaemeta_limit_nofile", ROLLS),
        Variable("horaemeta_private_users", ROLLS),
        Variable("horaemeta_service_options", ROLLS),
    ),
    "horaedb": (
        # The node's name consists of this address and the gRPC port.
        Variable("horaedb_server_addr", MOVES, "node.addr", Kind.TEXT, "server_addr", "HORAEDB_SERVER_ADDR"),
        Variable("horaedb_bind_addr", ROLLS, "server.bind_addr", Kind.TEXT, "bind_addr"),
        Variable("horaedb_http_port", ROLLS, "server.http_port", Kind.PORT, "http_port"),
        Variable("horaedb_grpc_port", MOVES, "server.grpc_port", Kind.PORT, "grpc_port"),
        Variable("horaedb_mysql_port", ROLLS, "server.mysql_port", Kind.PORT),
        Variable("horaedb_postgresql_port", ROLLS, "server.postgresql_port", Kind.PORT),
        Derived("tracing.dir", "horaedb_data_dir"),
        Variable("horaedb_wal", MOVES, "analytic.wal", Kind.TABLE),
        Derived("analytic.storage.disk_cache_dir", "horaedb_data_dir"),
        Variable("horaedb_object_store", MOVES, "analytic.storage.object_store", Kind.TABLE),
        Variable("horaedb_retention", ROLLS, "analytic.table_opts.ttl"),
        # The daemon reads CLUSTER_NAME, HORAEMETA_SERVER_ADDR and ETCD_ADDRS in this mode only.
        Derived("cluster_deployment.mode", of_inventory=True),
        Variable(
            "horaedb_cluster_name",
            NEVER,
            "cluster_deployment.meta_client.cluster_name",
            Kind.TEXT,
            "cluster_name",
            "CLUSTER_NAME",
            follows="horaemeta_default_cluster_name",
        ),
        Variable("horaedb_meta_endpoint", ROLLS, "cluster_deployment.meta_client.meta_addr", Kind.TEXT, "meta_addr", "HORAEMETA_SERVER_ADDR"),
        Derived("cluster_deployment.meta_client.lease"),
        Derived("cluster_deployment.meta_client.timeout"),
        Derived("cluster_deployment.etcd_client.server_addrs", "horaedb_meta_endpoint", of_inventory=True),
        Variable("horaedb_etcd_root_path", NEVER, "cluster_deployment.etcd_client.root_path", Kind.TEXT, "root_path", follows="horaemeta_storage_root_path"),
        Derived("cluster_deployment.etcd_client.shard_lock_lease_ttl_sec"),
        Derived("cluster_deployment.etcd_client.enable_shard_lock_fast_reacquire"),
        # The default of horaedb_server_addr.
        Variable("horaedb_address", MOVES),
        Variable("horaedb_data_dir", MOVES),
        # The user owns the files.
        Variable("horaedb_user", MOVES),
        Variable("horaedb_group", ROLLS),
        Variable("horaedb_binary", ROLLS),
        Variable("horaedb_checksum", ROLLS),
        Variable("horaedb_image_binary", ROLLS),
        Variable("horaedb_install_method", ROLLS),
        Variable("horaedb_engine_options", ROLLS),
        Variable("horaedb_version", ROLLS),
        Variable("horaedb_wal_rocksdb_built", ROLLS),
        # A key in these variables has the class of its own variable, if there is one.
        Variable("horaedb_settings", ROLLS),
        Variable("horaedb_environment", ROLLS),
        Variable("horaedb_users", ROLLS),
        Variable("horaedb_log_dir", ROLLS),
        Variable("horaedb_config_dir", ROLLS),
        Variable("horaedb_install_dir", ROLLS),
        Variable("horaedb_keep_generations", ROLLS),
        Variable("horaedb_ready_timeout", ROLLS),
        Variable("horaedb_stop_timeout", ROLLS),
        Variable("horaedb_limit_nofile", ROLLS),
        Variable("horaedb_private_users", ROLLS),
        Variable("horaedb_service_options", ROLLS),
        Variable("horaedb_wal_limit_mib", ROLLS),
        Variable("horaedb_data_keeper_enabled", ROLLS),
        Variable("horaedb_data_keeper_executable", ROLLS),
        Variable("horaedb_data_keeper_install_dir", ROLLS),
    ),
}
# The other services. Only their own host uses them, so all of their variables roll. A preflight rule refuses a new directory for the keeper's records.
OTHER_SERVICES = ("meta_proxy", "shard_keeper")
# Keys that the collection adds to a table that an operator's variable defines.
ADDED = {"analytic.wal.data_dir": "horaedb_data_dir", "analytic.storage.object_store.data_dir": "horaedb_data_dir"}


@functools.cache
def variables(daemon: str) -> Mapping[str, Variable]:
    """Return the daemon's variables by name."""
    return {row.name: row for row in TABLE[daemon] if isinstance(row, Variable)}


@functools.cache
def values_of_keys(daemon: str) -> Sequence[Variable]:
    """Return the variables that set a single key."""
    return [row for row in variables(daemon).values() if row.key and row.kind is not Kind.TABLE]


@functools.cache
def tables(daemon: str) -> Mapping[str, Sequence[str]]:
    """Return the variables that set a whole table of the file, with its path."""
    return {row.name: row.key.split(".") for row in variables(daemon).values() if row.kind is Kind.TABLE}


@functools.cache
def written(daemon: str) -> Mapping[str, str]:
    """Return every key that the collection writes, in the order of the file, with its variable. An empty variable stands for the daemon's settings."""
    return {row.key: row.name if isinstance(row, Variable) else row.variable for row in TABLE[daemon] if row.key}


def below(variable: str, path: Sequence[Any]) -> str:
    """Return the path below a variable: horaedb_settings.logger.level, horaemeta_settings['lease-sec'], horaedb_settings.limiter.rules[0].type"""
    steps = ("[%d]" % step if isinstance(step, int) else ".%s" % step if re.fullmatch(r"\w+", step) else "['%s']" % step for step in path)
    return variable + "".join(steps)


def variable_of(daemon: str, path: Sequence[Any], values: Mapping[str, Any]) -> tuple[str, bool]:
    """Return the variable to change for a path of the file, and whether the operator has set it."""
    settings, dotted = "%s_settings" % daemon, ".".join(map(str, path))
    if _has(values.get(settings), path):
        return below(settings, path), True
    for table, prefix in tables(daemon).items():
        if list(path[: len(prefix)]) == list(prefix):
            rest = path[len(prefix) :]
            if _has(values.get(table), rest):
                return below(table, rest), True
            # A derived data_dir isn't a key of the operator's table. Any other missing key is.
            if rest and dotted not in ADDED:
                return below(table, rest), False
    return ADDED.get(dotted) or written(daemon).get(dotted) or below(settings, path), False


def _has(tree: Any, path: Sequence[Any]) -> bool:
    for step in path:
        if isinstance(tree, Mapping) and step in tree or isinstance(tree, list) and isinstance(step, int) and step < len(tree):
            tree = tree[step]
        else:
            return False
    return isinstance(tree, (Mapping, list)) if not path else True
