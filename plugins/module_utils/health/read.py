# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read a running cluster from all hosts at the same time, within a time limit.

Each member and each data node has its own thread. The thread of the member that leads etcd also reads the data that only the
leader has. So unreachable hosts cost no more than one timeout.
"""

from __future__ import annotations

import time
from dataclasses import dataclass, replace
from functools import partial
from typing import Callable, Collection, Dict, Mapping, Optional, Sequence, Tuple, Union

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, EtcdMember, Status, Stored
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import ClusterEntry, HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, CallFailed, Client, run_parallel
from ansible_collections.horaedb.cluster.plugins.module_utils.api.simulator import identity
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.health.member import (
    ROUTED_ASKED,
    ROUTED_TIMEOUT,
    HangDetector,
    Requests,
    probe_leader,
    read_member,
)
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import (
    ClusterStatus,
    LeaderProbe,
    MemberStatus,
    NodeStatus,
    Observation,
    agreed_leader,
)
from ansible_collections.horaedb.cluster.plugins.module_utils.health.stalls import Stalls
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment, cures, downtime

# For a moment after an election the leader returns an empty list of clusters, so the request is repeated. Callers handle longer delays.
EMPTY_LIST_ATTEMPTS = 3
EMPTY_LIST_PAUSE = 0.2

# Seconds between two readings during an election.
SETTLING = 0.5

# Seconds for the request to a member that hung a moment ago.
SUSPECT_TIMEOUT = 0.4


@dataclass(frozen=True)
class MemberReading:
    """The result of one member's thread. Leaders are still HoraeMeta's URL and etcd's ID here."""

    member_status: MemberStatus
    leader_url: Optional[str] = None
    status: Optional[Status] = None
    etcd_members: Optional[Tuple[EtcdMember, ...]] = None
    cluster: Optional[ClusterStatus] = None


def observe(
    topology: Topology,
    timeout: float = REQUEST_TIMEOUT,
    members: Optional[Sequence[str]] = None,
    nodes: Optional[Sequence[str]] = None,
    cluster: bool = True,
    identify: bool = False,
    suspects: Collection[str] = (),
) -> Observation:
    """Read the cluster once, within `timeout` plus a moment. A hung member adds three times ROUTED_TIMEOUT.

    members, nodes: read only the daemons on these hosts. cluster: also read the leader's data.
    suspects: hosts of members that hung a moment ago. A shorter request shows whether they still do.
    identify: also read every daemon's version, which only simulators return, the member list from every member, and the planned downtimes.
    """
    client = Client(timeout)
    selected_members = [member for member in topology.members if members is None or member.host in members]
    selected_nodes = [node for node in topology.nodes if nodes is None or node.host in nodes]
    jobs: Dict[Union[Member, Node], Callable[[], Union[MemberReading, NodeStatus]]] = {}
    for member in selected_members:
        jobs[member] = partial(_read_member, topology.cluster, member, client, timeout, cluster, identify, member.host in suspects)
    for node in selected_nodes:
        jobs[node] = partial(_read_node, node, client, identify)
    # Each job has its own time limit. This limit is for jobs that can't keep theirs, for example during a name lookup.
    results = run_parallel(jobs, timeout + ((ROUTED_ASKED + 1) * ROUTED_TIMEOUT + timeout if selected_members else 0))
    readings = {key.host: result for key, result in results.items() if isinstance(result, MemberReading)}
    node_states = {key.host: result for key, result in results.items() if isinstance(result, NodeStatus)}
    timeout_errors = ("no answer within %g s" % timeout,)
    return assemble(
        topology,
        {m.host: readings.get(m.host, MemberReading(MemberStatus(m.host, errors=timeout_errors))) for m in selected_members},
        tuple(node_states.get(node.host, NodeStatus(node.host, errors=timeout_errors)) for node in selected_nodes),
    )


def settled(topology: Topology, timeout: float, patience: float) -> Observation:
    """Read the cluster until no election is in progress, for at most `patience` seconds. Return the last observation."""
    observations = []
    stalls = Stalls()

    def poll(_elapsed: float) -> Optional[str]:
        observations.append(stalls.note(observe(topology, timeout, identify=True)))
        return "a leader" if observations[-1].electing(topology) and not observations[-1].hung else None

    wait(poll, patience, SETTLING)
    return observations[-1]


def assemble(topology: Topology, readings: Mapping[str, MemberReading], nodes: Tuple[NodeStatus, ...]) -> Observation:
    """Combine the threads' results: replace IDs and URLs with names, and use the cluster data of the agreed leader."""
    etcd_members = next((_with_inventory_names(topology, r.etcd_members) for r in readings.values() if r.etcd_members is not None), None)
    hosts = {m.name: m.host for m in topology.members}
    ids = {entry.id: hosts.get(entry.name, entry.name) for entry in etcd_members or ()}
    ids.update({r.status.member_id: host for host, r in readings.items() if r.status})
    # A leader that isn't in the inventory any more is called by its member name.
    urls = {url.rstrip("/"): hosts.get(entry.name, entry.name) for entry in etcd_members or () for url in entry.client_urls}
    urls.update({url: m.host for m in topology.members for url in m.leader_urls})
    members = tuple(
        replace(
            reading.member_status,
            leader=urls.get(reading.leader_url.rstrip("/"), reading.leader_url) if reading.leader_url else None,
            etcd_leader=_leader_host(reading.status, ids),
        )
        for reading in readings.values()
    )
    leader = agreed_leader(members)
    leader_reading = readings.get(leader) if leader else None
    return Observation(
        members=members,
        nodes=nodes,
        leader=leader,
        etcd_members=(_with_inventory_names(topology, leader_reading.etcd_members) if leader_reading else None) or etcd_members,
        cluster=_with_record(topology, leader_reading.cluster) if leader_reading else None,
    )


def _with_inventory_names(topology: Topology, etcd_members: Optional[Tuple[EtcdMember, ...]]) -> Optional[Tuple[EtcdMember, ...]]:
    """Use the inventory's member names, because etcd only gets a new name when the member restarts."""
    names = {member.peer_url: member.name for member in topology.members}
    return etcd_members and tuple(
        replace(entry, name=next((names[url] for url in entry.peer_urls if url in names), entry.name)) if entry.started else entry for entry in etcd_members
    )


def _with_record(topology: Topology, cluster: Optional[ClusterStatus]) -> Optional[ClusterStatus]:
    if cluster is None or cluster.record is None:
        return cluster
    return replace(cluster, record=cluster.record.known_to([node.name for node in topology.nodes]))


def _leader_host(status: Optional[Status], ids: Mapping[int, str]) -> Optional[str]:
    if status is None or not status.leader_id:
        return None
    return ids.get(status.leader_id, "etcd member %x" % status.leader_id)


def _read_member(
    cluster: str, member: Member, client: Client, timeout: float, read_cluster: bool, identify: bool, suspect: bool
) -> MemberReading:
    etcd, meta = Etcd(member.etcd, client), HoraeMeta(member.api, client)
    answers = read_member(meta, etcd)
    leader_url, status, healthy = answers.leader_url, answers.status, answers.healthy
    leads_etcd = status is not None and status.leader_id == status.member_id
    # With `identify`, the other members' lists are read too, because the leader may not be in the inventory.
    etcd_members = answers.requests.read(etcd.members) if leads_etcd or (identify and healthy and status is not None and not status.learner) else None
    simulator, version = identity(client, meta.url) if identify and answers.reachable else (False, None)
    routed = _probe_if_leader(member, leader_url, suspect)
    # A slow request has used up the common time limit.
    cluster_client = client if routed in (LeaderProbe.UNASKED, LeaderProbe.ANSWERED, LeaderProbe.EMPTY) else Client(timeout)
    return MemberReading(
        member_status=MemberStatus(
            host=member.host,
            reachable=answers.reachable,
            etcd_healthy=healthy,
            learner=status.learner if status else None,
            applied=status.applied if status else None,
            etcd_version=status.version if status else None,
            version=version,
            simulator=simulator,
            errors=tuple(answers.requests.errors),
            routed=routed,
            database_bytes=status.size if status else None,
        ),
        leader_url=leader_url or None,
        status=status,
        etcd_members=etcd_members,
        cluster=_read_cluster(cluster, member, cluster_client, identify, routed is LeaderProbe.SILENT) if leads_etcd and read_cluster else None,
    )


def _probe_if_leader(member: Member, leader_url: str, suspect: bool) -> LeaderProbe:
    """Send a request that only a leader answers, if the member names itself the leader. Followers would forward the request."""
    if leader_url.rstrip("/") not in member.leader_urls:
        return LeaderProbe.UNASKED
    timeout, attempts = (SUSPECT_TIMEOUT, 1) if suspect else (ROUTED_TIMEOUT, ROUTED_ASKED)
    detector = HangDetector(attempts)
    while detector.symptom(time.monotonic()) is None:
        try:
            clusters = probe_leader(member.api, timeout)
        except CallFailed:
            return LeaderProbe.FAILED
        if clusters is not None:
            return LeaderProbe.EMPTY if not clusters else LeaderProbe.SLOW if detector.timeouts else LeaderProbe.ANSWERED
        detector.observe(time.monotonic(), timed_out=True)
    try:
        # An immediate answer that still names itself shows that the member was neither stopped nor replaced in the meantime.
        current_leader_url = HoraeMeta(member.api, Client(ROUTED_TIMEOUT)).leader_url()
    except CallFailed:
        return LeaderProbe.FAILED
    return LeaderProbe.SILENT if current_leader_url.rstrip("/") in member.leader_urls else LeaderProbe.FAILED


def _read_node(node: Node, client: Client, identify: bool) -> NodeStatus:
    requests, api = Requests(), HoraeDB(node.http, client)
    healthy = requests.read(api.healthy)
    shards = requests.read(api.shards) if requests.answered else None
    reachable = requests.answered
    grpc = reachable and requests.succeeds(lambda: client.connect(*node.grpc))
    simulator, version = identity(client, api.url) if identify and reachable else (False, None)
    return NodeStatus(
        host=node.host,
        reachable=reachable,
        ok=healthy is True,
        grpc=grpc,
        shards=shards,
        version=version,
        simulator=simulator,
        errors=tuple(requests.errors),
    )


def _read_cluster(name: str, member: Member, client: Client, all_records: bool, hung: bool) -> ClusterStatus:
    """Read the leader's data about the cluster; from a hung leader only the data in its etcd."""
    requests, etcd, api = Requests(), Etcd(member.etcd, client), HoraeMeta(member.api, client)
    if hung:
        requests.errors.append("HoraeMeta on %s hangs and returns no data about the cluster" % member.host)
    clusters = None if hung else requests.read(lambda: _cluster_list(client, api))
    entry = next((e for e in clusters or () if e.name == name), None)
    shard_map = requests.read(lambda: api.shard_nodes(name)) if entry else None
    diagnosis = requests.read(lambda: api.diagnose(name)) if entry else None
    key = assignment.key(name)
    records = requests.read(lambda: _read_records(etcd, name, all_records)) or {}
    stored = records.get(key)
    record = None
    record_errors: Tuple[str, ...] = ()
    if stored is not None:
        try:
            record = assignment.Assignment.from_json(stored.value)
        except ValueError as error:
            record_errors = ("the record under %s in etcd can't be read: %s" % (key, error),)
    downtimes: Mapping[str, downtime.Downtime] = {}
    stored_downtimes = records.get(downtime.key(name))
    if stored_downtimes is not None:
        try:
            downtimes = downtime.from_json(stored_downtimes.value)
        except ValueError as error:
            requests.errors.append("the note under %s in etcd can't be read: %s" % (downtime.key(name), error))
    return ClusterStatus(
        names=None if clusters is None else tuple(e.name for e in clusters),
        entry=entry,
        view=shard_map,
        unregistered=diagnosis.unregistered if diagnosis else None,
        unready=diagnosis.unready if diagnosis else None,
        record=record,
        record_revision=stored.revision if stored else 0,
        record_errors=record_errors,
        downtimes=downtimes,
        cures=cures.read({cure_key: cure.value for cure_key, cure in records.items() if cure_key.startswith(cures.prefix(name))}),
        errors=tuple(requests.errors),
    )


def _read_records(etcd: Etcd, name: str, all_records: bool) -> Mapping[str, Stored]:
    """Read the record. With `all_records`, the same request also reads the cures and downtimes, whose keys follow the record's."""
    if all_records:
        return etcd.between(assignment.key(name), downtime.key(name))
    stored = etcd.get(assignment.key(name))
    return {assignment.key(name): stored} if stored else {}


def _cluster_list(client: Client, api: HoraeMeta) -> Tuple[ClusterEntry, ...]:
    for attempt in range(EMPTY_LIST_ATTEMPTS):
        entries = api.clusters()
        if entries or attempt == EMPTY_LIST_ATTEMPTS - 1 or client.left() <= EMPTY_LIST_PAUSE:
            break
        time.sleep(EMPTY_LIST_PAUSE)
    return entries
