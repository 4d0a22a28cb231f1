# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""End a hung member on its own host: move the leadership, then kill the process, which systemd starts again.

The shard keeper beside the member does the same and may be faster. So the member is observed before each step, and only the
process that was observed to hang is killed.
"""

from __future__ import annotations

import time
from dataclasses import dataclass, field
from typing import Callable, List, Optional, Protocol, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import through_any
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.stalls import etcd_leader
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.handover import SPARED
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.hung import Cure, successor
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.transfer import TransferRefused
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import cures, journal
from ansible_collections.horaedb.cluster.plugins.module_utils.records.cures import MOST, PERIOD, Cured

# Seconds for two signs of a hang, a stall of 10 s, a start of 4 s and an election, with half of that as a reserve.
TIMEOUT = 60.0
INTERVAL = 0.3

# Seconds that a process may need to end after SIGKILL, on a machine with a slow disk.
ENDING = 10.0

UNIT = "horaemeta.service"


class MemberUnit(Protocol):
    """The member's unit on this host."""

    def invocation(self) -> str:
        """Return an ID that changes with every start; empty if the unit isn't running."""

    def kill(self) -> None:
        """Kill all processes of the unit, and let systemd start it again."""


class SystemdUnit:
    """The systemd unit of the member. Its SIGKILL and start also replace the processes of a container."""

    def __init__(self, run: Callable[[List[str]], Tuple[int, str, str]]) -> None:
        """run: runs a command, and returns its exit status, output and error output."""
        self._run = run

    def invocation(self) -> str:
        return self._systemctl("show", "--property=InvocationID", "--value").strip()

    def kill(self) -> None:
        self._systemctl("kill", "--signal=SIGKILL")
        # systemd restarts the unit by itself, unless it was stopped.
        self._systemctl("start", "--no-block")

    def _systemctl(self, verb: str, *options: str) -> str:
        code, out, err = self._run(["systemctl", verb, *options, UNIT])
        if code:
            raise TransferRefused("`systemctl %s %s` failed with exit status %d: %s" % (verb, UNIT, code, err.strip() or out.strip()))
        return out


@dataclass
class HungMember:
    """A member that may hang. `killed`: number of kills. `steps`: the actions so far, as sentences."""

    topology: Topology
    host: str
    service: MemberUnit
    timeout: float = REQUEST_TIMEOUT
    killed: int = 0
    steps: List[str] = field(default_factory=list)
    others: Tuple[str, ...] = ()

    def __post_init__(self) -> None:
        """Raise ValueError if the host has no member."""
        self._name = transfer.require_member(self.topology, self.host).name
        self._cure = Cure(self.topology, self.timeout)
        self._hung_since: Optional[float] = None
        self._symptom = ""
        self._last_kill: Optional[Tuple[str, float]] = None

    def observe(self) -> Observation:
        return self._cure.mark_hung(transfer.observe_members(self.topology, self.timeout, self._cure.suspects))

    def end(self, timeout: float = TIMEOUT) -> float:
        """Wait until this member doesn't hang and the cluster has a leader that answers. Return the seconds. Raises TransferRefused.

        Afterwards `others` lists the hosts of other hung members. They have to be ended on their own hosts.
        """
        waited = wait(self._poll, timeout, INTERVAL)
        if waited.missing is not None:
            raise TransferRefused("after %.0f s: %s" % (waited.elapsed, "; ".join([*self.steps, waited.missing])))
        if self.killed:
            self._record(waited.elapsed - (self._hung_since or 0.0))
        return waited.elapsed

    def _poll(self, elapsed: float) -> Optional[str]:
        invocation = self.service.invocation()
        observation = self.observe()
        self.others = tuple(host for host in observation.hung if host != self.host)
        state = observation.member(self.host)
        leader_state = etcd_leader(observation)
        if state is not None and state.hung:
            self._hung_since = elapsed if self._hung_since is None else self._hung_since
            self._symptom = checks.sign_of_hang(state)
        step = self._cure.act(observation)
        if step:
            self.steps.append(step)
            return step
        if state is not None and state.hung:
            leads = leader_state is not None and leader_state.host == self.host
            # If other members hang too, one of them has to be killed first, as long as etcd keeps its quorum.
            refusal = transfer.stop_refusal(self.topology, observation, self.host)
            if refusal and leads and successor(self.topology, observation, self.host) is None:
                return "%s hangs and leads, and no other member can take over: %s" % (self.host, transfer.no_successor_reason(self.topology, observation))
            if refusal and elapsed - (self._hung_since or 0.0) < SPARED:
                return refusal
            return self._kill(invocation, elapsed)
        problem = checks.member_problem(self.topology, observation, self.host)
        if problem is not None:
            return str(problem)
        if observation.leader is None:
            return checks.disagreement(observation)
        # A hung leader on another host has to be ended there if no member can take over.
        return None if observation.leader in self.others else checks.not_leading(observation)

    def _kill(self, invocation: str, elapsed: float) -> str:
        if self.service.invocation() != invocation:
            return "another process has just restarted HoraeMeta on %s" % self.host
        if self._last_kill is not None and self._last_kill[0] == invocation and elapsed - self._last_kill[1] < ENDING:
            return self.steps[-1]
        self._last_kill = (invocation, elapsed)
        recent_cures = self._count_recent_cures()
        if recent_cures >= MOST:
            raise TransferRefused(
                "HoraeMeta on %s hangs again, after it was cured %d times in the last %.0f minutes, so the cause isn't just a badly timed election. "
                "See /var/log/horaemeta/horaemeta.log there, and how many data nodes send heartbeats: docs/troubleshooting.md"
                % (self.host, recent_cures, PERIOD / 60)
            )
        self.service.kill()
        self.killed += 1
        self.steps.append("HoraeMeta on %s was killed, because it %s" % (self.host, self._symptom))
        return self.steps[-1]

    def _count_recent_cures(self) -> int:
        try:
            keys = through_any(self.topology, self.timeout, lambda etcd: cures.list_keys(etcd, self.topology.cluster))
            return self.killed + cures.count_recent(keys, self._name)
        except CallFailed:
            return self.killed

    def _record(self, seconds: float) -> None:
        """Record that the member was killed. A failure is only reported, because the record is just history."""
        cure = Cured(self._name, journal.text_of(journal.now()), "it %s; ended by a playbook" % self._symptom, round(seconds, 1))
        # Use the same key for every member that is tried.
        key = cures.key(self.topology.cluster, now_ms(), self._name)
        try:
            through_any(self.topology, self.timeout, lambda etcd: cures.write(etcd, key, cure, cures.list_keys(etcd, self.topology.cluster)))
        except CallFailed as error:
            self.steps.append("the cure couldn't be recorded: %s" % error)


def now_ms() -> int:
    return int(time.time() * 1000)
