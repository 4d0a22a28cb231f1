# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules that only need the topology model. Pure.

The reasons are measurements of the 2.1.0 daemons, see docs/rules.md.
"""

from __future__ import annotations

from typing import Optional, Sequence, Tuple
from urllib.parse import urlsplit

from ansible_collections.horaedb.cluster.plugins.module_utils.common.units import seconds
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Faults, by_value, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node, Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.placement_rules import hosts_of

# Seconds without a heartbeat after which HoraeMeta forgets a node and its shards.
NODE_EXPIRY = 10
# Interval of heartbeats, as a part of the lease.
HEARTBEAT = 2 / 3
# Seconds. HoraeDB refuses a shorter TTL.
SHORTEST_LOCK = 15
# HoraeDB 2.1.0 only handles its default schema correctly for this cluster name.
USUAL_CLUSTER = "defaultCluster"


@rule("members.disagree")
def members_disagree(topology: Topology) -> Faults:
    """Require equal values. The first leader creates the default cluster with its own configuration."""
    for field, variable in (
        ("node_count", "horaemeta_default_cluster_node_count"),
        ("shard_total", "horaemeta_default_cluster_shard_total"),
        ("topology_type", "horaemeta_topology_type"),
        ("cluster_name", "horaemeta_default_cluster_name"),
        ("root_path", "horaemeta_storage_root_path"),
    ):
        yield from _differing_members(topology, field, variable, "whichever leads first would win")


@rule("members.http-port")
def http_ports_disagree(topology: Topology) -> Faults:
    yield from _differing_members(topology, "http_port", "horaemeta_http_port", "members forward to the leader on their OWN http port")


def _differing_members(topology: Topology, field: str, variable: str, reason: str) -> Faults:
    pairs = [(m.host, getattr(m, field)) for m in topology.members]
    if len({value for _host, value in pairs}) > 1:
        yield (
            hosts_of(topology.members),
            "%s differs between the members (%s); %s." % (variable, by_value(pairs), reason),
            "Give %s one value for all members." % variable,
        )


@rule("topology.type")
def topology_type(topology: Topology) -> Faults:
    if topology.members and topology.topology_type not in ("static", "dynamic", ""):
        yield (
            hosts_of(topology.members),
            "TOPOLOGY_TYPE is %r; HoraeMeta knows static and dynamic, and with anything else it exits with code 0." % topology.topology_type,
            "Set horaemeta_topology_type to static or dynamic.",
        )


@rule("dynamic.store")
def dynamic_store(topology: Topology) -> Faults:
    """Refuse local storage in dynamic topology, which moves shards between nodes. Acknowledged rows were lost (measured)."""
    local = [(node, node.store) for node in topology.nodes if node.store == "Local"]
    yield from _local_in_dynamic_topology(topology, local, "object store", "horaedb_object_store")


@rule("dynamic.wal")
def dynamic_wal(topology: Topology) -> Faults:
    local = [(node, node.wal) for node in topology.nodes if node.wal in ("Local", "RocksDB")]
    yield from _local_in_dynamic_topology(topology, local, "WAL", "horaedb_wal")


def _local_in_dynamic_topology(topology: Topology, local: Sequence[Tuple[Node, str]], label: str, variable: str) -> Faults:
    if local and topology.topology_type == "dynamic":
        kinds = by_value([(node.host, kind) for node, kind in local])
        yield (
            hosts_of([node for node, _kind in local]),
            "the %s is local (%s) while TOPOLOGY_TYPE is dynamic: shards move to nodes that don't have their data." % (label, kinds),
            "Set %s to remote storage, or horaemeta_topology_type to static." % variable,
        )


@rule("shards.few")
def few_shards(topology: Topology) -> Faults:
    if topology.members and 0 <= topology.shard_total < len(topology.nodes):
        yield (
            hosts_of(topology.members),
            "DEFAULT_CLUSTER_SHARD_TOTAL is %d for %d data nodes: some nodes would never hold a shard."
            % (topology.shard_total, len(topology.nodes)),
            "Set horaemeta_default_cluster_shard_total to %d or more before the cluster is created; it can't be changed later. Otherwise "
            "use fewer hosts in the group horaedb." % len(topology.nodes),
        )


def _host_and_port(url: str) -> Optional[Tuple[str, int]]:
    """Return host and port of an http://host:port, or None for any other text."""
    try:
        parts = urlsplit(url)
        if parts.scheme == "http" and parts.hostname and parts.port is not None and parts.path in ("", "/"):
            return parts.hostname, parts.port
    except ValueError:
        pass
    return None


@rule("endpoint.url")
def endpoint_url(topology: Topology) -> Faults:
    for node in topology.nodes if topology.members else ():
        if _host_and_port(node.meta_addr) is None:
            yield (
                (node.host,),
                "meta_addr would be %r; HoraeDB takes exactly one http://host:port." % node.meta_addr,
                "Set horaedb_meta_endpoint to proxy, direct or http://host:port.",
            )


@rule("endpoint.direct")
def endpoint_direct(topology: Topology) -> Faults:
    members = {_host_and_port(url) for member in topology.members for url in (member.client_url, member.etcd.url)} - {None}
    for node in topology.nodes if len(topology.members) > 1 else ():
        # Compare the result, which may come from the variable, a URL, horaedb_settings or the environment.
        if _host_and_port(node.meta_addr) in members:
            yield (
                (node.host,),
                "meta_addr is %s, one of %d members: when it stops for %d s, HoraeMeta forgets the shards of every node that has it."
                % (node.meta_addr, len(topology.members), NODE_EXPIRY),
                "Set horaedb_meta_endpoint to proxy, or to the http:// URL of a load balancer in front of all members.",
            )


@rule("names.cluster")
def cluster_name(topology: Topology) -> Faults:
    reason = "HoraeDB panics at start when HoraeMeta doesn't know the cluster"
    yield from _differing_nodes(topology, "cluster_name", topology.cluster, "horaedb_cluster_name", reason)


@rule("names.root")
def root_path(topology: Topology) -> Faults:
    reason = "a mismatch silently disables failover"
    yield from _differing_nodes(topology, "root_path", topology.root_path, "horaedb_etcd_root_path", reason)
    if topology.members and topology.root_path and not topology.root_path.startswith("/"):
        yield (
            hosts_of(topology.members),
            "the root path %r must start with /." % topology.root_path,
            "Correct horaemeta_storage_root_path.",
        )


def _differing_nodes(topology: Topology, field: str, member_value: str, variable: str, reason: str) -> Faults:
    differing = [n for n in topology.nodes if getattr(n, field) != member_value]
    if differing and topology.members:
        yield (
            hosts_of(differing),
            "HoraeMeta has %r, HoraeDB has %s; %s." % (member_value, by_value([(n.host, repr(getattr(n, field))) for n in differing]), reason),
            "Leave %s at null, or set it to %r." % (variable, member_value),
        )


@rule("names.default", WARNING)
def unusual_cluster(topology: Topology) -> Faults:
    if topology.members and topology.cluster and topology.cluster != USUAL_CLUSTER:
        yield (
            hosts_of(topology.members),
            "the cluster is called %r; HoraeDB 2.1.0 handles its default schema only for %s in practice." % (topology.cluster, USUAL_CLUSTER),
            "Leave horaemeta_default_cluster_name at %s unless you have tried it." % USUAL_CLUSTER,
        )


@rule("lock.ttl")
def short_lock(topology: Topology) -> Faults:
    for node in topology.nodes:
        if 0 <= node.lock_ttl < SHORTEST_LOCK:
            yield (
                (node.host,),
                "shard_lock_lease_ttl_sec is %d; HoraeDB refuses less than %d, and near its end a node that takes its own lock back panics."
                % (node.lock_ttl, SHORTEST_LOCK),
                "Leave it at 30 (horaedb_settings.cluster_deployment.etcd_client.shard_lock_lease_ttl_sec).",
            )


def _lease(node: Node) -> Optional[float]:
    """Return the lease in seconds, or None if it isn't a duration."""
    try:
        return seconds(node.lease)
    except ValueError:
        return None


@rule("lease.duration")
def lease_duration(topology: Topology) -> Faults:
    for node in topology.nodes:
        if _lease(node) is None:
            yield (
                (node.host,),
                "the lease %r is not a duration: a text such as 3s or 1m30s, units d h m s ms in this order." % node.lease,
                "Correct horaedb_settings.cluster_deployment.meta_client.lease.",
            )


@rule("lease.long", WARNING)
def long_lease(topology: Topology) -> Faults:
    for node in topology.nodes:
        lease = _lease(node)
        if lease is not None and lease >= NODE_EXPIRY:
            interval = lease * HEARTBEAT
            yield (
                (node.host,),
                "with a lease of %s heartbeats are %.1f s apart. HoraeMeta forgets a node after %d s of silence, so a restart may take %.1f s only."
                % (node.lease, interval, NODE_EXPIRY, max(0.0, NODE_EXPIRY - interval)),
                "Set horaedb_settings.cluster_deployment.meta_client.lease to 3s.",
            )


@rule("power.unprotected", WARNING)
def unprotected_tables(topology: Topology) -> Faults:
    for node in topology.nodes:
        if node.wal == "Local" and not node.has_data_keeper:
            yield (node.host,), "without the data keeper, a power cut can destroy tables.", "Set horaedb_data_keeper_enabled to true."
        elif node.wal == "Local" and node.store in ("S3", "Aliyun"):
            yield (
                (node.host,),
                "with a local WAL and a remote object store, a power cut within 0.1 s after a compaction can destroy its table.",
                "Enable versioning on the bucket of horaedb_object_store, so that deleted files can be restored (docs/power.md).",
            )
