# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""The shard keeper's decisions about shards, from observations and the time. Pure.

leader_watch.py decides about the leadership itself.
"""

from __future__ import annotations

import json
import math
from dataclasses import dataclass, field
from typing import Dict, FrozenSet, List, Mapping, Optional, Sequence, Set, Tuple
from urllib.parse import urlsplit

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import PolledPlace
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.handover import Candidate, successors

STANDBY, IDLE, WATCH, MOVE, RESTART = "standby", "idle", "watch", "move", "restart"
STATIC, DYNAMIC = "static", "dynamic"
# Results of the filter keeper_config that the keeper derives itself, from `root_path` and `cluster`.
DERIVED_KEYS = ("leader_key", "view_key", "cures_prefix")

# Seconds after which a member's answer is outdated. The member may have failed together with the data node.
FRESH = 2.0
# Seconds for a requested move of the leadership to become visible. A move takes 0.2 s.
SETTLE = 2.0
# Seconds between two decisions after which this process itself must have been suspended, so the silence was its own.
ASLEEP = 3.0
# Seconds after a move in which the data node that caused it gets more time to return, because each move is an election.
FLAPS = 600.0


# ---- Configuration and observations


@dataclass(frozen=True)
class Member:
    name: str
    api: PolledPlace
    etcd: PolledPlace
    advertised: PolledPlace

    @classmethod
    def at(cls, name: str, api: str, etcd: str, client_url: str) -> Member:
        """Create a member from its entry in the configuration. Equal URLs share a place, so that they change their port together."""
        places = {url: PolledPlace(url, keep_alive=True) for url in (api, etcd, client_url)}
        return cls(name, places[api], places[etcd], places[client_url])

    def is_at(self, url: str) -> bool:
        """Return whether HoraeMeta's `url` belongs to this member."""
        return bool(url) and url.rstrip("/") in (self.advertised.url.rstrip("/"), self.etcd.url.rstrip("/"))


@dataclass(frozen=True)
class Settings:
    """The configuration file. `nodes`: name of the data node in HoraeMeta -> its HTTP address. Times in seconds.

    The fields from `bind` on are only for the metrics. `hosts`: name of a member or data node -> inventory host.
    """

    cluster: str
    topology_type: str
    member: Member
    others: Tuple[Member, ...]
    nodes: Mapping[str, PolledPlace]
    root_path: str
    lock_key: str
    silence: float
    silence_locked: float
    unmapped: float
    pause: float
    interval: float
    timeout: float
    port: int
    metrics_file: str
    addresses_file: str
    restart_file: str
    kill_file: str
    repair: bool = True
    bind: str = "127.0.0.1"
    shard_total: int = 0
    hosts: Mapping[str, str] = field(default_factory=dict)
    hosts_with_rows: Sequence[str] = ()
    backup_ages: Mapping[str, float] = field(default_factory=dict)
    certificates: Mapping[str, float] = field(default_factory=dict)

    @classmethod
    def read(cls, text: str) -> Settings:
        """Parse the configuration file. Raises ValueError with a sentence."""
        try:
            data = {key: value for key, value in json.loads(text).items() if key not in DERIVED_KEYS}
            members = [Member.at(**member) for member in data.pop("members")]
            data["nodes"] = {node: PolledPlace(url) for node, url in data["nodes"].items()}
            name = data.pop("member")
            own = [member for member in members if member.name == name]
            if len(own) != 1:
                raise ValueError("member %r is not one of the members" % name)
            settings = cls(member=own[0], others=tuple(m for m in members if m.name != name), **data)
            if settings.topology_type not in (STATIC, DYNAMIC):
                raise ValueError("topology_type is %r, not static or dynamic" % settings.topology_type)
            for key in ("silence", "silence_locked", "unmapped", "pause", "interval", "timeout"):
                value = float(getattr(settings, key))
                if math.isnan(value) or value <= 0:
                    raise ValueError("%s is not a number of seconds above 0" % key)
            # A request must time out before its node counts as silent, because Keeper measures the silence from the first failure.
            if settings.interval + settings.timeout > settings.silence or settings.silence > settings.silence_locked:
                raise ValueError("interval + timeout <= silence <= silence_locked does not hold")
            return settings
        except (AttributeError, KeyError, TypeError) as error:
            raise ValueError("%s: %s" % (type(error).__name__, error)) from None

    @property
    def members(self) -> Tuple[Member, ...]:
        return (self.member, *self.others)

    def host_of(self, name: str) -> str:
        return self.hosts.get(name, name)

    def configured_url(self, url: str) -> str:
        """Return the configured form of a client URL. Members refer to each other by the URL at their start, which may have another port."""
        moved = [place.url for member in self.members for place in (member.advertised, member.etcd) if url and place.former == url]
        same_host = [member.advertised.url for member in self.members if urlsplit(member.advertised.url).hostname == urlsplit(url).hostname]
        return moved[0] if moved else same_host[0] if len(same_host) == 1 else url


@dataclass(frozen=True)
class LeaderKey:
    """The key in etcd that names HoraeMeta's leader. It outlives its owner until its lease ends."""

    member: int
    lease: int


@dataclass(frozen=True)
class OwnState:
    """The state of this host's member. Fields with a default are only read if it leads etcd or reports itself as leader.

    `hangs`: it reports itself as leader, but its list of clusters timed out. `latency`: seconds of the slowest request that doesn't need the clusters,
    which also takes long on an overloaded machine. `behind`: versions of the shard map that are in its etcd, but unknown to HoraeMeta.
    `heartbeats`: data node -> revision of its record in etcd, which changes with each heartbeat. Only read while a data node doesn't answer.
    """

    at: float
    id: int
    etcd_leader: int
    term: int
    applied: int
    leader_url: str
    healthy: bool = False
    topology_type: Optional[str] = None
    view: Mapping[int, Tuple[str, ...]] = field(default_factory=dict)
    locked: bool = False
    hangs: bool = False
    behind: int = 0
    latency: float = 0.0
    key: Optional[LeaderKey] = None
    heartbeats: Mapping[str, int] = field(default_factory=dict)
    cluster_id: int = 0
    shard_total: int = 0

    @property
    def leads_etcd(self) -> bool:
        return self.etcd_leader == self.id

    def names(self, member: Member) -> bool:
        """Return whether this member reports `member` as HoraeMeta's leader."""
        return member.is_at(self.leader_url)


@dataclass(frozen=True)
class OtherState:
    """The state of another member. `at`: time of the request."""

    at: float
    etcd_leader: int
    candidate: Candidate


@dataclass(frozen=True)
class Decision:
    """A decision. It is logged when `identity` changes, because `reason` contains changing times."""

    action: str
    reason: str
    identity: str = ""
    target: str = ""


# ---- Decisions


@dataclass
class Node:
    """The observations of a data node. `answered`: its last answer. `failing`: the first failure after that.

    `back`: start of the current series of answers. `steady`: this series is so long that the last heartbeat can't be much older than the last answer.
    `caused_move`: when it was last silent for long enough to cause a move. `heartbeat`: revision of its record in etcd since it stopped answering, else 0.
    `beating`: it has sent heartbeats to this leader since then.
    """

    answered: Optional[float] = None
    failing: Optional[float] = None
    back: float = -math.inf
    steady: bool = True
    caused_move: float = -math.inf
    error: str = ""
    ready: FrozenSet[int] = frozenset()
    heartbeat: int = 0
    beating: bool = False


class Keeper:
    """Receives observations with answered(), failed(), own() and other(). step() returns the decision, and done() receives its result."""

    def __init__(self, settings: Settings, now: float, settle: float = SETTLE) -> None:
        self._settings = settings
        self._settle = settle
        self.nodes = {name: Node() for name in settings.nodes}
        self._own: Optional[OwnState] = None
        self._own_failure = "it hasn't been polled yet"
        self._others: Dict[str, OtherState] = {}
        # Silence before this time was caused by this process, not by the node.
        self._awake = now
        self._stepped = now
        # etcd's term identifies a leadership. `_since`: earliest possible start of the current one; None if it is older than this process.
        self._term: Optional[int] = None
        self._since: Optional[float] = None
        self._polled_at: Optional[float] = None
        # HoraeMeta may not notice if etcd immediately elects it again, and then still knows the data nodes that sent it heartbeats. A single member
        # counts as a new leader in this case, because it is restarted instead of a move.
        self._remembers = False
        self._took_over: Optional[float] = None
        self._wait_until = now
        self._failures = 0
        self._targets_failed: Dict[str, int] = {}
        self._once_mapped: Set[int] = set()
        self._unmapped: Dict[Tuple[str, int], float] = {}
        self.counts = {"move_done": 0, "move_failed": 0, "restart_done": 0, "restart_failed": 0}
        self.decision = Decision(IDLE, "no poll has finished yet")

    # Observations

    def answered(self, name: str, now: float, ready: FrozenSet[int] = frozenset()) -> None:
        node = self.nodes[name]
        if node.failing is not None:
            node.back = now
        node.steady = now - node.back >= self._settings.silence_locked
        node.answered, node.failing, node.error, node.ready = now, None, "", ready
        node.heartbeat, node.beating = 0, False

    def failed(self, name: str, now: float, error: str) -> None:
        """Record a failed request. `now` is the time at which it was given up. If the node is dead, it died before that."""
        node = self.nodes[name]
        node.error, node.ready = error, frozenset()
        if node.failing is None:
            node.failing = now

    def other(self, name: str, state: Optional[OtherState]) -> None:
        if state is None:
            self._others.pop(name, None)
        else:
            self._others[name] = state

    def own(self, state: Optional[OwnState], failure: str = "") -> None:
        """Record the state of this host's member. Without an answer, assume the same leader, which still knows its data nodes."""
        self._own, self._own_failure = state, failure
        if state is None:
            return
        if state.etcd_leader and not state.leads_etcd:
            self._remembers = False
        term = state.term if state.leads_etcd else None
        if term != self._term:
            if term is not None and not (self._remembers and self._settings.others):
                self._since = self._polled_at
            self._term, self._took_over = term, None
            self._targets_failed, self._once_mapped, self._unmapped = {}, set(), {}
            self._wait_until, self._failures = state.at, 0
        self._remembers = self._remembers or state.leads_etcd
        self._polled_at = state.at
        for name, revision in state.heartbeats.items():
            if name in self.nodes:
                self._heartbeat(self.nodes[name], revision, state.at)

    def _heartbeat(self, node: Node, revision: int, now: float) -> None:
        """Record a heartbeat. It proves that a node without HTTP answers is alive, and that this leader knows it."""
        if node.failing is None:
            return
        if node.heartbeat and revision != node.heartbeat:
            node.answered = node.failing = now
            node.beating = True
        node.heartbeat = revision

    def has_failing_node(self) -> bool:
        """Return whether a data node doesn't answer, so that the heartbeats must be read."""
        return any(node.failing is not None for node in self.nodes.values())

    def is_leading(self) -> bool:
        """Return whether etcd and HoraeMeta both report this member as leader. They differ for a moment at every change."""
        own = self._own
        return own is not None and own.leads_etcd and own.names(self._settings.member)

    def silence(self, name: str, now: float) -> float:
        """Return the seconds since the last answer, or 0 if no request has failed since."""
        node = self.nodes[name]
        if node.failing is None:
            return 0.0
        return now - (self._awake if node.answered is None else max(self._awake, node.answered))

    def is_silent(self, name: str, now: float, locked: bool) -> bool:
        """Return whether the data node has been silent for too long.

        The node gets the longest safe time if only its heartbeats arrive (every 2 s), if a playbook may be restarting it, if a single
        member would have to be restarted for it, or if it has recently caused a move. The last two don't apply to a node that comes and goes so quickly
        that the leader may have received none of its heartbeats in between.
        """
        settings, node = self._settings, self.nodes[name]
        moved_recently = node.answered is not None and node.caused_move < node.answered and now - node.caused_move < FLAPS
        patient = locked or node.beating or node.steady and (moved_recently or not settings.others)
        return self.silence(name, now) >= (settings.silence_locked if patient else settings.silence)

    def can_expire(self, name: str) -> bool:
        """Return whether this leader may have received heartbeats from the silent node. Only then will it forget the node.

        The node was dead at the latest when the first request failed. If this leadership began later, the leader never received a heartbeat.
        So one move is enough: the next leader's keeper has observed the silence before. If the leadership is older than this process, the answer is
        True, because an unnecessary move is harmless.
        """
        failing = self.nodes[name].failing
        return failing is not None and (self._since is None or failing >= self._since)

    # Decisions

    def step(self, now: float) -> Decision:
        if now - self._stepped > ASLEEP:
            self._awake = now
        self._stepped = now
        self.decision = self._decide(now)
        return self.decision

    def done(self, now: float, failure: str) -> None:
        """Record the result of the last action. A failed action is repeated at once, then at increasing intervals."""
        decision = self.decision
        self._stepped = now
        if failure:
            self.counts[decision.action + "_failed"] += 1
            self._targets_failed[decision.target] = self._targets_failed.get(decision.target, 0) + 1
            self._wait_until = now + min(self._settings.interval * 2**self._failures, self._settings.pause)
            self._failures += 1
        else:
            self.counts[decision.action + "_done"] += 1
            self._failures = 0
            self._wait_until = now + (self._settle if decision.action == MOVE else max(self._settle, self._settings.pause))

    def _decide(self, now: float) -> Decision:
        settings, own = self._settings, self._own
        if own is None:
            return Decision(IDLE, "member %s doesn't answer: %s" % (settings.member.name, self._own_failure), "own")
        if now - own.at > FRESH + settings.timeout:
            return Decision(IDLE, "member %s has not answered for %.1f s" % (settings.member.name, now - own.at), "own")
        if not own.etcd_leader:
            return Decision(IDLE, "there is no leader: the quorum is lost, or an election is going on", "quorum")
        if not self.is_leading():
            if own.leads_etcd:
                leader = "HoraeMeta names %s" % own.leader_url if own.leader_url else "HoraeMeta has no leader yet"
                return Decision(IDLE, "member %s leads etcd, and %s" % (settings.member.name, leader), "disagree")
            return Decision(STANDBY, "another member leads", "standby")
        if not own.healthy:
            return Decision(IDLE, "etcd on member %s isn't healthy: the quorum is lost" % settings.member.name, "quorum")
        if own.topology_type is None:
            return Decision(IDLE, "HoraeMeta has no cluster %s yet" % settings.cluster, "cluster")
        if own.topology_type != settings.topology_type:
            details = (settings.cluster, own.topology_type, settings.topology_type)
            return Decision(IDLE, "cluster %s has %s topology, but this keeper is configured for %s: a repair may have been interrupted" % details, "type")
        if self._took_over is None:
            # A leadership that is older than this process doesn't have to wait.
            self._took_over = now if self._since is not None else now - settings.pause
        due = self._silent(now, own) if settings.topology_type == STATIC else self._missing(now, own)
        return due if due.action == WATCH else self._act(now, own, due, self._took_over)

    def _silent(self, now: float, own: OwnState) -> Decision:
        """Static topology: find mapped nodes that are silent and that this leader would forget."""
        mapped = sorted({name for names in own.view.values() for name in names if name in self.nodes})
        silent = [name for name in mapped if self.is_silent(name, now, own.locked)]
        for name in silent:
            self.nodes[name].caused_move = now
        due = [name for name in silent if self.can_expire(name)]
        if due:
            reason = ", ".join("%s has been silent for %.1f s (%s)" % (n, self.silence(n, now), self.nodes[n].error) for n in due)
            return Decision(MOVE, reason, "silent " + " ".join(due))
        if silent:
            reason = "silent since before this leadership, so the leader won't expire it: %s" % ", ".join(silent)
            return Decision(WATCH, reason, "safe " + " ".join(silent))
        unknown_nodes = sorted({name for names in own.view.values() for name in names} - set(self.nodes))
        if unknown_nodes:
            return Decision(WATCH, "mapped and not in this keeper's configuration: %s" % ", ".join(unknown_nodes), "strangers")
        return Decision(WATCH, "%d mapped data nodes answer" % len(mapped), "well")

    def _missing(self, now: float, own: OwnState) -> Decision:
        """Dynamic topology: find shards that a running node serves but that have disappeared from the shard map under this leader.

        A new leader adds the shards that the nodes report within 2 s. Shards that were never in the map don't need a move.
        """
        self._once_mapped.update(own.view)
        missing = {
            (name, shard)
            for name, node in self.nodes.items()
            for shard in (node.ready if node.failing is None else ())
            if shard not in own.view and (shard in self._once_mapped or self._since is None)
        }
        self._unmapped = {key: self._unmapped.get(key, now) for key in missing}
        due = sorted(key for key, since in self._unmapped.items() if now - since >= self._settings.unmapped)
        if not due:
            return Decision(WATCH, "%d shards are mapped" % len(own.view), "well")
        reason = ", ".join("shard %d is Ready on %s and missing in the map" % (shard, name) for name, shard in due)
        if own.locked:
            return Decision(WATCH, "%s; a playbook holds the operation lock and handles this" % reason, "locked")
        return Decision(MOVE, reason, "missing " + str(due))

    def _act(self, now: float, own: OwnState, due: Decision, took_over: float) -> Decision:
        settings = self._settings
        pause_left = settings.pause - (now - took_over)
        if pause_left > 0:
            return Decision(WATCH, "%s; the leader is new, waiting %.1f s" % (due.reason, pause_left), "young " + due.identity)
        if now < self._wait_until:
            return Decision(WATCH, "%s; waiting for the last action to take effect" % due.reason, "wait " + due.identity)
        if not settings.others:
            if due.identity.startswith("missing") or not settings.restart_file:
                return Decision(IDLE, "%s, and there is no other member that could lead" % due.reason, "no target " + due.identity)
            return Decision(RESTART, "%s: restarting the only member" % due.reason, due.identity)
        targets = self.targets(now, own)
        if not targets:
            return Decision(IDLE, "%s, and no other member is healthy, voting and in sync" % due.reason, "no target " + due.identity)
        target = min(targets, key=lambda name: self._targets_failed.get(name, 0))
        return Decision(MOVE, "%s: moving the leadership to %s" % (due.reason, target), due.identity, target)

    def has_new_leader(self, now: float) -> bool:
        """Return whether the last election was so recent that the leadership shouldn't move."""
        return self._took_over is None or now - self._took_over < self._settings.pause

    def watched_state(self) -> Optional[OwnState]:
        """Return the state of this host's member if it is a working leader."""
        return self._own if self.decision.action == WATCH and self.is_leading() else None

    def targets(self, now: float, own: OwnState) -> List[str]:
        """Return the other members that can take over from this host's member."""
        states = [self._others[member.name] for member in self._settings.others if member.name in self._others]
        return successors([state.candidate for state in states if now - state.at <= FRESH and state.etcd_leader == own.id], own.applied)
