# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Wait until a cluster is complete, test it, and record its shard assignment."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial
from typing import Any, Callable, Collection, Dict, List, Mapping, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import Login
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import damage
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks, moved_shards, replay, write_read_test
from ansible_collections.horaedb.cluster.plugins.module_utils.health.checks import Problem
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation, shards_by_host
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.hung import Cure, keeper_delay
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment

MEMBERS = "members"
NODES = "nodes"
CLUSTER = "cluster"

# Seconds. A first start takes 6 s, the return of all shards after a restart with upstream's defaults 29 s, and a failover in dynamic topology 35 s.
TIMEOUT = 120.0

# During a change the cluster may look complete for a moment, while the shard map still has a removed node or an additional
# entry. Three checks, 0.5 s apart, were enough to never accept such a moment.
STABLE = 3
INTERVAL = 0.5

# Forgotten shards of a static cluster don't return by themselves. The longest temporary fault that was observed, a killed leader, was over after 16 s.
HOPELESS_AFTER = 20.0

# HoraeMeta requests every 5 s that data nodes open their missing shards. A shard that is missing 10 s after its lock has
# ended only returns with a restart: one data node kept connecting to a removed member and never opened two of its shards.
OPENS = 10.0


class Failed(Failure):
    """The cluster isn't ready. `problems`: one sentence for each problem. `forgotten`: forgotten shards are the only problem.

    hung: hosts of hung members that weren't killed.
    """

    kind = "cluster.not_ready"

    def __init__(self, heading: str, problems: Sequence[str], forgotten: bool = False, hung: Sequence[str] = ()) -> None:
        super().__init__("\n  ".join([heading + ":", *problems]))
        self.problems = list(problems)
        self.forgotten = forgotten
        self.hung = list(hung)

    def fields(self) -> Dict[str, Any]:
        return {"problems": self.problems, "forgotten": self.forgotten, "hung": self.hung}


@dataclass(frozen=True)
class Conditions:
    """The conditions to wait for. `dry`: check mode, in which a host without an answer may not be deployed yet."""

    topology: Topology
    scope: str = CLUSTER
    expect: Optional[Mapping[str, Sequence[int]]] = None
    without: Optional[str] = None
    # Data nodes that are restarted later. Don't wait for shards that only return with this restart.
    later: Tuple[str, ...] = ()
    request_timeout: float = 2.0
    dry: bool = False
    # Hosts excluded from the run whose members were down at its start. A missing leader is still a problem.
    away: Tuple[str, ...] = ()
    # Also wait until new data nodes of a dynamic cluster have shards.
    settled: bool = False

    def check(self, cure: Cure, lost: Callable[[Observation], Collection[int]] = lambda _observation: ()) -> Tuple[Observation, List[Problem]]:
        """Read the cluster and return its problems. lost: returns the shards that are no longer waited for."""
        if self.scope == MEMBERS:
            observation = cure.mark_hung(observe(self.topology, self.request_timeout, nodes=(), cluster=False, suspects=cure.suspects))
            return observation, checks.member_problems(self.topology, observation, self.away)
        if self.scope == NODES:
            observation = observe(self.topology, self.request_timeout, members=(), cluster=False)
            return observation, checks.node_problems(self.topology, observation, self.without)
        observation = cure.mark_hung(observe(self.topology, self.request_timeout, suspects=cure.suspects))
        return observation, checks.problems(self.topology, observation, self.expect, self.without, self.away, lost(observation))


class _LostShards:
    """Measure how long shards have been missing on the data nodes that are restarted later."""

    def __init__(self, conditions: Conditions) -> None:
        self._topology = conditions.topology
        self._nodes = [node for node in conditions.topology.nodes if node.host in conditions.later]
        self._since: Dict[int, float] = {}

    def permanently(self, observation: Observation, elapsed: float) -> List[int]:
        """Return the shards that only return with a restart. Must be called for every check."""
        missing = {shard: node for node in self._nodes for shard in checks.lost_shards(self._topology, observation, node.host)}
        self._since = {shard: self._since.get(shard, elapsed) for shard in missing}
        return [shard for shard, node in missing.items() if elapsed - self._since[shard] > node.lock_ttl + OPENS]


@dataclass(frozen=True)
class Ready:
    """A successful wait. `notes`: problems that check mode ignores."""

    observation: Observation
    notes: Tuple[str, ...]
    elapsed: float


def wait_until_ready(conditions: Conditions, timeout: float, stable: int, interval: float) -> Ready:
    """Wait until there is no problem `stable` times in a row. Raises Failed with all remaining problems."""
    observation = Observation((), ())
    problems: List[Problem] = []
    hopeless_since: Optional[float] = None
    hung_since: Optional[float] = None
    cure = Cure(conditions.topology, conditions.request_timeout)
    lost = _LostShards(conditions)

    def is_hopeless() -> bool:
        return bool(problems) and all(problem.kind == checks.FORGOTTEN for problem in problems)

    def failure(elapsed: float, missing: str) -> Failed:
        subject = {MEMBERS: "the members aren't", NODES: "the data nodes aren't"}.get(conditions.scope, "cluster %s isn't" % conditions.topology.cluster)
        return Failed(
            "%s ready after waiting %.0f s" % (subject, elapsed), [str(problem) for problem in problems] or [missing], is_hopeless(), observation.hung
        )

    def poll(elapsed: float) -> Optional[str]:
        nonlocal observation, problems, hopeless_since, hung_since
        observation, problems = conditions.check(cure, lambda current: lost.permanently(current, elapsed))
        if conditions.settled and not conditions.dry and elapsed < moved_shards.JOINS:
            problems += [
                Problem(checks.SHARD, "data node %s has joined, but has no shard yet" % host) for host in moved_shards.joining(conditions.topology, observation)
            ]
        cure_step = None if conditions.dry else cure.act(observation)
        hung_since = (elapsed if hung_since is None else hung_since) if observation.hung else None
        if hung_since is not None and cure_step is None and not conditions.dry and elapsed - hung_since >= keeper_delay(conditions.topology, observation.hung):
            raise failure(elapsed, "")
        # Check mode starts and removes no daemons.
        blocking = [problem for problem in problems if not (conditions.dry and problem.kind in (checks.SILENT, checks.STRANGER))]
        if not blocking:
            return None
        if any(problem.kind != checks.FORGOTTEN for problem in blocking):
            hopeless_since = None
        elif hopeless_since is None:
            hopeless_since = elapsed
        elif elapsed - hopeless_since >= HOPELESS_AFTER:
            raise failure(elapsed, str(blocking[0]))
        return str(blocking[0])

    awaited_nodes = conditions.topology.nodes if conditions.scope == CLUSTER else ()
    waited = wait(poll, timeout, interval, stable, is_advancing=partial(replay.is_advancing, awaited_nodes))
    if waited.missing is not None:
        raise failure(waited.elapsed, waited.missing)
    return Ready(observation, tuple(str(problem) for problem in problems), waited.elapsed)


@dataclass(frozen=True)
class Tested:
    """A successful test. `notes`: information for the operator, although the cluster works."""

    notes: Tuple[str, ...]
    elapsed: float


def write_and_read(topology: Topology, timeout: float, interval: float, login: Optional[Login] = None, flush_all: bool = True) -> Tested:
    """Write, flush and read through every data node. Raises Failed."""
    test = write_read_test.WriteReadTest(topology, lambda: not Conditions(topology).check(Cure(topology))[1], login=login, flush_all=flush_all)
    heading = "cluster %s looks ready but doesn't work" % topology.cluster
    try:
        waited = wait(test.poll, timeout, interval)
    except write_read_test.WriteReadFailed as error:
        raise Failed(heading, [str(error), *test.notes]) from error
    if waited.missing is not None:
        raise Failed("%s, even after waiting %.0f s" % (heading, waited.elapsed), [waited.missing, *test.notes])
    return Tested(tuple(test.notes), waited.elapsed)


def refuse_damage(topology: Topology, observation: Observation, damaged: Mapping[str, Sequence[Mapping[str, Any]]]) -> None:
    """Raise Failed if a data node serves a table whose files are missing. damaged: by host."""
    shards = shards_by_host(topology, observation)
    served = {host: damage.in_shards(tables, shards[host]) for host, tables in damaged.items()}
    problems = ["%s. %s" % (damage.describe(host, tables), damage.REMEDY) for host, tables in served.items() if tables]
    if problems:
        raise Failed("cluster %s runs, but has damaged tables" % topology.cluster, problems)


def assignment_of(topology: Topology, observation: Observation) -> Assignment:
    """Return the assignment record for a cluster that is ready."""
    shard_map = (observation.cluster.view if observation.cluster else None) or {}
    return Assignment(
        cluster=topology.cluster,
        topology_type=topology.topology_type,
        shards={shard: names[0] for shard, names in sorted(shard_map.items())},
        nodes=tuple(node.name for node in topology.nodes),
        to_restart=tuple(node.name for node in topology.nodes if node.host in moved_shards.gave_back(topology, observation)),
        moving=observation.record.moving if observation.record else None,
        moved=observation.record.moved if observation.record else (),
    )


def write_record(topology: Topology, observation: Observation, record: Assignment, timeout: float) -> None:
    """Replace the record unless it has changed since it was read. Raises Failed."""
    if observation.leader is None or observation.cluster is None:
        raise Failed("the assignment of shards wasn't recorded", ["no leader was seen"])
    try:
        written = assignment.write(topology, record, observation.cluster.record_revision, timeout)
    except CallFailed as error:
        raise Failed("the assignment of shards wasn't recorded", [str(error)]) from error
    if not written:
        raise Failed("the assignment of shards wasn't recorded", [assignment.changed_meanwhile(topology.cluster)])
