# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Restart a cluster's daemon. A data node must not lose its shards.

In a static cluster the leader permanently forgets the shards of a data node after 10 s without a heartbeat. A new leader only
forgets data nodes that have sent a heartbeat to it, so the leadership is moved. The restart of a data node has these steps:

1. RestartProtection.before_restart flushes the data node, and waits until the shard locks are renewed.
2. Transaction (service/apply.py) restarts the unit.
3. RestartProtection.move_leadership moves the leadership once if the data node is silent for too long.
4. NodeShardsWait opens the node's shards as soon as it answers, waits until they are Ready, and calls step 3.

A single member can't hand over its leadership. In dynamic topology the leadership isn't moved either: the shards move to
other data nodes and back, and these nodes are recorded, because they must be restarted later.
"""

from __future__ import annotations

from typing import Any, List, Mapping, Optional, Sequence, Union

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks, moved_shards, replay
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import shard_locks, transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.hung import Cure
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.last_flush import Machine, flush_before_stop
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.opening import Opener
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node, Topology

# Seconds. A data node that answers is about to open its shards, and moving the leadership would only delay this. If its shards are
# missing for longer, its heartbeats may not arrive; with a heartbeat every 2 s, the first 8 s are safe.
REGISTERED = 2.0

# Seconds. The shard keeper beside the next leader must notice the silent data node before this member leads, or it moves the
# leadership again. It checks twice a second.
SILENT = 1.2
# Seconds. If the stop takes longer, the shards are protected without waiting for SILENT.
SLOW_STOP = 4.0


class RestartProtection:
    """Protection for the shards of a data node that is restarted.

    silent_after: seconds of silence after which the leadership is moved once. A restart takes about a second, so 4 s indicate a
    slow one and leave enough time to look up the leader and send the request.
    """

    def __init__(self, topology: Topology, host: str, silent_after: Optional[float] = None) -> None:
        """Raise ValueError if the host has no data node. Without silent_after the leadership isn't moved during the restart."""
        self._node = _node(topology, host)
        self._topology = topology
        self._silent_after = float(silent_after) if silent_after is not None and _can_move(topology) else None
        self._move = transfer.Move(topology, transfer.anybody_else)
        self._takeover_recorded = False

    def before_restart(self, machine: Machine) -> None:
        """Wait for the moment to stop the daemon."""
        flush_before_stop(machine, self._node)
        shard_locks.wait_until_renewed(self._topology, self._node, clock=machine)

    def move_leadership(self, elapsed: float, silent: bool) -> Optional[str]:
        """Try once to move the leadership if the data node is away for too long. Return what is missing, or None if there is nothing to do.

        elapsed: seconds since its stop. silent: it doesn't answer.
        """
        if self._silent_after is None or (elapsed if silent else elapsed - REGISTERED) < self._silent_after:
            return None
        move_problem = self._move.poll(elapsed)
        if move_problem is None:
            self._silent_after = None
        return move_problem

    def note_owners(self, observation: Observation, expect: Sequence[int], served: bool) -> Optional[str]:
        """Record the nodes that took over its shards; once it serves again, clear its own entry. Return an error, or None."""
        shard_map = (observation.cluster.view if observation.cluster else None) or {}
        taken_over = any(self._node.name not in shard_map.get(shard, (self._node.name,)) for shard in expect)
        try:
            if taken_over and not self._takeover_recorded:
                moved_shards.note_return(self._topology, [self._node.host], REQUEST_TIMEOUT)
                self._takeover_recorded = True
            if served and self._node.host in moved_shards.gave_back(self._topology, observation):
                moved_shards.note_restart(self._topology, self._node.host, REQUEST_TIMEOUT)
        except CallFailed as error:
            return "the list of daemons to restart couldn't be saved: %s" % error
        return None


class LeaderWait:
    """Wait until HoraeMeta has a working leader that this host can reach. Without one, a data node exits at its start.

    The outage of a hung leader is ended in the meantime.
    """

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self._cure = Cure(topology)

    def poll(self, _elapsed: float) -> Optional[str]:
        observation = self._cure.mark_hung(transfer.observe_members(self._topology, suspects=self._cure.suspects))
        return self._cure.act(observation) or self._missing(observation)

    def _missing(self, observation: Observation) -> Optional[str]:
        return _leader_problem(observation) or _unreachable_reason(self._topology)


class MemberWait(LeaderWait):
    """Wait until the member is healthy, votes and is in sync, and all healthy members agree on a working leader."""

    def __init__(self, topology: Topology, host: str) -> None:
        """Raise ValueError if the host has no member."""
        if topology.member(host) is None:
            raise ValueError("host %s has no HoraeMeta member in the topology" % host)
        super().__init__(topology)
        self._host = host

    def _missing(self, observation: Observation) -> Optional[str]:
        problem = checks.member_problem(self._topology, observation, self._host)
        return _leader_problem(observation) if problem is None else str(problem)


class NodeWait:
    """Wait until the data node answers on its HTTP and gRPC ports. It may not have any shards yet."""

    def __init__(self, topology: Topology, host: str) -> None:
        """Raise ValueError if the host has no data node."""
        _node(topology, host)
        self._topology = topology
        self._host = host

    def poll(self, _elapsed: float) -> Optional[str]:
        observation = observe(self._topology, members=(), nodes=[self._host])
        problem = checks.node_problem(self._topology, observation, self._host)
        return "; ".join(filter(None, [problem.text, _unreachable_reason(self._topology)])) if problem else None


class NodeShardsWait:
    """Wait until the data node has exactly the expected shards, Ready in its own report and mapped to it by HoraeMeta.

    In the meantime the outage of a hung leader is ended, and the protection may move the leadership.
    """

    def __init__(self, topology: Topology, host: str, expect: Sequence[int], protection: Optional[RestartProtection] = None) -> None:
        """Raise ValueError if the host has no data node."""
        _node(topology, host)
        self._topology = topology
        self._host = host
        self._expect = [int(shard) for shard in expect]
        self._protection = protection
        self._cure = Cure(topology)
        self._opener = Opener(topology.root_path, topology.cluster)

    def poll(self, elapsed: float) -> Optional[str]:
        observation = self._cure.mark_hung(observe(self._topology, nodes=[self._host], suspects=self._cure.suspects))
        cure_step = self._cure.act(observation)
        if cure_step:
            return cure_step
        node_problem = checks.node_problem(self._topology, observation, self._host)
        findings = [node_problem] if node_problem else checks.expected_problems(self._topology, observation, self._host, self._expect)
        obstacles = open_mapped_shards(self._topology, observation, self._opener, elapsed)
        missing = "; ".join([*(problem.text for problem in findings), *obstacles]) or None
        if self._protection is None:
            return missing
        record_error = self._protection.note_owners(observation, self._expect, missing is None)
        if missing is None:
            return record_error
        move_problem = self._protection.move_leadership(elapsed, node_problem is not None)
        return "%s; its shards aren't protected yet: %s" % (missing, move_problem) if move_problem else missing

    def is_advancing(self, elapsed: float) -> bool:
        return replay.is_advancing([_node(self._topology, self._host)], elapsed)


class StopProtection:
    """Protection for the shards of a data node that is stopped for a long time: move the leadership once, and end its locks."""

    def __init__(self, topology: Topology, host: str) -> None:
        """Raise ValueError if the host has no data node."""
        self._node = _node(topology, host)
        self._topology = topology
        self._move = transfer.Move(topology, transfer.anybody_else)
        self._stopped: Optional[float] = None

    def before_stop(self, machine: Machine) -> None:
        flush_before_stop(machine, self._node)

    def poll(self, elapsed: float) -> Optional[str]:
        """Try once to move the leadership. Return None once no leader can forget the shards."""
        if not _can_move(self._topology):
            return None
        self._stopped = elapsed if self._stopped is None else self._stopped
        if elapsed - self._stopped < SILENT and elapsed < SLOW_STOP:
            return "%s has only just stopped" % self._node.host
        move_problem = self._move.poll(elapsed)
        return "the shards of %s aren't protected yet: %s" % (self._node.host, move_problem) if move_problem else None

    def stopped(self) -> None:
        """End the data node's locks. Call this once its process is dead."""
        shard_locks.release(self._topology, self._node)


def open_mapped_shards(topology: Topology, observation: Observation, opener: Opener, now: float) -> List[str]:
    """Request the shards that a static cluster maps to the observed data nodes, and that these don't list. Return the obstacles."""
    leader = topology.member(observation.leader or "")
    view = observation.cluster.view if observation.cluster else None
    if not topology.static or leader is None or view is None:
        return []
    obstacles, client = [], Client()
    for node in topology.nodes:
        state = observation.node(node.host)
        if state is not None and state.grpc and state.shards is not None:
            absent = [shard for shard, names in sorted(view.items()) if names == (node.name,) and shard not in state.shards]
            obstacles += opener.request(HoraeMeta(leader.api, client), Etcd(leader.etcd, client), node.name, absent, now)
    return obstacles


def until_ready(
    kind: str, protection: Optional[Mapping[str, Any]], topology: Mapping[str, Any], **fields: Any
) -> Union[LeaderWait, MemberWait, NodeWait, NodeShardsWait]:
    """Create the wait for a cluster's daemon, for waits.until_ready(). Raises TypeError and ValueError if the options are wrong."""
    model = Topology.from_dict(topology)
    if kind == "leader":
        return LeaderWait(model, **fields)
    if kind == "member":
        return MemberWait(model, **fields)
    if kind == "node":
        return NodeWait(model, **fields)
    return NodeShardsWait(model, protection=for_restart(protection) if protection else None, **fields)


def for_restart(protection: Mapping[str, Any]) -> RestartProtection:
    """Parse the module's `protection` option for a restart. Raises ValueError with a message for operators."""
    try:
        return RestartProtection(Topology.from_dict(protection["topology"]), protection["host"], protection.get("silent_after"))
    except (AttributeError, KeyError, TypeError, ValueError) as error:
        raise ValueError("the protection is wrong: %s" % error) from None


def until_protected(protection: Mapping[str, Any]) -> StopProtection:
    """Parse the module's `protection` option for a stop. Raises ValueError with a message for operators."""
    try:
        return StopProtection(Topology.from_dict(protection["topology"]), protection["host"])
    except (AttributeError, KeyError, TypeError, ValueError) as error:
        raise ValueError("the protection is wrong: %s" % error) from None


def _leader_problem(observation: Observation) -> Optional[str]:
    return checks.not_leading(observation) if observation.leader else checks.disagreement(observation)


def _unreachable_reason(topology: Topology) -> Optional[str]:
    """Return why a data node on this host can't reach HoraeMeta, which it needs to start. None if it can."""
    if topology.meta_endpoint != "proxy" or len(topology.members) == 1:
        return None
    url = "http://127.0.0.1:%d/health" % topology.proxy_port
    try:
        status = Client().get(url).status
    except CallFailed as error:
        return "the proxy beside it reaches no HoraeMeta: %s" % error
    return None if status == 200 else "the proxy beside it reaches no HoraeMeta: %s answered HTTP %d" % (url, status)


def _can_move(topology: Topology) -> bool:
    return topology.static and len(topology.members) > 1


def _node(topology: Topology, host: str) -> Node:
    node = topology.node(host)
    if node is None:
        raise ValueError("host %s has no data node in the topology" % host)
    return node
