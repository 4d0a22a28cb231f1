"""The keeper's modules, test data for its decisions, and a timeline with a fake clock in which the leader expires silent data nodes."""

from __future__ import annotations

import importlib
import pathlib
import sys
from dataclasses import dataclass, field
from typing import Any, Callable, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.handover import Candidate

ROLE = pathlib.Path(__file__).resolve().parents[3] / "roles" / "shard_keeper"
# The keeper's files import each other by their plain names.
sys.path.insert(0, str(ROLE / "files"))
service, decisions, reading, leader_watch, places = map(
    importlib.import_module, ("shard_keeper", "keeper_decisions", "keeper_reading", "leader_watch", "places")
)

NAMES = ("m1", "m2", "m3")
NODES = ("db1", "db2", "db3")
SHARDS = 6
# Measured timings of HoraeMeta and HoraeDB, in seconds.
HEARTBEAT, EXPIRY, TICK, MOVE_TIME, ELECTION = 2.0, 10.0, 5.0, 0.2, 5.0
DT = 0.1


def member(name: str) -> Any:
    number = int(name[1:])
    url = "http://192.0.2.1%d:2379" % number
    return decisions.Member.at(name, "http://192.0.2.1%d:8080" % number, url, url)


def settings(name: str = "m1", members: int = 3, **changes: Any) -> Any:
    values: dict[str, Any] = {
        "cluster": "defaultCluster",
        "topology_type": "static",
        "member": member(name),
        "others": tuple(member(other) for other in NAMES[:members] if other != name),
        "nodes": {node: decisions.PolledPlace("http://%s.example.com:5440" % node) for node in NODES},
        "lock_key": "/ansible/horaedb.cluster/defaultCluster/lock",
        "root_path": "/horaedb",
        "silence": 2.5,
        "silence_locked": 6.0,
        "unmapped": 10.0,
        "pause": 5.0,
        "interval": 0.5,
        "timeout": 1.0,
        "port": 0,
        "metrics_file": "/nowhere/shard_keeper.prom",
        "addresses_file": "/nowhere/node_addresses.json",
        "restart_file": "" if members > 1 else "/nowhere/restart-horaemeta",
        "kill_file": "/nowhere/kill-horaemeta",
    }
    return service.Settings(**{**values, **changes})


def spread() -> dict[int, tuple[str, ...]]:
    return {shard: (NODES[shard % len(NODES)],) for shard in range(SHARDS)}


def own(at: float, **changes: Any) -> Any:
    """Return the state of m1 as a healthy leader."""
    values: dict[str, Any] = {
        "at": at,
        "id": 1,
        "etcd_leader": 1,
        "term": 2,
        "applied": 1000,
        "leader_url": "http://192.0.2.11:2379",
        "healthy": True,
        "topology_type": "static",
        "view": spread(),
        "locked": False,
    }
    return decisions.OwnState(**{**values, **changes})


def other(name: str, at: float, etcd_leader: int = 1, **changes: Any) -> Any:
    return decisions.OtherState(at, etcd_leader, Candidate(name, **{"voting": True, "hung": False, "applied": 1000, "reports_leader": True, **changes}))


@dataclass
class KeeperHost:
    """The keeper beside one member, and its pending requests: node -> time of the timeout."""

    keeper: Any
    member: str
    open: dict[str, float] = field(default_factory=dict)
    next_poll: dict[str, float] = field(default_factory=dict)
    next_step: float = 0.0


@dataclass
class Timeline:
    """A simulated cluster with keepers, which run() advances in time.
    States in `nodes`: up, dead (refuses connections), hole (doesn't answer) or mute (sends heartbeats but doesn't answer).
    """

    members: int = 3
    keepers: bool = True
    now: float = 100.0
    leader: Optional[str] = "m1"
    term: int = 2
    locked: bool = False
    # Seconds between a keeper's polls of the nodes and of its member.
    lag: float = 0.4
    nodes: dict[str, str] = field(default_factory=lambda: dict.fromkeys(NODES, "up"))
    view: dict[int, tuple[str, ...]] = field(default_factory=spread)
    moves: list[tuple[float, str, str]] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.names = NAMES[: self.members]
        self.alive = set(self.names)
        self.begin = self.now
        self._last_heartbeats: dict[str, float] = {}
        self._revisions = dict.fromkeys(NODES, 1)
        self._beat = {node: self.now + 0.3 * index for index, node in enumerate(NODES)}
        self._tick = self.now + TICK
        self._elected: Optional[tuple[float, str]] = None
        self._events: list[tuple[float, Callable[[], None]]] = []
        self._hosts = [self._new_keeper(name, 0.17 * index) for index, name in enumerate(self.names)] if self.keepers else []

    def _new_keeper(self, name: str, phase: float = 0.0) -> KeeperHost:
        host = KeeperHost(service.Keeper(settings(name, self.members), self.now), name, next_step=self.now + phase + self.lag)
        host.next_poll = dict.fromkeys(NODES, self.now + phase)
        return host

    def restart_keepers(self, *names: str) -> None:
        self._hosts = [self._new_keeper(host.member) if host.member in names else host for host in self._hosts]

    def at(self, seconds: float, do: Callable[[], None]) -> None:
        self._events.append((self.begin + seconds, do))

    def outage(self, node: str, state: str, start: float, end: Optional[float] = None) -> None:
        """Put a data node into `state` at `start`. It is up again at `end`, or never."""
        self.at(start, lambda: self.nodes.update({node: state}))
        if end is not None:
            self.at(end, lambda: self.nodes.update({node: "up"}))

    def lose_member(self, name: str) -> None:
        self.alive.discard(name)
        if self.leader == name:
            self.leader = None
            successor = next(other for other in self.names if other in self.alive)
            self._elected = (self.now + ELECTION, successor)

    def hand_over(self, target: str) -> None:
        self.leader = None
        self._elected = (self.now + MOVE_TIME, target)

    @property
    def lost(self) -> set[int]:
        return set(range(SHARDS)) - set(self.view)

    @property
    def move_times(self) -> list[float]:
        return [round(at - self.begin, 1) for at, _from, _to in self.moves]

    def run(self, until: float) -> Timeline:
        """Advance the simulation to `until` seconds after its start."""
        while self.now < self.begin + until - DT / 2:
            self.now += DT
            for item in [item for item in self._events if item[0] <= self.now]:
                self._events.remove(item)
                item[1]()
            self._horaemeta()
            for host in self._hosts:
                if host.member in self.alive:
                    self._run_keeper(host)
        return self

    def _horaemeta(self) -> None:
        if self._elected and self._elected[0] <= self.now:
            self.leader, self._elected = self._elected[1], None
            self.term += 1
            self._last_heartbeats, self._tick = {}, self.now + TICK
        for node, state in self.nodes.items():
            if self._beat[node] <= self.now:
                self._beat[node] += HEARTBEAT
                if state in ("up", "mute") and self.leader:
                    self._last_heartbeats[node] = self.now
                    self._revisions[node] += 1
        if self.leader and self._tick <= self.now:
            self._tick += TICK
            expired = {node for node, last_heartbeat in self._last_heartbeats.items() if self.now - last_heartbeat >= EXPIRY}
            self.view = {shard: names for shard, names in self.view.items() if names[0] not in expired}

    def _run_keeper(self, host: KeeperHost) -> None:
        keeper = host.keeper
        for node, state in self.nodes.items():
            if node in host.open:
                if host.open[node] <= self.now:
                    del host.open[node]
                    keeper.failed(node, self.now, "nothing within 1 s")
            elif host.next_poll[node] <= self.now:
                host.next_poll[node] = self.now + 0.5
                if state == "up":
                    keeper.answered(node, self.now)
                elif state == "dead":
                    keeper.failed(node, self.now, "connection refused")
                else:
                    host.open[node] = self.now + 1.0
        if host.next_step <= self.now:
            host.next_step = self.now + 0.5
            self._poll_members(host)
            decision = keeper.step(self.now)
            if decision.action in (service.MOVE, service.RESTART):
                self.moves.append((self.now, host.member, decision.target))
                if decision.action == service.RESTART:
                    self.leader, self._elected = None, (self.now + ELECTION, host.member)
                else:
                    self.hand_over(decision.target)
                keeper.done(self.now, "")

    def _poll_members(self, host: KeeperHost) -> None:
        leads = self.leader == host.member
        number = int(host.member[1:])
        leader = int(self.leader[1:]) if self.leader else 0
        state = own(
            self.now,
            id=number,
            etcd_leader=leader,
            term=self.term,
            leader_url="http://192.0.2.1%d:2379" % leader if leader else "",
            healthy=leads,
            view=self.view if leads else {},
            locked=self.locked,
            heartbeats=dict(self._revisions) if leads and host.keeper.has_failing_node() else {},
        )
        host.keeper.own(None if self.members == 1 and not leader else state, "connection refused")
        for name in self.names:
            if name != host.member:
                host.keeper.other(name, other(name, self.now, etcd_leader=leader) if name in self.alive and leads else None)
