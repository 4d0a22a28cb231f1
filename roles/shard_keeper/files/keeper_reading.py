# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""The keeper's polls of its own member, the other members, and the data nodes. All functions raise CallFailed without a valid answer."""

from __future__ import annotations

import time
from dataclasses import replace
from typing import FrozenSet, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api import metadata
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, Status
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import BadAnswer, CallFailed, Client, PolledPlace
from ansible_collections.horaedb.cluster.plugins.module_utils.health.member import MemberAnswers, probe_leader, read_member
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.handover import Candidate
from keeper_decisions import LeaderKey, Member, OtherState, OwnState, Settings


def _read(settings: Settings, member: Member, check_health: bool) -> Tuple[MemberAnswers, Status]:
    client = Client(settings.timeout)
    answers = read_member(HoraeMeta(member.api, client), Etcd(member.etcd, client), check_health)
    if answers.requests.unreachable or answers.status is None:
        raise answers.requests.unreachable or CallFailed(member.name, "returned no status: %s" % answers.requests.errors[-1])
    return answers, answers.status


def read_leaders(settings: Settings) -> OwnState:
    """Read the part of this member's state that it also returns while it hangs or has no quorum."""
    start = time.monotonic()
    answers, status = _read(settings, settings.member, check_health=False)
    leader_url = settings.configured_url(answers.leader_url)
    if leader_url and status.member_id == status.leader_id and not any(member.is_at(leader_url) for member in settings.members):
        # No configured member has this address. The member that leads etcd has just moved there or hasn't been restarted since, so it is the leader.
        leader_url = settings.member.advertised.url
    return OwnState(start, status.member_id, status.leader_id, status.term, status.applied, leader_url, latency=answers.latency)


def read_own(settings: Settings, heartbeats: bool = False) -> OwnState:
    """Read the state of this host's member, including `heartbeats` if it leads. Raises ValueError for an invalid value in etcd."""
    member, own = settings.member, read_leaders(settings)
    # Without a leader, requests that need a quorum would time out, and this would hide the duration of the loss.
    if own.etcd_leader == 0 or not (own.leads_etcd or own.names(member)):
        return own
    client, start = Client(2 * settings.timeout), time.monotonic()
    etcd = Etcd(member.etcd, client)
    try:
        etcd.health()
    except BadAnswer:
        return own
    # For the health check, etcd read a key with the confirmation of a majority, like a new leader that loads its clusters.
    own = replace(own, healthy=True, latency=max(own.latency, time.monotonic() - start))
    if own.leads_etcd:
        lock, key = etcd.get_many(settings.lock_key, metadata.leader_key(settings.root_path))
        own = replace(own, locked=lock is not None, key=LeaderKey(metadata.leader_id(key.raw), key.lease) if key else None)
    if not own.names(member):
        return own
    clusters = probe_leader(member.api, settings.timeout)
    cluster = next((entry for entry in clusters or () if entry.name == settings.cluster), None)
    if not own.leads_etcd or cluster is None:
        return replace(own, hangs=clusters is None)
    # Read etcd first. Otherwise a map that the leader writes in between would seem unknown to it.
    stored_version = etcd.get(metadata.map_version_key(settings.root_path) % cluster.id)
    version, view = HoraeMeta(member.api, client).shard_map(settings.cluster)
    prefix = metadata.nodes_prefix(settings.root_path, cluster.id)
    # A single member without its leader key is about to be elected again, and then loads the map that a repair has written.
    reloads = own.key is None and not settings.others
    return replace(
        own,
        cluster_id=cluster.id,
        shard_total=cluster.shard_total,
        topology_type=cluster.topology_type,
        view={shard: nodes for shard, nodes in view.items() if nodes},
        behind=max(0, int(stored_version.value) - version) if stored_version and not reloads else 0,
        heartbeats={name[len(prefix) :]: record.revision for name, record in etcd.range(prefix).items()} if heartbeats else {},
    )


def read_other(settings: Settings, member: Member) -> OtherState:
    """Read another member. If it names itself the leader, it has just stepped down or it hangs."""
    start = time.monotonic()
    answers, status = _read(settings, member, check_health=True)
    voting, names_itself = answers.healthy and not status.learner, member.is_at(settings.configured_url(answers.leader_url))
    return OtherState(start, status.leader_id, Candidate(member.name, voting, names_itself, status.applied, bool(answers.leader_url)))


def read_ready_shards(settings: Settings, node: PolledPlace) -> FrozenSet[int]:
    """Return the shards that the node reports as Ready. Any HTTP answer is valid, because it proves that the node is alive."""
    try:
        return frozenset(shard for shard, status in HoraeDB(node, Client(settings.timeout)).shards().items() if status == "Ready")
    except BadAnswer:
        return frozenset()
