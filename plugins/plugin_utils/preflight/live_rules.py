# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules that compare the topology with the running cluster and with the hosts' disks. Pure.

An existing cluster can't be changed by configuration: HoraeMeta silently ignores a new
shard total or topology type. So these rules refuse a difference instead of "applying" it.
"""

from __future__ import annotations

from typing import Dict, List, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import EtcdMember
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import ClusterEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Faults, Finding, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import PLAYBOOK
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import running_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.running_rules import States, runs_with


def known_nodes(observed: Observation) -> Tuple[str, ...]:
    """Return the names of the cluster's data nodes, from the assignment record and the shard map."""
    cluster = observed.cluster
    if cluster is None:
        return ()
    node_names = {name for names in (cluster.view or {}).values() for name in names}
    if cluster.record is not None:
        node_names |= set(cluster.record.nodes)
    return tuple(sorted(node_names))


def _entry(observed: Observation) -> Optional[ClusterEntry]:
    return observed.cluster.entry if observed.cluster else None


@rule("live.node-count")
def node_count(topology: Topology, observed: Observation, _states: States) -> Faults:
    entry = _entry(observed)
    # The count only matters until the first assignment of the shards. Afterwards it follows the inventory.
    if entry and not ((entry.topology_type == "dynamic" or observed.record) and topology.node_count == len(topology.nodes)):
        yield from _changed(entry, topology.node_count, entry.min_node_count, "horaemeta_default_cluster_node_count")


@rule("live.shard-total")
def shard_total(topology: Topology, observed: Observation, _states: States) -> Faults:
    entry = _entry(observed)
    if entry:
        yield from _changed(entry, topology.shard_total, entry.shard_total, "horaemeta_default_cluster_shard_total")


@rule("live.topology-type")
def topology_type(topology: Topology, observed: Observation, _states: States) -> Faults:
    entry = _entry(observed)
    if entry and topology.topology_type == "static" != entry.topology_type and _recorded_static(observed):
        yield (
            (),
            "This static cluster still has the topology type dynamic, because a shard repair was interrupted. Until that is corrected, a new leader "
            "would move shards away from their data.",
            "Don't restart any member, and run %s, which corrects it and continues the repair." % PLAYBOOK,
        )
    elif entry:
        yield from _changed(entry, topology.topology_type, entry.topology_type, "horaemeta_topology_type")


# Changes that no cluster can adopt, and the remains of an interrupted repair. They don't prevent a repair.
PENDING = (*(pending.id for pending in (node_count, shard_total, topology_type)), *running_rules.MOVED)


def never_succeeded(topology: Topology, observed: Observation, states: States) -> bool:
    """Return whether no run has ever verified this cluster and it has no tables. Its metadata can then be created again.

    Every successful run writes the assignment record. Data nodes may contain data of an earlier cluster that HoraeMeta has lost.
    """
    recorded = observed.cluster is not None and (observed.cluster.record is not None or bool(observed.cluster.record_errors))
    members = [states[member.host] for member in topology.members if member.host in states]
    with_data = [state for state in members if state.member_holds]
    without_data = all(not states[node.host].node_holds for node in topology.nodes if node.host in states)
    complete = all(host in states for host in topology.hosts)
    return complete and without_data and bool(with_data) and not recorded and not any(state.member_used for state in with_data)


def _changed(entry: ClusterEntry, configured: object, actual: object, variable: str) -> Faults:
    if configured != actual:
        yield (
            (),
            "%s is %s, but the cluster %s was created with %s. HoraeMeta ignores such a change." % (variable, configured, entry.name, actual),
            "Set %s back to %s. A cluster with another value is a new cluster." % (variable, actual),
        )


def _recorded_static(observed: Observation) -> bool:
    return observed.cluster is not None and observed.cluster.record is not None and observed.cluster.record.topology_type == "static"


def _static_nodes(observed: Observation) -> Tuple[str, ...]:
    """Return the nodes of an initialised static cluster, else none."""
    entry = _entry(observed)
    return known_nodes(observed) if entry and entry.topology_type == "static" else ()


def added_nodes(topology: Topology, observed: Observation) -> List[Node]:
    """Return the data nodes that are new to a static cluster."""
    static_nodes = _static_nodes(observed)
    return [node for node in topology.nodes if static_nodes and node.name not in static_nodes]


def is_resized(topology: Topology, observed: Observation) -> bool:
    """Return whether a verified static cluster gains or loses data nodes."""
    entry = _entry(observed)
    return bool(topology.static and entry and observed.record and (entry.min_node_count != topology.node_count or added_nodes(topology, observed)))


def _missing_owners(topology: Topology, observed: Observation) -> List[str]:
    """Return the nodes that have shards of a static cluster and aren't in the inventory."""
    view = (observed.cluster.view if observed.cluster else None) or {}
    owners = {*(name for names in view.values() for name in names), *(observed.record.shards.values() if observed.record else ())}
    return [name for name in _static_nodes(observed) if name in owners and topology.node_named(name) is None]


@rule("live.nodes-added")
def nodes_added(topology: Topology, observed: Observation, _states: States) -> Faults:
    entry, static_nodes = _entry(observed), _static_nodes(observed)
    added = added_nodes(topology, observed)
    if entry and added and (_missing_owners(topology, observed) or (observed.record is None and len(static_nodes) >= entry.min_node_count)):
        # Without a record, a forgotten node of the cluster looks like a new node.
        reason = "while another node is missing" if observed.record else "without an assignment record, because HoraeMeta may have forgotten its shards"
        yield (
            tuple(node.host for node in added),
            "%s can't join this static cluster (%s) %s." % (", ".join(node.name for node in added), ", ".join(static_nodes), reason),
            "If it replaces a lost node, run horaedb.cluster.recover. If it is an existing node, restore its address and port. "
            "Otherwise run horaedb.cluster.site with the former group horaedb, and then add it.",
        )


@rule("live.shard-move", WARNING)
def unfinished_move(topology: Topology, observed: Observation, _states: States) -> Faults:
    if observed.record and observed.record.moving:
        yield (), "%s is unfinished." % observed.record.moving.describe(topology), "horaedb.cluster.rebalance and remove_node finish or undo it."


@rule("live.recovery")
def unfinished_recovery(_topology: Topology, observed: Observation, _states: States) -> Faults:
    """Refuse runs that would open shards with incomplete files."""
    if observed.record and observed.record.recovery and observed.record.incomplete_shards:
        message = "the restore of the shards %s was interrupted (%s)." % (list(observed.record.incomplete_shards), observed.record.recovery.request)
        yield (), message, "Repeat its command, or run horaedb.cluster.recover with another source."


@rule("live.nodes-removed")
def nodes_removed(topology: Topology, observed: Observation, _states: States) -> Faults:
    removed = _missing_owners(topology, observed)
    if removed:
        yield (
            (),
            "%s: holds shards of this static cluster and is not in the inventory." % ", ".join(removed),
            "Put it back into the group horaedb; check horaedb_server_addr and horaedb_grpc_port, which make the name. To remove it, run "
            "horaedb.cluster.remove_node first. If its host is lost, run horaedb.cluster.recover.",
        )


def _etcd_members(observed: Observation) -> Sequence[EtcdMember]:
    """Return the members of the running cluster. Members can only join one at a time, as learners, and not by a bootstrap configuration."""
    return observed.etcd_members or () if observed.is_running else ()


@rule("live.member-added")
def member_added(topology: Topology, observed: Observation, states: States) -> Faults:
    if not observed.is_running or observed.etcd_members is None:
        return
    urls = {url for member in observed.etcd_members for url in member.peer_urls}
    for member in topology.members:
        if not urls & {member.peer_url, running_rules.peer_url(states, member)}:
            yield (
                (member.host,),
                "%s is not a member of the running cluster (members: %s)." % (member.peer_url, ", ".join(sorted(urls))),
                "Add it with horaedb.cluster.replace_member -e horaemeta_replace=%s. Or remove it from the group horaemeta, or correct its address "
                "if it is an existing member." % member.host,
            )


@rule("live.member-removed")
def member_removed(topology: Topology, observed: Observation, states: States) -> Faults:
    inventory_urls = {url for member in topology.members for url in (member.peer_url, running_rules.peer_url(states, member))}
    for etcd_member in _etcd_members(observed):
        if not inventory_urls & set(etcd_member.peer_urls):
            yield (
                (),
                "the running cluster has a member %s at %s that isn't in the inventory."
                % (etcd_member.name or "without a name", ", ".join(etcd_member.peer_urls)),
                "Put it back into the group horaemeta, or run horaedb.cluster.remove_member -e horaemeta_remove=%s."
                % (etcd_member.name or "%x" % etcd_member.id),
            )


def _empty_members(topology: Topology, states: States) -> List[Member]:
    """Return the checked members whose directory has no data. A member that runs with another directory doesn't count (member_data)."""
    without_data = [member for member in topology.members if member.host in states and not states[member.host].member_holds]
    return [member for member in without_data if runs_with(states, member.host, "horaemeta").get("data-dir", member.data_dir) == member.data_dir]


@rule("live.member-empty")
def member_empty(topology: Topology, observed: Observation, states: States) -> Faults:
    started = {url for etcd_member in _etcd_members(observed) if etcd_member.started for url in etcd_member.peer_urls}
    for member in _empty_members(topology, states):
        if started & {member.peer_url, running_rules.peer_url(states, member)}:
            remedy = "Restore its disk. If the data is lost, replace the member: horaedb.cluster.replace_member -e horaemeta_replace=%s." % member.host
            answers = any(status.host == member.host and status.voting for status in observed.members)
            if answers and not running_rules.runs_with(states, member.host, "horaemeta"):
                remedy = "If it was started by hand, run horaedb.cluster.takeover. Otherwise: " + remedy
            yield (
                (member.host,),
                "%s is empty, but the cluster already has this member, so etcd refuses to start it." % (member.data_dir + "/etcd"),
                remedy,
            )


@rule("live.member-identity")
def member_identity(topology: Topology, observed: Observation, states: States) -> Faults:
    leaders: Dict[str, List[str]] = {}
    for member_state in observed.members:
        if member_state.voting and member_state.etcd_leader:
            leaders.setdefault(member_state.etcd_leader, []).append(member_state.host)
    if not observed.is_running and len(leaders) > 1:
        yield (
            tuple(sorted(host for hosts in leaders.values() for host in hosts)),
            "they are %d clusters, each with a leader: %s. This happens when members return that were excluded from a restore."
            % (len(leaders), "; ".join(" and ".join(hosts) for hosts in leaders.values())),
            "Stop HoraeMeta on the hosts with the old metadata (systemctl disable --now horaemeta), and replace these members: horaedb.cluster.replace_member.",
        )
    ids = {url: etcd_member for etcd_member in _etcd_members(observed) for url in etcd_member.peer_urls}
    for member in topology.members:
        etcd_member = ids.get(member.peer_url)
        stored_id = states[member.host].member_id if member.host in states else 0
        if etcd_member and stored_id and stored_id != etcd_member.id:
            other = next(
                (candidate.name or "one without a name" for candidate in ids.values() if candidate.id == stored_id), "none that the running cluster has"
            )
            yield (
                (member.host,),
                "%s has the data of member %x (%s), but in the running cluster it is member %x." % (member.data_dir, stored_id, other, etcd_member.id),
                "Restore its own disk. If that is lost, replace the member: horaedb.cluster.replace_member -e horaemeta_replace=%s." % member.host,
            )


def away(topology: Topology, down: Sequence[str], run_hosts: Sequence[str]) -> List[str]:
    """Return the hosts of members that are down and not part of the run. Empty if the run has no members, as with `--limit db1`."""
    members = [member.host for member in topology.members]
    return [host for host in members if host in down and host not in run_hosts] if set(members) & set(run_hosts) else []


def expected(findings: Sequence[Finding], topology: Topology, observed: Observation, replaced: Sequence[str]) -> List[Finding]:
    """Omit the findings about members that will join or leave. `replaced`: inventory hosts, and names of members that aren't in the inventory."""
    inventory_urls = {member.peer_url for member in topology.members}
    names = {*replaced, *(member.name for member in topology.members if member.host in replaced)}
    leaving = all(
        {etcd_member.name, "%x" % etcd_member.id} & names for etcd_member in _etcd_members(observed) if not inventory_urls & set(etcd_member.peer_urls)
    )
    joining = (member_added, member_empty, member_identity, running_rules.member_address, running_rules.member_data)
    expected_rules = [check.id for check in (*joining, *([member_removed] if leaving else []))]
    return [finding for finding in findings if finding.rule not in expected_rules or not set(finding.hosts) <= set(replaced)]


@rule("data.members-empty")
def members_lost(topology: Topology, observed: Observation, states: States) -> Faults:
    """Refuse empty members if data nodes have data. An empty HoraeMeta would assign shards and table IDs from zero again, over the old files."""
    if observed.is_running:
        return
    empty = _empty_members(topology, states)
    nodes_with_data = [n for n in topology.nodes if n.host in states and states[n.host].node_holds]
    hosts = sorted({m.host for m in empty})
    intact_hosts = [m.host for m in topology.members if m.host in states and states[m.host].member_holds]
    if empty and nodes_with_data and len(intact_hosts) > len(topology.members) // 2:
        # A restore would replace the metadata of all members by an older version.
        yield (
            hosts,
            "HoraeMeta's data directory is empty, and %s, which are enough for a quorum, have theirs." % ", ".join(intact_hosts),
            "Start without it: ansible-playbook -i INVENTORY horaedb.cluster.start --limit '%s'. Then replace it: ansible-playbook "
            "-i INVENTORY horaedb.cluster.replace_member -e horaemeta_replace=%s." % (",".join("!" + host for host in hosts), ",".join(hosts)),
        )
    elif empty and nodes_with_data:
        yield (
            hosts,
            "HoraeMeta's data directory is empty, while the data nodes %s hold data. An empty HoraeMeta would overwrite it."
            % ", ".join(sorted(n.host for n in nodes_with_data)),
            "Restore HoraeMeta with horaedb.cluster.restore (docs/backup.md), which lists the snapshots, or reattach the disk. If you don't need "
            "the data, delete it on the data nodes and run horaedb.cluster.destroy first.",
        )


@rule("bootstrap.partial")
def hosts_left_out(topology: Topology, observed: Observation, states: States) -> Faults:
    """Refuse to create a cluster on a part of its hosts. New members wait for each other and finally exit with code 0."""
    members = [states[member.host] for member in topology.members if member.host in states]
    # Without states no host was checked. Members with data belong to a cluster that only has to be started.
    if observed.is_running or not states or (members and all(state.member_holds for state in members)):
        return
    missing = tuple(host for host in topology.hosts if host not in states)
    if missing:
        yield (
            missing,
            "there is no running cluster, and this run excludes them. A new cluster must be deployed on all of its hosts at once.",
            "Run again without --limit.",
        )


@rule("live.downtime")
def downtime(topology: Topology, observed: Observation, _states: States) -> Faults:
    """Refuse changes during a planned downtime, which would end it or stop a second node."""
    downtimes = observed.cluster.downtimes if observed.cluster else {}
    for host, record in sorted(downtimes.items()):
        # In dynamic topology a data node may have been removed permanently, and its downtime could never be ended.
        if not topology.static and topology.node(host) is None:
            continue
        # --limit needs the current inventory name.
        rename_hint = "" if topology.node(host) else "Call the host %s again in the inventory, and rename it after the downtime. " % host
        yield (
            (host,),
            "%s." % record,
            "%sEnd it first: ansible-playbook -i INVENTORY horaedb.cluster.downtime -e horaedb_downtime=end --limit %s." % (rename_hint, host),
        )


def may_end(topology: Topology, observed: Observation, downtimes: Sequence[str], run_hosts: Sequence[str]) -> List[str]:
    """Return the hosts of `downtimes` whose downtime this run may end, because an interrupted run has left it.

    It may only end an operator's own downtime if this data node is the only one in the run.
    """
    recorded = observed.cluster.downtimes if observed.cluster else {}
    nodes = [node.host for node in topology.nodes if node.host in run_hosts]
    return [host for host in downtimes if host not in recorded or not recorded[host].by_hand or nodes == [host]]


def down(topology: Topology, observed: Observation) -> List[str]:
    """Return the hosts that an interrupted run may have left without a daemon. The next run handles them first."""
    members = [member.host for member in observed.members if not member.voting]
    nodes = [node.host for node in observed.nodes if not node.reachable]
    downtimes = observed.cluster.downtimes if observed.cluster else {}
    return [host for host in topology.hosts if host in {*members, *nodes, *downtimes}]


def outdated_findings(findings: Sequence[Finding], observed: Observation) -> List[Finding]:
    """Return findings that may be outdated, because each host was checked before the cluster.

    An interrupted run may have started a member in the meantime, so its directory isn't empty any more.
    """
    voting = {member.host for member in observed.members if member.voting}
    return [finding for finding in findings if finding.rule == member_empty.id and voting.issuperset(finding.hosts)]


# Differences between the inventory and the current or former cluster. They disappear if the cluster is recreated.
FROM_BEFORE = (
    *PENDING,
    *(check.id for check in (nodes_added, nodes_removed, member_added, member_removed, member_identity, member_empty)),
    *(check.id for check in (running_rules.taken_port, running_rules.fixed_value, running_rules.keeper_state)),
)
