# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules that compare the inventory with the settings of the running daemons. They find changes that need move.yml or are impossible. Pure.

Data is stored under these variables, or other hosts identify a daemon by them: the classes `moves` and `never` of schema/variables.py.
"""

from __future__ import annotations

import shlex
from dataclasses import dataclass
from typing import Any, Dict, List, Mapping, Optional, Sequence, Tuple, Union

from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Faults, Finding, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import port_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import placement_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import Change, values_of_keys

States = Mapping[str, HostState]

KEEPER, PROXY = "horaedb-shard-keeper", "horaedb-meta-proxy"
# The alternative in messages about changes that need more than a restart.
OR_MOVE = ", or apply the change: ansible-playbook -i INVENTORY horaedb.cluster.move."


def runs_with(states: States, host: str, daemon: str) -> Mapping[str, str]:
    """Return the settings that the running daemon was started with. Empty if it isn't running or wasn't checked."""
    return states[host].runs.get(daemon, {}) if host in states else {}


def _ports_in_use(topology: Topology, states: States, host: str) -> Dict[str, int]:
    """Return the ports that the host's daemons use until their restart, by variable. 0 if unknown."""
    member, node = topology.member(host), topology.node(host)
    runs = {**(runs_with(states, host, "horaemeta") if member else {}), **(runs_with(states, host, "horaedb") if node else {})}
    return {
        # It stays open until every data node uses the new port.
        "horaemeta_client_port": member.former_client_port if member else 0,
        "horaemeta_http_port": int(runs.get("http-port", 0)),
        "horaemeta_peer_port": port_of(runs.get("advertise-peer-urls", "")) or 0,
        "horaedb_http_port": int(runs.get("server.http_port", 0)),
        "horaedb_grpc_port": int(runs.get("server.grpc_port", 0)),
    }


@rule("live.ports")
def taken_port(topology: Topology, _observed: Observation, states: States) -> Faults:
    """Find new ports that another running daemon still uses. The first daemon to restart couldn't bind its port, or would be mistaken for that daemon."""
    for host in topology.hosts:
        member, node = topology.member(host), topology.node(host)
        configured_ports = {**(member.ports if member else {}), **(node.ports if node else {}), "shard_keeper_port": member.keeper_port if member else 0}
        for used_variable, used_port in _ports_in_use(topology, states, host).items():
            for variable, port in configured_ports.items():
                if port == used_port != 0 and variable != used_variable:
                    yield (
                        (host,),
                        "%s is %d, which a running daemon of this host still has as %s." % (variable, port, used_variable),
                        "Change %s first, and %s with the next run." % (used_variable, variable),
                    )
    closing = "" if topology.meta_endpoint in ("proxy", "direct") else ", with -e horaedb_cluster_close_former_ports=true once your balancer has that port"
    for member in topology.members:
        runs = runs_with(states, member.host, "horaemeta")
        open_ports = [port_of(url) for url in runs.get("client-urls", "").split(",")]
        if len(open_ports) > 1 and member.client_port not in open_ports:
            yield (
                (member.host,),
                "horaemeta_client_port is %d, but the change from %s to %s isn't complete: data nodes may still use the former port."
                % (member.client_port, open_ports[1], open_ports[0]),
                "Set it to %s, and run horaedb.cluster.site to its end%s. Change it after that." % (open_ports[0], closing),
            )


@rule("live.fixed")
def fixed_value(topology: Topology, observed: Optional[Observation], states: States) -> Faults:
    """Find changes of the values that define a cluster. With another prefix, the daemons would find no keys and start from nothing."""
    daemons: Sequence[Tuple[str, Sequence[Union[Member, Node]]]] = (("horaemeta", topology.members), ("horaedb", topology.nodes))
    is_stopped = observed is not None and not observed.is_running
    for daemon, processes in daemons:
        for row in values_of_keys(daemon):
            # The other fixed values are compared with the cluster itself, if it runs.
            if row.change is not Change.NEVER or not (is_stopped or row.field in ("cluster_name", "root_path")):
                continue
            values = [(process.host, runs_with(states, process.host, daemon).get(row.key, ""), getattr(process, row.field)) for process in processes]
            changed = [(host, actual, configured) for host, actual, configured in values if actual not in ("", str(configured))]
            if changed:
                _host, actual, configured = changed[0]
                yield (
                    [host for host, _actual, _value in changed],
                    "%s is %s, but the cluster was created with %s." % (row.name, configured, actual),
                    "Set %s back to %s. A cluster with another value is a new cluster." % (row.name, actual),
                )


@rule("live.member-address")
def member_address(topology: Topology, _observed: Optional[Observation], states: States) -> Faults:
    """Find changed peer addresses. The other members would still use the old address and count the member as lost."""
    for member in topology.members:
        current_url = peer_url(states, member)
        if current_url != member.peer_url:
            yield (
                (member.host,),
                "the member list has the address %s, but the inventory has %s." % (current_url, member.peer_url),
                "Set horaemeta_address, ansible_host and horaemeta_peer_port back%s" % OR_MOVE,
            )


def peer_url(states: States, member: Member) -> str:
    """Return the URL at which the other members reach this member."""
    return runs_with(states, member.host, "horaemeta").get("advertise-peer-urls", "").split(",")[0] or member.peer_url


@rule("live.node-name")
def node_name(topology: Topology, _observed: Optional[Observation], _states: States) -> Faults:
    """Find changed node names. HoraeMeta would treat the data node as a new one without shards, and no node would serve the old one's shards."""
    for node in topology.nodes:
        if node.former_name:
            yield (
                (node.host,),
                "HoraeMeta knows this data node as %s, but its name in the inventory is %s." % (node.former_name, node.own_name),
                "Set horaedb_address, ansible_host, horaedb_server_addr and horaedb_grpc_port back%s" % OR_MOVE,
            )


@rule("live.user")
def user(topology: Topology, _observed: Optional[Observation], states: States) -> Faults:
    users = [("horaemeta", member.host, member.user) for member in topology.members]
    users += [("horaedb", node.host, node.user) for node in topology.nodes]
    for daemon, host, configured in users:
        actual = runs_with(states, host, daemon).get("user", configured)
        if actual != configured:
            yield (
                (host,),
                "%s_user is %s, and the daemon's files belong to %s." % (daemon, configured, actual),
                "Set %s_user back to %s%s" % (daemon, actual, OR_MOVE),
            )


@rule("live.member-data")
def member_data(topology: Topology, _observed: Optional[Observation], states: States) -> Faults:
    """Find changed data directories. etcd refuses to start a known member without its data."""
    for member in topology.members:
        current_dir = runs_with(states, member.host, "horaemeta").get("data-dir", member.data_dir)
        if current_dir != member.data_dir:
            yield (
                (member.host,),
                "HoraeMeta's data are in %s; with %s it would start without them." % (current_dir, member.data_dir),
                "Set horaemeta_data_dir back%s" % OR_MOVE,
            )


@rule("paths.owner")
def foreign_directory(topology: Topology, _observed: Optional[Observation], states: States) -> Faults:
    """Find directories that belong to another program. The daemon's user would become the owner of its files, or couldn't read its own."""
    yield from placement_rules.foreign_places(topology, states)


@rule("paths.link")
def unusable_link(topology: Topology, _observed: Optional[Observation], states: States) -> Faults:
    yield from placement_rules.unusable_links(topology, states)


@rule("live.left-behind", WARNING)
def left_behind(topology: Topology, _observed: Optional[Observation], states: States) -> Faults:
    """Report old configurations and logs. Both contain secrets: HoraeDB logs its whole configuration at each start."""
    leftovers: Dict[Tuple[Tuple[str, str], ...], List[str]] = {}
    daemons: Sequence[Tuple[str, Sequence[Union[Member, Node]]]] = (
        *(("horaemeta", topology.members), ("horaedb", topology.nodes)),
        *((KEEPER, topology.members), (PROXY, topology.nodes)),
    )
    for daemon, processes in daemons:
        for process in processes:
            runs, directories = runs_with(states, process.host, daemon), process.directories
            # Only the daemon's own files. The directory may also contain data or another daemon's files.
            former = [(runs.get("install_dir", ""), "generations"), (runs.get("log_dir", ""), daemon + ".log*")]
            former += [(runs.get("state_dir", ""), "*")]
            places = tuple((path, pattern) for path, pattern in former if path and directories and path not in directories.values())
            if places:
                leftovers.setdefault(places, []).append(process.host)
    for places, hosts in leftovers.items():
        yield (
            hosts,
            "the old files in %s are no longer used and may contain secrets." % " and ".join(path for path, _pattern in places),
            "After horaedb.cluster.site has succeeded: rm -r %s" % " ".join("%s/%s" % (shlex.quote(path), pattern) for path, pattern in places),
        )
    proxied = topology.meta_endpoint == "proxy" and len(topology.members) > 1
    unused = [node.host for node in topology.nodes if not proxied and runs_with(states, node.host, PROXY)]
    if unused:
        yield (
            unused,
            "the proxy keeps running, but HoraeDB stops using it with its next restart.",
            "After horaedb.cluster.site has succeeded: systemctl disable --now %s" % PROXY,
        )
    with_former_port = [member for member in topology.members if member.former_client_port]
    if with_former_port and topology.meta_endpoint not in ("proxy", "direct"):
        yield (
            [member.host for member in with_former_port],
            "they also keep listening on port %d, because %s may still use it." % (with_former_port[0].former_client_port, topology.meta_endpoint),
            "After a successful run: point the balancer at port %d, then run horaedb.cluster.site -e horaedb_cluster_close_former_ports=true."
            % with_former_port[0].client_port,
        )


@rule("live.keeper-state")
def keeper_state(topology: Topology, _observed: Optional[Observation], states: States) -> Faults:
    """Refuse a new state directory together with new ports. The keeper records the daemons' old ports there, and is restarted first."""
    daemons: Sequence[Union[Member, Node]] = (*topology.members, *topology.nodes)
    if not any(daemon.former_http_port for daemon in daemons) and not any(member.former_client_port for member in topology.members):
        return
    former = {member.host: runs_with(states, member.host, KEEPER).get("state_dir", "") for member in topology.members}
    configured = {member.host: member.directories.get("shard_keeper_state_dir", "") for member in topology.members}
    moved = [host for host, path in former.items() if path not in ("", configured[host])]
    if moved:
        yield (
            moved,
            "shard_keeper_state_dir is changed together with a port. The keeper has recorded in %s the ports that the daemons use until their restart."
            % former[moved[0]],
            "Set shard_keeper_state_dir back for this run, and change it with the next one.",
        )


@rule("live.data-place")
def data_place(topology: Topology, _observed: Optional[Observation], states: States) -> Faults:
    """Find changed data directories. HoraeDB would start on an empty directory without its tables and without an error."""
    changed: Dict[Tuple[str, str, bool], List[str]] = {}
    for node in topology.nodes:
        runs = runs_with(states, node.host, "horaedb")
        actual, configured = _describe_storage(*_stores(runs)), _describe_storage(*_configured_stores(node))
        if runs and actual != configured:
            same_types = [kind for kind, _directory in _stores(runs)] == [kind for kind, _directory in _configured_stores(node)]
            changed.setdefault((actual, configured, same_types), []).append(node.host)
    for (actual, configured, same_types), hosts in changed.items():
        yield (
            hosts,
            "HoraeDB has its data in %s; with %s it would start without them." % (actual, configured),
            "Set horaedb_data_dir, horaedb_object_store and horaedb_wal back%s"
            % (OR_MOVE if same_types else ". Another kind of storage needs a new cluster, to which the rows are written."),
        )


def _stores(runs: Mapping[str, str]) -> List[Tuple[str, str]]:
    """Return type and directory of the object store and of the WAL."""
    return [(runs.get(table + ".type", ""), runs.get(table + ".data_dir", "")) for table in ("analytic.storage.object_store", "analytic.wal")]


def _configured_stores(node: Node) -> List[Tuple[str, str]]:
    """Return the same values as _stores(), but from the inventory."""
    return [(node.store, node.store_dir), (node.wal, node.wal_dir)]


@dataclass(frozen=True)
class Moving:
    """A daemon that move.yml has to move. `directories`: pairs of source and target; empty if only its user, address or name changes."""

    host: str
    daemon: str
    directories: Tuple[Tuple[str, str], ...]

    def to_dict(self) -> Dict[str, Any]:
        """Return the daemon in the format of the module data_move."""
        return {"host": self.host, "daemon": self.daemon, "directories": [{"source": source, "target": target} for source, target in self.directories]}


def moving(topology: Topology, states: States, hosts: Sequence[str]) -> List[Moving]:
    """Return the daemons on these hosts that need more than a restart to adopt the inventory. A new type of storage isn't a move."""
    moves = []
    for member in topology.members:
        runs = runs_with(states, member.host, "horaemeta") if member.host in hosts else {}
        former = (runs.get("data-dir", member.data_dir), runs.get("user", member.user), peer_url(states, member))
        if runs and former != (member.data_dir, member.user, member.peer_url):
            moves.append(Moving(member.host, "horaemeta", _changed_directories((former[0], member.data_dir))))
    for node in topology.nodes:
        runs = runs_with(states, node.host, "horaedb") if node.host in hosts else {}
        store, wal = _stores(runs)
        changed = ([store, wal], runs.get("user")) != (_configured_stores(node), node.user) or bool(node.former_name)
        if runs and changed and (store[0], wal[0]) == (node.store, node.wal):
            moves.append(Moving(node.host, "horaedb", _changed_directories((store[1], node.store_dir), (wal[1], node.wal_dir))))
    return moves


def data_directories(topology: Topology, states: States) -> Dict[str, List[str]]:
    """Return the data directories of each host's daemons, both the current and the configured ones."""
    by_host: Dict[str, List[str]] = {}
    for host in topology.hosts:
        member, node = topology.member(host), topology.node(host)
        paths = [runs_with(states, host, "horaemeta").get("data-dir", ""), runs_with(states, host, KEEPER).get("state_dir", "")]
        paths += [path for _kind, path in _stores(runs_with(states, host, "horaedb"))]
        paths += [member.data_dir] if member else []
        paths += [node.store_dir, node.wal_dir] if node else []
        by_host[host] = sorted({*paths} - {""})
    return by_host


def _changed_directories(*pairs: Tuple[str, str]) -> Tuple[Tuple[str, str], ...]:
    return tuple(sorted({(source, target) for source, target in pairs if source and target and source != target}))


def without_moves(findings: Sequence[Finding], moved: Sequence[Moving]) -> List[Finding]:
    """Omit the findings that a move resolves."""
    members, nodes = ({move.host for move in moved if move.daemon == daemon} for daemon in ("horaemeta", "horaedb"))
    rules = {user.id: members | nodes, member_data.id: members, member_address.id: members, data_place.id: nodes, node_name.id: nodes}
    return [finding for finding in findings if finding.rule not in rules or not set(finding.hosts) <= rules[finding.rule]]


def _describe_storage(store: Tuple[str, str], wal: Tuple[str, str]) -> str:
    return "the object store %s and the WAL %s" % (" ".join(store).strip(), " ".join(wal).strip())


# Changes that need move.yml.
MOVED = tuple(moved.id for moved in (member_address, node_name, user, member_data, data_place))
