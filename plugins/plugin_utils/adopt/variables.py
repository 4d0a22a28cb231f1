# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Convert the current configuration of a daemon to inventory variables. Pure."""

from __future__ import annotations

import copy
import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

import yaml
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import MARK
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt import config_file
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt.installed_daemon import InstalledDaemon
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import port_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import settings_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import check
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import values as schema_values
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.keys import Key, Schema
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import TABLE, Derived, Kind, tables, values_of_keys

_SECRET = re.compile(r"secret|password|passwd|token|credential|key_id", re.IGNORECASE)


@dataclass(frozen=True)
class Adopted:
    """The result of the conversion. `notes`: steps and settings that variables can't express. `omissions`: the notes about missing values."""

    variables: dict[str, Any]
    notes: list[str]
    findings: list[dict[str, Any]]
    omissions: list[str]

    def text(self) -> str:
        return yaml.safe_dump(self.variables, sort_keys=False, default_flow_style=False, width=120)


def adopted(daemon: str, installed: InstalledDaemon, version: str | None, defaults: Mapping[str, Any], show_secrets: bool) -> Adopted:
    """Convert an installed daemon. `defaults`: the role's defaults. Raises Unreadable for invalid TOML, and ValueError for an invalid version."""
    schema = check.pick(daemon, version or check.newest(daemon))
    known_variables = {**schema.overrides, **schema.environment}
    environment = {
        name: value
        for name, value in installed.environment.items()
        if name != MARK and (name in known_variables or name in installed.unit_variables or name.startswith(("HORAE", "CERESDB_")))
    }
    findings = config_file.findings(daemon, installed.text, version, environment)
    converter = _Converter(schema, config_file.parsed(schema, installed.text), environment, show_secrets)
    unknown_keys = [finding["path"] for finding in findings if finding["rule"] == settings_rules.RULES[check.UNKNOWN].id]
    variables = converter.horaemeta(installed) if daemon == "horaemeta" else converter.horaedb()
    if installed.user:
        variables["%s_user" % daemon] = installed.user
    if installed.limit_nofile.isdigit():
        variables["%s_limit_nofile" % daemon] = int(installed.limit_nofile)
    variables = {name: value for name, value in variables.items() if value is not None and value != defaults.get(name)}
    settings = converter.settings(unknown_keys)
    if settings:
        variables["%s_settings" % daemon] = settings
    other_variables = {
        # The URL of a proxy may contain a password.
        name: converter.hidden(value, name, _SECRET.search(name) is not None or schema_values.masked(value) != value)
        for name, value in environment.items()
        if name not in schema.overrides
    }
    if other_variables:
        variables["%s_environment" % daemon] = other_variables
    omissions = ["Left out, because the daemon doesn't know them: %s." % ", ".join(unknown_keys)] * bool(unknown_keys) + converter.notes
    return Adopted(variables, [*_notes(daemon, installed), *omissions], findings, omissions)


def _notes(daemon: str, installed: InstalledDaemon) -> list[str]:
    notes = ["The program is run as: %s. Copy it to the controller and name it %s_binary." % (installed.command or "unknown", daemon)]
    if MARK in installed.environment:
        notes.append("This collection installed it: there is nothing to adopt.")
    elif installed.unit:
        notes.append("The unit %s is not taken over. Stop and disable it before this collection's own starts." % installed.unit)
    if installed.user == "root":
        notes.append(
            "It runs as root. Leave %s_user at its default, and give the data directory to that user while the daemon is stopped." % daemon
        )
    if daemon == "horaedb":
        notes.append(
            "The collection sets lease, timeout and fast lock reacquisition if the file doesn't; --check --diff shows them."
        )
    return notes


# Data directory of HoraeDB 2.1.0 for local storage without data_dir.
DEFAULT_DATA = "/tmp/horaedb"
# Storage types if the file doesn't set them.
DEFAULT_TYPES = {"horaedb_object_store": "Local", "horaedb_wal": "RocksDB"}


class _Converter:
    """Removes the keys that have variables from a copy of the tree. The remaining keys become settings."""

    def __init__(self, schema: Schema, tree: dict[str, Any], environment: Mapping[str, str], show_secrets: bool) -> None:
        self._schema = schema
        self._check = check.Check(schema, tree, None, environment)
        self._tree = tree
        self._rest = copy.deepcopy(tree)
        self._show_secrets = show_secrets
        self.notes: list[str] = []

    def horaemeta(self, installed: InstalledDaemon) -> dict[str, Any]:
        variables = {}
        urls = {name: self._check.value(name) or "" for name in ("advertise-client-urls", "advertise-peer-urls")}
        host = urlsplit(urls["advertise-client-urls"].split(",")[0]).hostname or self._check.value("addr")
        if host not in ("0.0.0.0", "127.0.0.1", "::"):
            variables["horaemeta_address"] = host
        variables["horaemeta_client_port"] = port_of(urls["advertise-client-urls"])
        variables["horaemeta_peer_port"] = port_of(urls["advertise-peer-urls"])
        variables.update(self._plain())
        if variables["horaemeta_node_name"] == self._schema.paths["node-name"].default:
            variables["horaemeta_node_name"] = "horaemeta-%s" % installed.hostname
        return variables

    def horaedb(self) -> dict[str, Any]:
        variables = self._plain()
        storage_tables = {variable: self._take(path) or {"type": DEFAULT_TYPES[variable]} for variable, path in tables("horaedb").items()}
        valid_tables = [table for table in storage_tables.values() if isinstance(table, dict)]
        for table in valid_tables:
            if table.get("type") in ("Local", "RocksDB"):
                table.setdefault("data_dir", DEFAULT_DATA)
        data_dirs = {table["data_dir"] for table in valid_tables if isinstance(table.get("data_dir"), str)}
        if len(data_dirs) == 1:
            data_dir = variables["horaedb_data_dir"] = data_dirs.pop()
            for table in valid_tables:
                table.pop("data_dir", None)
            self._drop_defaults({"tracing.dir": data_dir + "/tracing", "analytic.storage.disk_cache_dir": data_dir + "/cache"})
        for variable, table in storage_tables.items():
            variables[variable] = self._masked(table, tables("horaedb")[variable])
        return variables

    def settings(self, unknown_keys: list[str]) -> dict[str, Any]:
        for path in (*_inventory_keys(self._schema.daemon), *unknown_keys):
            self._take(path.split("."))
        self._drop_defaults({path: node.default for path, node in self._schema.paths.items() if isinstance(node, Key)})
        remaining: dict[str, Any] = self._masked(_without_empty(self._rest, self._tree), ())
        return remaining

    def hidden(self, value: Any, name: str, secret: bool) -> Any:
        """Return the value, or an expression with a vault variable if it is secret."""
        if not secret or self._show_secrets:
            return value
        variable = "vault_%s_%s" % (self._schema.daemon, re.sub(r"\W", "_", name).lower())
        self.notes.append("Put the value of %s into a vault as %s." % (name, variable))
        return "{{ %s }}" % variable

    def _plain(self) -> dict[str, Any]:
        rows = [row for row in values_of_keys(self._schema.daemon) if not row.follows]
        written = {row.name: self._take(row.key.split(".")) for row in rows}
        return {row.name: self._check.value(row.key) for row in rows if row.kind is not Kind.OTHER or written[row.name] is not None}

    def _take(self, path: Any) -> Any:
        tree = self._rest
        for step in path[:-1]:
            tree = tree.get(step, {}) if isinstance(tree, dict) else {}
        return tree.pop(path[-1], None) if isinstance(tree, dict) else None

    def _drop_defaults(self, values: Mapping[str, Any]) -> None:
        """Remove keys that have these values, except in tables that require all of their keys."""
        for path, value in values.items():
            table = self._schema.paths.get(path.rpartition(".")[0])
            tree: Any = self._rest
            for step in path.split("."):
                tree = tree.get(step) if isinstance(tree, dict) else None
            if tree is not None and tree == value and not getattr(table, "complete", False):
                self._take(path.split("."))

    def _masked(self, tree: Any, path: Any) -> Any:
        if isinstance(tree, dict):
            return {name: self._masked(value, (*path, name)) for name, value in tree.items()}
        node = self._schema.paths.get(".".join(path))
        secret = node.secret if isinstance(node, Key) else bool(path and _SECRET.search(path[-1]))
        # A URL may contain a password.
        return self.hidden(tree, ".".join(path), secret or (isinstance(tree, str) and schema_values.masked(tree) != tree))


def _inventory_keys(daemon: str) -> list[str]:
    """Return the keys that the collection derives from groups and addresses of the inventory, regardless of this file."""
    return [row.key for row in TABLE[daemon] if (row.of_inventory if isinstance(row, Derived) else row.follows)]


def _without_empty(tree: Any, original: Any) -> Any:
    """Remove tables that have become empty. Tables that were empty originally are kept."""
    if not isinstance(tree, dict):
        return tree
    children = {name: _without_empty(value, original[name]) for name, value in tree.items()}
    return {name: value for name, value in children.items() if value != {} or original[name] == {}}
