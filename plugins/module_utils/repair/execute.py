# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read the cluster, plan a repair (plan.py), and carry it out. static.py has the steps for a static cluster."""

from __future__ import annotations

import time
from dataclasses import dataclass, field, replace
from typing import List, Mapping, Optional, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.shard_map import MapRefused
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import left_dynamic, static
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import plan as repair_plan
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import NotRestored, Places, Plan

# Seconds until a new leader is elected and lists its clusters.
LOADING = 10.0

INTERVAL = 1.0
# Seconds for the whole repair.
TIMEOUT = 300.0


@dataclass(frozen=True)
class Restored:
    """The result of a repair. `shards`: shard -> inventory host of the restored shards. `notes`: additional actions."""

    shards: Mapping[int, str]
    notes: Tuple[str, ...]
    elapsed: float

    def lines(self) -> List[str]:
        summary = ["%s restored after %.1f s" % (repair_plan.shards_are(list(self.shards)), self.elapsed)] if self.shards else []
        return [*summary, *self.notes]


@dataclass
class Repair:
    """One repair of one cluster. `requested`: the operator's assignment."""

    topology: Topology
    requested: Places = field(default_factory=dict)
    timeout: float = TIMEOUT
    request_timeout: float = REQUEST_TIMEOUT
    notes: List[str] = field(default_factory=list)

    def plan(self) -> Tuple[Observation, Plan]:
        """Read the cluster and plan the repair. Also check the scheduler, because an earlier repair may have been interrupted after it set the type back."""
        observation = self._read_cluster()
        plan = repair_plan.plan(self.topology, observation, self.requested)
        runs_dynamic = self.topology.static and plan.known and left_dynamic.schedules_dynamically(self.topology, observation, self.request_timeout)
        return observation, replace(plan, dynamic_left=True) if runs_dynamic else plan

    def _read_cluster(self) -> Observation:
        """Read the cluster. Wait for a change of leader, which a shard keeper may cause at any time. A new leader lists no cluster at first."""
        observations: List[Observation] = []

        def poll(_elapsed: float) -> Optional[str]:
            current = observe(self.topology, self.request_timeout)
            observations.append(current)
            if current.leader is None and any(member.voting for member in current.members):
                return "a leader"
            return "its clusters" if current.cluster is not None and current.cluster.names == () else None

        wait(poll, LOADING, INTERVAL)
        return observations[-1]

    def restore(self) -> Restored:
        """Restore all forgotten shards. Do nothing if there are none. Raises NotRestored."""
        try:
            return self._restore()
        except (CallFailed, MapRefused, transfer.TransferRefused) as error:
            message = "the repair was stopped: %s. Run it again: %s" % (error, repair_plan.PLAYBOOK)
            raise NotRestored("\n  ".join([message, *self.notes])) from error
        except NotRestored as error:
            raise NotRestored("\n  ".join([str(error), *self.notes])) from error

    def _restore(self) -> Restored:
        started = time.monotonic()
        self.end_interrupted()
        observation, plan = self.plan()
        if observation.record and observation.record.moving:
            assignment.change(self.topology, assignment.Assignment.frozen, self.request_timeout)
            observation, plan = self.plan()
        if plan.dynamic_left:
            # end_interrupted() didn't see it a moment ago.
            raise NotRestored("an interrupted repair left the topology type dynamic. Run the repair again now: %s" % repair_plan.PLAYBOOK)
        if plan.refusals:
            raise NotRestored("\n  ".join(["no shard can be restored now:", *plan.refusals]))
        if plan.lost:
            if self.topology.static:
                static.restore(self.topology, observation, plan, self.timeout, self.request_timeout)
            else:
                self._restore_dynamic(plan)
        return Restored(plan.lost, tuple(self.notes), time.monotonic() - started)

    def end_interrupted(self) -> bool:
        """Set the topology type back if an interrupted repair left it dynamic. Return True if it did. Raises NotRestored."""
        observation, plan = self.plan()
        entry = observation.cluster.entry if observation.cluster else None
        if not plan.dynamic_left or entry is None:
            return False
        move = left_dynamic.make_static(self.topology, entry.batch_size, self.request_timeout)
        self.notes += filter(None, ["an interrupted repair had left the topology type dynamic; it is static again", move])
        return True

    def _restore_dynamic(self, plan: Plan) -> None:
        self.notes.append(transfer.TransferRequest(self.topology, "moved", None, self.request_timeout).execute(transfer.TIMEOUT).reason)

        def poll(_elapsed: float) -> Optional[str]:
            current_plan = self.plan()[1]
            is_restored = current_plan.known and not set(current_plan.lost) & set(plan.lost)
            return None if is_restored else "; ".join(current_plan.refusals) or "%s still missing in the shard map" % repair_plan.shards_are(list(plan.lost))

        waited = wait(poll, self.timeout, INTERVAL)
        if waited.missing is not None:
            raise NotRestored("the shard map isn't complete %.0f s after the change of leader: %s" % (waited.elapsed, waited.missing))
