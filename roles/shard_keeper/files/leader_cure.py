# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""The keeper's actions for a member that hangs or is cut off, and for a leader key that names a member that can't lead."""

from __future__ import annotations

import os
import time
from dataclasses import dataclass
from typing import Callable, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api import metadata
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, EtcdMember
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.health.member import Requests
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import handover
from ansible_collections.horaedb.cluster.plugins.module_utils.records import cures
from keeper_decisions import SETTLE, Settings
from keeper_reading import read_leaders
from leader_watch import Order, Record

# Seconds between two checks during a cure.
INTERVAL = 0.1
# Consecutive cures after which a member is only killed if another member leads. A single member gets cures.MOST, because only a kill ends its hang.
MOST_AS_LEADER = 3
PENDING = "the previous request %s still exists: check horaedb-shard-keeper-%s.path"


@dataclass(frozen=True)
class Outcome:
    """The result of an action. `failure`: why it failed. `left`: why the member was given up. `record`: the record in etcd. `remark`: a minor problem."""

    failure: str = ""
    left: str = ""
    record: Optional[Record] = None
    remark: str = ""


def cure(settings: Settings, order: Order) -> Outcome:
    """Move the leadership to another member, and kill this host's member once etcd keeps its quorum without it.

    A member that was cured too often is only killed if another member leads. Each kill is recorded in etcd first, so that the kills can be counted.
    """
    member = settings.member
    try:
        own = read_leaders(settings)
        if not own.names(member) and not own.leads_etcd:
            return Outcome("member %s follows another leader again" % member.name)
        remark, leads = "", own.leads_etcd
        if leads:
            # A hung member must not keep the leadership even if the kill fails, for example because the helper unit is stopped or masked.
            remark = _hand_over(settings, order.target)
            own = read_leaders(settings)
            leads = own.etcd_leader in (0, own.id)
        if os.path.exists(settings.kill_file):
            return Outcome("; ".join(filter(None, [PENDING % (settings.kill_file, "kill"), remark])))
        now = time.time()
        keys = cures.list_keys(_own_etcd(settings), settings.cluster)
        limit = MOST_AS_LEADER if settings.others else cures.MOST
        # Only killing a leader costs another election. A hung follower must always be killed, because its inspector may still run and delete the shards
        # of data nodes that send it no heartbeats.
        if leads and cures.count_recent(keys, member.name, order.led) >= limit:
            details = (limit, cures.PERIOD / 60, "systemctl kill --signal=KILL horaemeta", member.name, "; " + remark if remark else "")
            return Outcome(left="it was cured %d times in %d minutes and needs an operator. Run `%s` on the host of %s%s" % details)
        if not leads and not _wait_for_quorum(settings, own.names(member), handover.SPARED - order.since):
            return Outcome("member %s was restarted while the keeper waited for the other members" % member.name)
        key = cures.key(settings.cluster, int(now * 1000), member.name)
        cured = cures.Cured(member.name, time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(now)), order.reason)
        cures.write(_own_etcd(settings), key, cured, keys)
        failure = request_unit(settings.kill_file, "kill")
        return Outcome(failure) if failure else Outcome(record=(key, cured), remark=remark)
    except (CallFailed, ValueError) as error:
        return Outcome(str(error))


def _wait_for_quorum(settings: Settings, names_itself: bool, seconds: float) -> bool:
    """Wait up to `seconds` until the other members are a quorum or all healthy. Return False if this member no longer reports itself as leader."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline and not _can_be_spared(settings):
        time.sleep(INTERVAL)
        if names_itself and not read_leaders(settings).names(settings.member):
            return False
    return True


def _can_be_spared(settings: Settings) -> bool:
    healthy = sum(Requests().succeeds(Etcd(other.etcd, Client(settings.timeout)).health) for other in settings.others)
    return healthy == len(settings.others) or healthy > (len(settings.others) + 1) // 2


def request_unit(path: str, unit: str) -> str:
    """Create the file that starts root's unit `kill` or `restart`. Return why it failed, or an empty text."""
    try:
        with open(path, "x", encoding="ascii"):
            return ""
    except OSError as error:
        return PENDING % (path, unit) if isinstance(error, FileExistsError) else str(error)


def _hand_over(settings: Settings, target: str) -> str:
    """Delete the leader key and move the leadership to `target`. If this fails, the election after the kill replaces it."""
    member = settings.member
    try:
        key = _own_etcd(settings).get(metadata.leader_key(settings.root_path))
        failure = revoke(settings, key.lease) if key else ""
        if not target:
            return failure
        move_leadership(settings, target)
        deadline = time.monotonic() + SETTLE
        while time.monotonic() < deadline:
            status = _own_etcd(settings).status()
            if status.leader_id not in (0, status.member_id):
                return failure
            time.sleep(INTERVAL)
        return "member %s received a request to move the leadership to %s but still has it" % (member.name, target)
    except CallFailed as error:
        return str(error)


def move_leadership(settings: Settings, target: str) -> None:
    """Request a move. All requests share one time limit, so that another target can be tried before shards are lost. Raises CallFailed."""
    client = Client(2 * settings.timeout)
    urls = [other.advertised.url for other in settings.others if other.name == target]

    def is_target(entry: EtcdMember) -> bool:
        return any(settings.configured_url(url) in urls for url in entry.client_urls)

    handover.request_move(settings.member.api, settings.member.etcd, target, is_target, lambda: client)


def revoke(settings: Settings, lease: int) -> str:
    """Revoke the leader key's lease. Return why it failed, or an empty text."""
    return _failure_of(lambda: handover.revoke_lease(Etcd(settings.member.etcd, Client(2 * settings.timeout)), lease))


def update_record(settings: Settings, record: Record) -> str:
    """Write the record of a cure again. Return why it failed, or an empty text."""
    return _failure_of(lambda: cures.write(_own_etcd(settings), *record))


def _failure_of(request: Callable[[], None]) -> str:
    requests = Requests()
    return "" if requests.succeeds(request) else requests.errors[0]


def _own_etcd(settings: Settings) -> Etcd:
    return Etcd(settings.member.etcd, Client(settings.timeout))
