"""Read config.toml like horaedb-server: unknown keys are errors at the top level only."""

from __future__ import annotations

import copy
import json
import os
from typing import Any, Dict, List, Mapping, Tuple

import tomllib

from horaedb import rust
from horaedb.defaults import ALL_FIELDS_REQUIRED, CLUSTER_DEPLOYMENT, DEFAULTS, OPTIONAL, STORE_HTTP, STORE_KEYS, WAL_KEYS
from horaedb.units import DURATION, SIZE


class ConfigError(Exception):
    """The configuration can't be used. The process exits with 101."""


class Config:
    """A configuration whose values are read by path: `config["server.http_port"]`."""

    def __init__(self, tree: Dict[str, Any]) -> None:
        self.tree = tree

    def __getitem__(self, path: str) -> Any:
        value: Any = self.tree
        for part in path.split("."):
            value = value[part]
        return value

    @property
    def with_meta(self) -> bool:
        return bool(self.tree.get("cluster_deployment", {}).get("mode") == "WithMeta")

    @property
    def node_name(self) -> str:
        return "%s:%d" % (self["node.addr"], self["server.grpc_port"])

    def dump(self) -> str:
        """Return the text of GET /debug/config."""
        return render(self.tree)

    def printed(self, many_lines: bool = False) -> str:
        """Return the configuration as it appears in the log."""
        value = rust.value_of(self.tree)
        return rust.on_many_lines(value) if many_lines else rust.on_one_line(value)

    def cluster_printed(self) -> str:
        """Return the cluster settings as they appear in the log, separately from the rest."""
        return rust.on_one_line(rust.cluster_of(self.tree["cluster_deployment"]))


def quoted(text: str) -> str:
    """Format a string like Rust's Debug."""
    return json.dumps(text, ensure_ascii=False)


def defaults() -> Config:
    """Return the configuration that applies without a file."""
    return Config(copy.deepcopy(DEFAULTS))


def load(path: str, environment: Mapping[str, str] = os.environ) -> Config:
    """Read a configuration file. Raises ConfigError."""
    try:
        with open(path, encoding="utf-8") as stream:
            text = stream.read()
    except OSError as error:
        os_error = 'Os { code: %d, kind: NotFound, message: "%s" }' % (error.errno or 0, error.strerror)
        raise ConfigError("OpenFile { path: %s, source: %s, backtrace: Backtrace( ) }" % (quoted(path), os_error)) from error
    try:
        file_values = tomllib.loads(text)
        tree = _complete(file_values)
    except (tomllib.TOMLDecodeError, ConfigError) as error:
        # The error contains the whole file, including secrets.
        inner = "TomlError { message: %s, original: Some(%s), keys: [], span: None }" % (quoted(str(error)), quoted(text))
        raise ConfigError("ParseToml { path: %s, source: Error { inner: %s }, backtrace: Backtrace( ) }" % (quoted(path), inner)) from error
    _override(tree, environment)
    return Config(tree)


def _override(tree: Dict[str, Any], environment: Mapping[str, str]) -> None:
    if "HORAEDB_SERVER_ADDR" in environment:
        tree["node"]["addr"] = environment["HORAEDB_SERVER_ADDR"]
    cluster = tree.get("cluster_deployment", {})
    if cluster.get("mode") != "WithMeta":
        return
    if "HORAEMETA_SERVER_ADDR" in environment:
        cluster["meta_client"]["meta_addr"] = environment["HORAEMETA_SERVER_ADDR"]
    if "CLUSTER_NAME" in environment:
        cluster["meta_client"]["cluster_name"] = environment["CLUSTER_NAME"]
    if "ETCD_ADDRS" in environment:
        cluster["etcd_client"]["server_addrs"] = environment["ETCD_ADDRS"].split(",")


def _complete(file_values: Dict[str, Any]) -> Dict[str, Any]:
    known = [*DEFAULTS, "cluster_deployment"]
    for name in file_values:
        if name not in known:
            raise ConfigError("unknown field `%s`, expected one of %s" % (name, ", ".join("`%s`" % k for k in known)))
    shape = copy.deepcopy(DEFAULTS)
    analytic = file_values.get("analytic", {})
    if "object_store" in analytic.get("storage", {}):
        shape["analytic"]["storage"]["object_store"] = _store_shape(analytic["storage"]["object_store"])
    if "wal" in analytic:
        kind = _variant(analytic["wal"], "type", WAL_KEYS)
        shape["analytic"]["wal"] = {"type": kind, **copy.deepcopy(WAL_KEYS[kind])}
    wal = analytic.get("wal", {})
    if wal.get("type") == "RocksDB" and set(wal) - {"type", "disable_data"}:
        raise ConfigError("invalid type: map, expected unit struct RocksDBStorageConfig for key `analytic.wal`")
    if "cluster_deployment" in file_values:
        mode = _variant(file_values["cluster_deployment"], "mode", CLUSTER_DEPLOYMENT)
        shape["cluster_deployment"] = copy.deepcopy(CLUSTER_DEPLOYMENT[mode])
    _merge(shape, file_values, "")
    limiter = shape.pop("limiter")
    return dict(shape, limiter=limiter)


def _variant(table: Any, tag: str, variants: Mapping[str, Any]) -> str:
    if not isinstance(table, dict) or tag not in table:
        raise ConfigError("missing field `%s`" % tag)
    if table[tag] not in variants:
        raise ConfigError("unknown variant `%s`, expected one of %s" % (table[tag], ", ".join("`%s`" % v for v in variants)))
    return str(table[tag])


def _store_shape(store: Any) -> Dict[str, Any]:
    """Return the keys that an object store of this `type` has."""
    kind = _variant(store, "type", STORE_KEYS)
    for key in STORE_KEYS[kind]:
        if key not in store:
            raise ConfigError("missing field `%s`" % key)
    shape = {"type": kind, **STORE_KEYS[kind], "max_retries": 3, "timeout": {"timeout": "10s", "io_timeout": "10s"}}
    return shape if kind == "Local" else dict(shape, http=dict(STORE_HTTP))


def _merge(shape: Dict[str, Any], file_values: Dict[str, Any], path: str) -> None:
    table_path = path.rstrip(".")
    if table_path in ALL_FIELDS_REQUIRED:
        for key in shape:
            if key not in file_values:
                raise ConfigError("missing field `%s` for key `%s`" % (key, table_path))
    for key, value in file_values.items():
        key_path = path + key
        if key not in shape:
            if key_path in OPTIONAL:
                if not isinstance(value, OPTIONAL[key_path]):
                    raise ConfigError("invalid type for an optional key: %r" % value)
                shape[key] = value
            continue
        default = shape[key]
        if isinstance(default, dict) and isinstance(value, dict):
            if default:
                _merge(default, value, key_path + ".")
            else:
                shape[key] = value
        else:
            _check(default, value, key_path)
            shape[key] = value


def _check(default: Any, value: Any, where: str) -> None:
    if isinstance(default, str) and default[:1].isdigit():
        if SIZE.fullmatch(default) and not DURATION.fullmatch(default):
            if not isinstance(value, int) and not (isinstance(value, str) and SIZE.fullmatch(value)):
                raise ConfigError("invalid size %r for key `%s`" % (value, where))
            return
        if DURATION.fullmatch(default) and not (isinstance(value, str) and DURATION.fullmatch(value)):
            raise ConfigError("invalid duration %r for key `%s`" % (value, where))
    if isinstance(default, float) and isinstance(value, int) and not isinstance(value, bool):
        return
    if type(value) is not type(default):
        raise ConfigError("invalid type: %s `%r`, expected %s for key `%s`" % (type(value).__name__, value, type(default).__name__, where))


def _literal(value: Any) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, str):
        return '"%s"' % value.replace("\\", "\\\\").replace('"', '\\"')
    if isinstance(value, list):
        return "[%s]" % ", ".join(_literal(item) for item in value)
    if isinstance(value, dict):
        return "{ %s }" % ", ".join("%s = %s" % (key, _literal(item)) for key, item in value.items())
    return str(value)


def render(tree: Mapping[str, Any]) -> str:
    sections: List[Tuple[str, List[str]]] = []

    def walk(table: Mapping[str, Any], path: str) -> None:
        lines = ["%s = %s" % (key, _literal(value)) for key, value in table.items() if not isinstance(value, dict)]
        if path and (lines or not table):
            sections.append((path, lines))
        for key, value in table.items():
            if isinstance(value, dict):
                walk(value, "%s.%s" % (path, key) if path else key)

    walk(tree, "")
    return "\n".join("[%s]\n%s" % (path, "".join(line + "\n" for line in lines)) for path, lines in sections)
