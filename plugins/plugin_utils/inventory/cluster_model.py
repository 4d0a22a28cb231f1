# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Build the model from the collection's variables. No other code reads them.

Each daemon reads its file first and then its environment, which overrides the file
(observed with the real binaries). The model does the same, so that the rules check
the values that the process will use.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from typing import Any, Callable, Dict, List, Mapping, Optional, Sequence, Tuple
from urllib.parse import urlsplit

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Faults, Finding, by_value, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import paths
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import LEASE, LOCK_TTL, USERS_FILE, storage_table
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.addresses import is_malformed_ipv4
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.tree import merge
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import Kind, values_of_keys

Vars = Mapping[str, Any]

# Replaces values that a data node takes from a missing or unreadable member. The member has its own finding.
UNKNOWN = "unknown"


@rule("value.type")
def value_type(hosts: Sequence[str], message: str, variable: str) -> Faults:
    """Report a value of the wrong type. `message`: the value and the expected type."""
    yield hosts, message, "Correct %s." % variable


@rule("nodes.disagree")
def nodes_disagree(variable: str, nodes: Mapping[str, Vars]) -> Faults:
    """Require the same value on all data nodes, because the model has only one."""
    pairs = [(host, values.get(variable)) for host, values in nodes.items()]
    if len({str(value) for _host, value in pairs}) > 1:
        yield (
            tuple(nodes),
            "%s differs between the data nodes (%s), but applies to the whole cluster." % (variable, by_value(pairs)),
            "Give %s one value for all data nodes." % variable,
        )


class _Reader:
    """Reads typed values of one host and collects a finding for each wrong value."""

    def __init__(self, host: str, findings: List[Finding]) -> None:
        self._host = host
        self._findings = findings

    def text(self, value: Any, name: str) -> str:
        if isinstance(value, (str, int, float)) and not isinstance(value, bool) and str(value).strip():
            return str(value).strip()
        self._add_type_finding(name, value, "a non-empty text")
        return ""

    def path(self, value: Any, name: str) -> str:
        path = paths.normal(self.text(value, name))
        unfit = paths.unfit_character(path)
        if unfit:
            self._findings += value_type((self._host,), "%s is %r, and a path in a unit can't contain %r." % (name, path, unfit), name)
        return path

    def number(self, value: Any, name: str) -> int:
        if not isinstance(value, bool) and re.match(r"^[0-9]+$", str(value).strip()):
            return int(str(value).strip())
        self._add_type_finding(name, value, "a whole number")
        return -1

    def port(self, value: Any, name: str) -> int:
        number = self.number(value, name)
        if number != -1 and not 1 <= number <= 65535:
            self._add_type_finding(name, value, "a port between 1 and 65535")
        return number

    def address(self, values: Vars, variable: str) -> str:
        """Return the variable, else the address for ssh, else the inventory name. Gathered facts aren't used, because --limit would change the result."""
        candidates = {**{name: values.get(name) for name in (variable, "ansible_host", "ansible_ssh_host")}, "the inventory name": self._host}
        name, value = next((name, str(value).strip()) for name, value in candidates.items() if value is not None and str(value).strip())
        if is_malformed_ipv4(value):
            self._add_type_finding(name, value, "an IPv4 address")
        return value

    def texts(self, value: Any, name: str) -> Tuple[str, ...]:
        """Return the items of a list or of a text with commas, which environment variables contain."""
        items = value.split(",") if isinstance(value, str) else value
        if isinstance(items, (list, tuple)):
            return tuple(self.text(item, name) for item in items)
        self._add_type_finding(name, value, "a list")
        return ()

    def table(self, value: Any, name: str) -> Dict[str, Any]:
        if value is None:
            return {}
        if isinstance(value, Mapping):
            return dict(value)
        kind, hint = "a single value", ""
        if isinstance(value, str) and value.lstrip().startswith("{"):
            # Ansible parses a dictionary in an INI file as Python, and leaves it as a text if that fails.
            kind = "a text"
            hint = """. An INI file needs Python's spelling (True, False, None); with -e write '{"%s": {...}}'""" % name.split(".")[0]
        elif isinstance(value, str):
            kind, hint = "a text", ". With Ansible Vault, encrypt its single values, not the whole dictionary"
        elif isinstance(value, (list, tuple)):
            kind = "a list"
        # Don't show the value. It may be a decrypted table with secrets.
        self._findings += value_type((self._host,), "%s is %s, which is not a dictionary%s." % (name, kind, hint), name)
        return {}

    def _add_type_finding(self, name: str, value: Any, expected: str) -> None:
        self._findings += value_type((self._host,), "%s is %r, which is not %s." % (name, value, expected), name)


class _EffectiveValue:
    """Determines the effective value of a key and the variable that sets it. The environment overrides the settings, which override the derived value."""

    def __init__(self, role: str, read: _Reader, values: Vars, overrides: Dict[str, str]) -> None:
        self._role = role
        self._settings = read.table(values.get(role + "_settings"), role + "_settings")
        self._environment = read.table(values.get(role + "_environment"), role + "_environment")
        self._overrides = overrides

    def __call__(self, path: str, environment: str, derived: Any, variable: str) -> Tuple[Any, str]:
        if environment in self._environment:
            return self._override(variable, self._environment[environment], "%s_environment['%s']" % (self._role, environment))
        tree: Any = self._settings
        for step in path.split("."):
            if isinstance(tree, Mapping) and step not in tree:
                return derived, variable
            # null removes a key with everything below it. The daemon would use its own default, which no rule has checked.
            tree = tree[step] if isinstance(tree, Mapping) else None
        return self._override(variable, tree, "%s_settings.%s" % (self._role, path))

    def _override(self, variable: str, value: Any, name: str) -> Tuple[Any, str]:
        if variable:
            self._overrides[variable] = name
        return value, name


def url_of(address: str, port: int) -> str:
    return "http://%s:%d" % ("[%s]" % address if ":" in address else address, port)


def port_of(url: str) -> Optional[int]:
    """Return the port of the first comma-separated URL, or None."""
    try:
        return urlsplit(url.split(",")[0].strip()).port
    except ValueError:
        return None


# The second loopback address, so that the proxy can use the same port number for etcd.
PROXIED_ETCD = "127.0.0.2"


@dataclass(frozen=True)
class _MetaAddresses:
    """The addresses at which HoraeDB reaches HoraeMeta and its etcd."""

    meta_addr: str
    etcd_addrs: Sequence[str]


def _meta_addresses(endpoint: str, proxy_port: int, members: Sequence[Member]) -> _MetaAddresses:
    """Return the addresses for an endpoint setting. With a single member no proxy is used.

    HoraeDB distributes its etcd requests over all addresses. If a member's host is down, each request to it takes 5 s and
    shard locks expire: shards were lost and reopened for 90 s. The proxy only uses members that answer.
    """
    if endpoint == "proxy" and len(members) > 1:
        return _MetaAddresses("http://127.0.0.1:%d" % proxy_port, ["%s:%d" % (PROXIED_ETCD, proxy_port)])
    direct = members[0].client_url if members else UNKNOWN
    return _MetaAddresses((direct if endpoint in ("proxy", "direct") else endpoint) or UNKNOWN, ["%s:%d" % (m.address, m.client_port) for m in members])


def _has_ssh_address(values: Vars, variable: str) -> bool:
    return bool(values.get("ansible_ssh_host")) and not values.get("ansible_host") and not values.get(variable)


def _is_true(values: Vars, name: str) -> bool:
    # Same conversion as the filter `bool`, which the role uses.
    return str(values.get(name, False)).lower() in ("true", "yes", "on", "1")


def _keys(daemon: str, read: _Reader, resolve: _EffectiveValue, values: Vars, derived: Vars) -> Dict[str, Any]:
    """Return the effective values in the fields of the model. `derived`: the values of variables that are null."""
    readers: Mapping[Kind, Callable[[Any, str], Any]] = {Kind.PORT: read.port, Kind.NUMBER: read.number, Kind.TEXT: read.text, Kind.PATH: read.path}
    rows, effective = values_of_keys(daemon), {}
    for row in rows:
        value = derived.get(row.name) if values.get(row.name) is None else values[row.name]
        if row.kind in readers:
            value = readers[row.kind](*resolve(row.key, row.environment, value, row.name))
        effective[row.name] = value
    return {
        "ports": {row.name: effective[row.name] for row in rows if row.kind is Kind.PORT},
        "other_keys": {row.name: effective[row.name] for row in rows if row.kind is not Kind.PORT and not row.field},
        **{row.field: effective[row.name] for row in rows if row.field},
    }


def _directories(read: _Reader, values: Vars) -> Dict[str, str]:
    """Return the directories of all roles on this host, except the data directory, which is read with the keys."""
    names = [name for name in values if re.search("_(log|config|install|state)_dir$", name)]
    return {name: read.path(values[name], name) for name in names}


def _member(host: str, values: Vars, node_count: int, findings: List[Finding], overrides: Dict[str, str]) -> Member:
    read = _Reader(host, findings)
    resolve = _EffectiveValue("horaemeta", read, values, overrides)
    address = read.address(values, "horaemeta_address")
    client, peer = (read.port(values.get(v), v) for v in ("horaemeta_client_port", "horaemeta_peer_port"))
    client_url = read.text(*resolve("advertise-client-urls", "ADVERTISE_CLIENT_URLS", url_of(address, client), "horaemeta_address"))
    peer_url = read.text(*resolve("advertise-peer-urls", "ADVERTISE_PEER_URLS", url_of(address, peer), "horaemeta_address"))
    client, peer = port_of(client_url) or client, port_of(peer_url) or peer
    derived = {"horaemeta_node_name": host, "horaemeta_default_cluster_node_count": node_count}
    keys = _keys("horaemeta", read, resolve, values, derived)
    keys["ports"].update(horaemeta_client_port=client, horaemeta_peer_port=peer)
    return Member(
        host=host,
        address=address,
        client_port=client,
        peer_port=peer,
        client_url=client_url,
        peer_url=peer_url,
        directories=_directories(read, values),
        keeper_port=read.port(values.get("shard_keeper_port"), "shard_keeper_port") if _is_true(values, "shard_keeper_enabled") else 0,
        user=read.text(values.get("horaemeta_user"), "horaemeta_user"),
        # Preflight adds the values of the running daemons.
        former_http_port=0,
        former_client_port=0,
        former_client_url="",
        has_ssh_address=_has_ssh_address(values, "horaemeta_address"),
        **keys,
    )


def _node(host: str, values: Vars, members: Tuple[Member, ...], addresses: _MetaAddresses, findings: List[Finding], overrides: Dict[str, str]) -> Node:
    read = _Reader(host, findings)
    resolve = _EffectiveValue("horaedb", read, values, overrides)
    address = read.address(values, "horaedb_address")
    data_dir = read.path(values.get("horaedb_data_dir"), "horaedb_data_dir")

    def storage(path: str, variable: str) -> Tuple[str, str]:
        """Return type and local directory of the object store or the WAL. The directory is empty for remote storage."""
        base = storage_table(read.table(values.get(variable), variable), data_dir)
        override, name = resolve(path, "", {}, variable)
        table = merge(base, read.table(override, name)) if override is not None else {}
        kind = read.text(table.get("type"), name + ".type")
        if kind not in ("Local", "RocksDB"):
            return kind, ""
        directory = table.get("data_dir")
        return kind, data_dir if directory == data_dir else read.path(directory, name + ".data_dir")

    store, store_dir = storage("analytic.storage.object_store", "horaedb_object_store")
    wal, wal_dir = storage("analytic.wal", "horaedb_wal")
    etcd_client = "cluster_deployment.etcd_client."
    has_users = resolve("server.auth.enable", "", bool(values.get("horaedb_users")), "")[0] is True
    derived = {"horaedb_server_addr": address, **_defaults_from_members(members)}
    return Node(
        host=host,
        address=address,
        data_dir=data_dir,
        etcd_addrs=read.texts(*resolve(etcd_client + "server_addrs", "ETCD_ADDRS", addresses.etcd_addrs, "")),
        store=store,
        store_dir=store_dir,
        wal=wal,
        wal_dir=wal_dir,
        lease=read.text(*resolve("cluster_deployment.meta_client.lease", "", LEASE, "")),
        lock_ttl=read.number(*resolve(etcd_client + "shard_lock_lease_ttl_sec", "", LOCK_TTL, "")),
        directories=_directories(read, values),
        user=read.text(values.get("horaedb_user"), "horaedb_user"),
        former_http_port=0,
        former_name="",
        former_meta_addr="",
        has_ssh_address=_has_ssh_address(values, "horaedb_address"),
        users_file=str(resolve("server.auth.source", "", USERS_FILE, "")[0] or "") if has_users else "",
        has_data_keeper=wal == "Local" and _is_true(values, "horaedb_data_keeper_enabled"),
        # The file contains the address that the endpoint setting stands for.
        **_keys("horaedb", read, resolve, {**values, "horaedb_meta_endpoint": addresses.meta_addr}, derived),
    )


def _defaults_from_members(members: Sequence[Member]) -> Dict[str, Any]:
    """Return the default values that a data node takes from the members."""
    fields = {row.name: row.field for row in values_of_keys("horaemeta")}
    followers = [row for row in values_of_keys("horaedb") if row.follows]
    return {row.name: (getattr(members[0], fields[row.follows]) if members else "") or UNKNOWN for row in followers}


def _common_value(variable: str, nodes: Mapping[str, Vars], findings: List[Finding]) -> Any:
    """Return the value of a cluster-wide variable from the first node. Different values are reported."""
    findings += nodes_disagree(variable, nodes)
    return next(iter(nodes.values())).get(variable)


@dataclass(frozen=True)
class ClusterModel:
    """The model, and findings about unreadable values. `overrides`: host -> variable -> setting that overrides it."""

    topology: Topology
    unreadable: List[Finding]
    overrides: Mapping[str, Mapping[str, str]]

    def explained(self, findings: Sequence[Finding]) -> List[Finding]:
        """Add the effective setting to findings that name an overridden variable."""
        return [replace(finding, change=finding.change + self._override_note(finding)) for finding in findings]

    def _override_note(self, finding: Finding) -> str:
        pairs = [
            (host, name)
            for host, names in self.overrides.items()
            for variable, name in names.items()
            if (not finding.hosts or host in finding.hosts) and re.search(r"\b%s\b" % variable, finding.change)
        ]
        return " The value in force comes from %s." % by_value(pairs) if pairs else ""


def build(members: Mapping[str, Vars], nodes: Mapping[str, Vars]) -> ClusterModel:
    """Build the model from variables.

    Both mappings contain all variables of each inventory host, including the roles' defaults.
    The hosts are sorted, so that no file depends on their order in the inventory. Cluster-wide values come from the first member.
    Rules report differences between members.
    """
    findings: List[Finding] = []
    members, nodes = dict(sorted(members.items())), dict(sorted(nodes.items()))
    endpoint, proxy_port = "", 0
    if nodes:
        read = _Reader(next(iter(nodes)), findings)
        endpoint = read.text(_common_value("horaedb_meta_endpoint", nodes, findings), "horaedb_meta_endpoint")
        proxy_port = read.port(_common_value("meta_proxy_port", nodes, findings), "meta_proxy_port")
    overrides: Dict[str, Dict[str, str]] = {host: {} for host in (*members, *nodes)}
    member_models = tuple(_member(host, values, len(nodes), findings, overrides[host]) for host, values in members.items())
    addresses = _meta_addresses(endpoint, proxy_port, member_models)
    first = member_models[0] if member_models else None
    topology = Topology(
        cluster=first.cluster_name if first else "",
        topology_type=first.topology_type if first else "",
        shard_total=first.shard_total if first else 0,
        node_count=first.node_count if first else 0,
        root_path=first.root_path if first else "",
        meta_endpoint=endpoint,
        proxy_port=proxy_port,
        members=member_models,
        nodes=tuple(_node(host, values, member_models, addresses, findings, overrides[host]) for host, values in nodes.items()),
    )
    return ClusterModel(topology, findings, overrides)
