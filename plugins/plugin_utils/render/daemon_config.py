# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The configuration of both daemons as plain trees: the values of the model, overridden by the operator's settings."""

from __future__ import annotations

from typing import Any, Dict, List, Mapping, Optional, Union

from ansible_collections.horaedb.cluster.plugins.module_utils.common.redact import Redactor
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import sizing
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.tree import Tree, from_paths, merge, with_sorted_keys
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.values import environment_text
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import values_of_keys, written

# Heartbeats are sent every 2/3 of the lease, and HoraeMeta always forgets a silent node after 10 s. With a lease of 3s a
# static node may be away for 8 s, with upstream's 10s only for 3.3 s (measured).
LEASE = "3s"
META_TIMEOUT = "2s"
# With a TTL of 15 s, a node that takes back its own lock shortly before the end panics (measured). Planned restarts take far less than 30 s.
LOCK_TTL = 30
# The file with horaedb_users, in the directory of the generation. The path is relative, because the name of a generation is a digest of its files.
USERS_FILE = "users.csv"


def _file(daemon: str, process: Union[Member, Node], derived: Mapping[str, Any]) -> Tree:
    """Return the keys that schema/variables.py lists, in that order. Each value comes from `derived`, or else from the key's variable."""
    values = {**process.ports, **process.other_keys}
    values.update({row.name: getattr(process, row.field) for row in values_of_keys(daemon) if row.field})
    return from_paths({key: derived[key] if key in derived else values[variable] for key, variable in written(daemon).items()})


def horaemeta_config(topology: Topology, host: str, settings: Optional[Mapping[str, Any]] = None) -> Tree:
    """Return the complete tree of HoraeMeta's file on inventory host `host`.

    data-dir, node count and advertise addresses are always written, because their defaults
    (/tmp/horaemeta, 2, 0.0.0.0) are wrong for every real deployment.
    Raises ValueError if `host` is not a member.
    """
    member = topology.member(host)
    if member is None:
        raise ValueError("%s is not a HoraeMeta member of this topology" % host)
    derived = {
        "addr": member.address,
        "initial-cluster": topology.initial_cluster,
        "initial-cluster-state": "new",
        # Keep the former port open until the data nodes use the new one.
        "client-urls": ",".join("http://0.0.0.0:%d" % port for port in (member.client_port, member.former_client_port) if port),
        "advertise-client-urls": member.client_url,
        "peer-urls": "http://0.0.0.0:%d" % member.peer_port,
        "advertise-peer-urls": member.peer_url,
    }
    return merge(_file("horaemeta", member, derived), with_sorted_keys(settings))


def storage_table(value: Optional[Mapping[str, Any]], data_dir: str) -> Tree:
    """Return an object_store or wal table. Type Local or RocksDB gets the data directory, unless the table sets its own."""
    kind = (value or {}).get("type", "Local")
    base = {"type": kind, "data_dir": data_dir} if kind in ("Local", "RocksDB") else {}
    return merge(base, with_sorted_keys(value))


def horaedb_config(
    topology: Topology,
    host: str,
    settings: Optional[Mapping[str, Any]] = None,
    object_store: Optional[Mapping[str, Any]] = None,
    wal: Optional[Mapping[str, Any]] = None,
    memory: int = 0,
) -> Tree:
    """Return the complete tree of HoraeDB's file on inventory host `host`. memory: MiB for HoraeDB, or 0 for no limits.

    [analytic.wal] is always written. Without it the 2.1.0 release build panics, because
    its default (RocksDB) is not compiled in. Cache and tracing are in the data directory instead of /tmp.
    Raises ValueError if `host` is not a data node.
    """
    node = topology.node(host)
    if node is None:
        raise ValueError("%s is not a HoraeDB data node of this topology" % host)
    derived = {
        "tracing.dir": "%s/tracing" % node.data_dir,
        "analytic.wal": storage_table(wal, node.data_dir),
        "analytic.storage.disk_cache_dir": "%s/cache" % node.data_dir,
        "analytic.storage.object_store": storage_table(object_store, node.data_dir),
        "cluster_deployment.mode": "WithMeta",
        "cluster_deployment.meta_client.lease": node.lease,
        "cluster_deployment.meta_client.timeout": META_TIMEOUT,
        "cluster_deployment.etcd_client.server_addrs": list(node.etcd_addrs),
        "cluster_deployment.etcd_client.shard_lock_lease_ttl_sec": node.lock_ttl,
        "cluster_deployment.etcd_client.enable_shard_lock_fast_reacquire": True,
    }
    auth = {"server": {"auth": {"enable": True, "auth_type": "file", "source": USERS_FILE}}} if node.users_file == USERS_FILE else {}
    return merge(merge(_file("horaedb", node, derived), {**auth, **sizing.settings(memory, node.has_data_keeper)}), with_sorted_keys(settings))


def settings_of(daemon: str, values: Mapping[str, Any]) -> List[Any]:
    """Return the last arguments of the functions above from a host's variables."""
    names = ("settings", "object_store", "wal") if daemon == "horaedb" else ("settings",)
    return [values.get("%s_%s" % (daemon, name)) or {} for name in names]


def shown_configurations(topology: Topology, members: Mapping[str, Any], nodes: Mapping[str, Any]) -> Dict[str, Dict[str, Any]]:
    """Return inventory host -> daemon -> file and environment according to the inventory, for display. Secrets are masked."""
    shown: Dict[str, Dict[str, Any]] = {}
    for daemon, hosts, render in (("horaemeta", members, horaemeta_config), ("horaedb", nodes, horaedb_config)):
        for host, values in hosts.items():
            environment = {name: environment_text(value) for name, value in (values.get("%s_environment" % daemon) or {}).items()}
            tree = {"file": render(topology, host, *settings_of(daemon, values)), "environment": environment}
            shown.setdefault(host, {})[daemon] = Redactor().mask_tree(tree)
    return shown
