# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Restore the shards that HoraeMeta has forgotten: plan_repair, then restore_shards, both on one host.

assignment: the operator's file. disks: the shards found on each data node. from_evidence: accept a proposal from the disks if it has no doubt.
"""

from __future__ import annotations

import json
from typing import Any, Dict, List, Mapping, Optional, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context, ProcedureFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.restart_data_node import SILENT_AFTER
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import work_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import evidence, plan
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.execute import Repair
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import NotRestored

# Inventory host -> shards
Shards = Optional[Mapping[str, Sequence[int]]]


def plan_repair(context: Context, assignment: Shards = None, disks: Shards = None, from_evidence: bool = False) -> Dict[str, Any]:
    """Find the data node of each forgotten shard, or refuse. End an interrupted repair."""
    repair = Repair(context.topology, plan.parse_assignment(context.topology, assignment or {}))
    planned = evidence.plan(repair, disks or {}, from_evidence, context.warnings.append)
    context.messages += evidence.describe(context.topology, planned.plan, planned.proposal)
    context.changed |= planned.plan.dynamic_left
    if planned.plan.dynamic_left and context.may_change():
        with work_lock.locked():
            repair.end_interrupted()
    if planned.plan.refusals:
        raise NotRestored(_refusal(planned))
    return {"lost": sorted(repair.plan()[1].lost), "restart": [], "disks": disks}


def restart_for_repair(context: Context) -> None:
    """Restart a data node with the shards that are still mapped to it. Only playbooks that were written for release 0.5.0 call this."""
    context.renew_lock("restart HoraeDB on %s, which holds forgotten shards" % context.host)
    ready = context.serves(mapped_shards(context))
    context.horaedb.restart_unchanged(ready=ready, protection=context.shard_protection(silent_after=SILENT_AFTER))


def restore_shards(context: Context, assignment: Shards = None, disks: Shards = None, from_evidence: bool = False) -> None:
    """Put the forgotten shards back into the shard map (repair/execute.py)."""
    context.renew_lock("put back the forgotten shards")
    repair = Repair(context.topology, plan.parse_assignment(context.topology, assignment or {}))
    planned = evidence.plan(repair, disks or {}, from_evidence, context.warnings.append)
    if planned.misplaced or (context.check_mode and planned.plan.refusals):
        raise NotRestored(_refusal(planned))
    context.changed |= planned.plan.pending
    if context.may_change():
        with work_lock.locked():
            context.messages += repair.restore().lines()


def mapped_shards(context: Context) -> List[int]:
    """Return the shards that a static cluster still maps to this data node. It has them after its start."""
    planned = Repair(context.topology).plan()[1]
    if context.host not in planned.kept:
        raise ProcedureFailed("the shards of %s can't be read: %s" % (context.host, "; ".join(planned.lines(context.topology))))
    return list(planned.kept[context.host])


def _refusal(planned: evidence.Planned) -> str:
    lines = ["Nothing was put back:", *("  " + refusal for refusal in planned.plan.refusals)]
    if planned.proposal:
        accept = "The files on the disks allow only this assignment. To accept it, add -e horaedb_repair_from_evidence=true."
        correct = "It may be wrong, see the reasons above. Write the correct assignment into a file for -e horaedb_assignment_file."
        lines += ["Proposed: " + json.dumps(planned.proposal.to_dict()["shards"]), accept if planned.proposal.sure else correct]
    return "\n".join(lines)
