# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Carry out the plan made by plan.py.

Open the window in which HoraeMeta adds shards to its shard map (dynamic_window.py), open the shards on their data nodes (reopening.py), close the window.
"""

from __future__ import annotations

import signal
import threading
import time
from dataclasses import dataclass, field, replace
from types import FrameType
from typing import Any, Dict, List, Mapping, Optional, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import plan as repair_plan
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.dynamic_window import (
    DynamicWindow,
    NotRestored,
    read_leader_term,
    schedules_dynamically,
)
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import Places, Plan
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.reopening import Reopening

# Seconds until a new leader lists its clusters.
LOADING = 10.0

INTERVAL = 1.0
# Seconds for the whole repair. A shard with a long write-ahead log takes minutes to open.
TIMEOUT = 300.0

SIGNALS = (signal.SIGTERM, signal.SIGINT, signal.SIGHUP)


class Stopped(Failure):
    """The process received a signal to stop."""

    kind = "repair.stopped"


@dataclass(frozen=True)
class Restored:
    """The result of a repair. `shards`: shard -> inventory host of the restored shards. `notes`: additional actions."""

    shards: Mapping[int, str]
    notes: Tuple[str, ...]
    elapsed: float

    def lines(self) -> List[str]:
        summary = ["%s restored after %.0f s" % (repair_plan.shards_are(list(self.shards)), self.elapsed)] if self.shards else []
        return [*summary, *self.notes]


class StopSignals:
    """While armed, turn signals that stop the process into an exception, so that `finally` blocks run."""

    def __init__(self) -> None:
        self.armed = False
        self._former_handlers: Dict[int, Any] = {}

    def __enter__(self) -> StopSignals:
        # Python delivers signals to the main thread only.
        if threading.current_thread() is threading.main_thread():
            self._former_handlers = {number: signal.signal(number, self._handle) for number in SIGNALS}
            self.armed = True
        return self

    def __exit__(self, *_exception: object) -> None:
        self.armed = False
        for number, handler in self._former_handlers.items():
            signal.signal(number, handler)

    def _handle(self, number: int, _frame: Optional[FrameType]) -> None:
        if self.armed:
            # Only once, because the window is closed next, and nothing may interrupt that.
            self.armed = False
            raise Stopped("stopped by %s" % signal.Signals(number).name)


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
        runs_dynamic = self.topology.static and plan.known and schedules_dynamically(self.topology, observation, self.request_timeout)
        return observation, replace(plan, dynamic_left=True) if runs_dynamic else plan

    def _read_cluster(self) -> Observation:
        """Read the cluster. Repeat it while the list of clusters is empty, because a new leader returns an empty list until it has loaded them."""
        observations: List[Observation] = []

        def poll(_elapsed: float) -> Optional[str]:
            observations.append(observe(self.topology, self.request_timeout))
            cluster = observations[-1].cluster
            return "its clusters" if cluster is not None and cluster.names == () else None

        wait(poll, LOADING, INTERVAL)
        return observations[-1]

    def restore(self) -> Restored:
        """Restore all forgotten shards. Do nothing if there are none. Raises NotRestored."""
        try:
            return self._restore()
        except (CallFailed, Stopped) as error:
            message = "the repair was interrupted: %s. Run it again: %s" % (error, repair_plan.PLAYBOOK)
            raise NotRestored("\n  ".join([message, *self.notes])) from error
        except NotRestored as error:
            raise NotRestored("\n  ".join([str(error), *self.notes])) from error

    def _restore(self) -> Restored:
        started = time.monotonic()
        self.end_interrupted()
        observation, plan = self.plan()
        if plan.dynamic_left:
            # end_interrupted() didn't see it a moment ago.
            raise NotRestored("an interrupted repair left the topology type dynamic. Run the repair again now: %s" % repair_plan.PLAYBOOK)
        if plan.refusals:
            raise NotRestored("\n  ".join(["no shard can be restored now:", *plan.refusals]))
        if plan.restart:
            raise NotRestored(
                "HoraeDB on %s must be restarted first: it still serves shards that HoraeMeta has forgotten, and the shard map only "
                "follows a change (%s does all of this)" % (", ".join(plan.restart), repair_plan.PLAYBOOK)
            )
        if plan.lost:
            if self.topology.static:
                self._restore_static(observation, plan)
            else:
                self._restore_dynamic(plan)
        return Restored(plan.lost, tuple(self.notes), time.monotonic() - started)

    def end_interrupted(self) -> bool:
        """Set the topology type back if an interrupted repair left it dynamic. Return True if it did. Raises NotRestored."""
        observation, plan = self.plan()
        if not plan.dynamic_left:
            return False
        self.notes.append("an interrupted repair had left the topology type dynamic; it is static again")
        # There may have been an election since then.
        DynamicWindow(self.topology, None, self.notes, self.request_timeout, observation).close()
        return True

    def _restore_static(self, observation: Observation, plan: Plan) -> None:
        window = DynamicWindow(self.topology, read_leader_term(self.topology, observation, self.request_timeout), self.notes, self.request_timeout)
        with StopSignals() as signals:
            try:
                try:
                    window.open(observation)
                    self._reopen(plan, window)
                finally:
                    signals.armed = False
            # A second `finally`, because a signal may still arrive before `armed` is reset.
            finally:
                window.close()
        remaining = self.plan()[1]
        if remaining.dynamic_left:
            raise NotRestored(
                "HoraeMeta runs the dynamic scheduler, which moves shards away from their data. Run the repair again now: %s" % repair_plan.PLAYBOOK
            )
        if remaining.lost or remaining.refusals:
            raise NotRestored(
                "the topology type is static again, but some shards aren't restored: %s. Run the repair again: %s"
                % ("; ".join(remaining.refusals) or "%s still missing" % repair_plan.shards_are(list(remaining.lost)), repair_plan.PLAYBOOK)
            )

    def _reopen(self, plan: Plan, window: DynamicWindow) -> None:
        reopening = Reopening(self.topology, plan.wanted, window, self.request_timeout)
        waited = wait(reopening.poll, self.timeout, INTERVAL)
        if waited.missing is not None:
            raise NotRestored("some shards aren't restored after %.0f s: %s" % (waited.elapsed, waited.missing))

    def _restore_dynamic(self, plan: Plan) -> None:
        try:
            result = transfer.TransferRequest(self.topology, "moved", None, self.request_timeout).execute(transfer.TIMEOUT)
        except transfer.TransferRefused as error:
            raise NotRestored(str(error)) from error
        self.notes.append(result.reason)

        def poll(_elapsed: float) -> Optional[str]:
            current_plan = self.plan()[1]
            is_restored = current_plan.known and not set(current_plan.lost) & set(plan.lost)
            return None if is_restored else "; ".join(current_plan.refusals) or "%s still missing in the shard map" % repair_plan.shards_are(list(plan.lost))

        waited = wait(poll, self.timeout, INTERVAL)
        if waited.missing is not None:
            raise NotRestored("the shard map isn't complete %.0f s after the change of leader: %s" % (waited.elapsed, waited.missing))
