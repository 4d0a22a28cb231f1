#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: shard_assignment
short_description: "Internal: find and restore forgotten shards"
version_added: 0.2.0
description:
  - V(planned) returns the plan, even if it would be refused. V(restored) executes it. V(static) only ends an interrupted repair. See docs/repair.md.
  - V(renamed) records the shards of a stopped static data node under its new name. After the node's start, V(restored) restores them.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.cluster, horaedb.cluster.internal]
options:
  state: {description: The step., type: str, choices: [planned, static, restored, renamed], default: planned}
  host: {description: "With O(state=renamed), inventory host of the data node.", type: str}
  shards: {description: Shard to inventory host or node name. Overrides the assignment record., type: dict, default: {}}
  evidence: {description: "The shards with files on each host's disk, as inventory host to list of shards.", type: dict, default: {}}
  from_evidence: {description: "Use RV(proposal), if it is sure, for shards without a known data node.", type: bool, default: false}
  timeout: {description: Seconds for the repair., type: float, default: 300.0}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
kind: {description: V(option) or V(repair.not_restored)., returned: failure, type: str}
lost: {description: "Forgotten shards with a known data node, as shard to inventory host.", returned: success, type: dict}
unplaced: {description: Forgotten shards that neither the assignment record nor O(shards) contains., returned: success, type: list, elements: int}
restart: {description: "Always empty, because a repair restarts no data node.", returned: success, type: list, elements: str}
kept: {description: Inventory host to the shards that are still mapped to it., returned: success, type: dict}
refusals: {description: "The reasons why no shard can be restored now, one sentence each, with the remedy.", returned: success, type: list, elements: str}
dynamic_left: {description: Whether an interrupted repair left a static cluster dynamic., returned: success, type: bool}
pending: {description: Whether a repair is necessary., returned: success, type: bool}
plan: {description: "The plan as text, one line for each step.", returned: success, type: list, elements: str}
proposal: {description: "The probable data nodes of the RV(unplaced) shards, V(null) if there are none.", returned: success, type: dict}
restored: {description: "The restored shards, as shard to inventory host.", returned: success, type: dict}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of, wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import work_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import evidence, execute, rename
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import plan as repair_plan
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.execute import Repair
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import NotRestored, Plan


def parse_evidence(raw: dict) -> dict:
    try:
        return {host: [int(shard) for shard in shards] for host, shards in raw.items()}
    except (TypeError, ValueError):
        raise ValueError("option evidence must map inventory hosts to lists of shard numbers, for example {db1: [0, 3]}") from None


def result_fields(repair: Repair, plan: Plan, proposal) -> dict:
    return {
        "lost": {str(shard): host for shard, host in plan.lost.items()},
        "unplaced": list(plan.unplaced),
        "restart": [],
        "kept": {host: list(shards) for host, shards in plan.kept.items()},
        "refusals": list(plan.refusals),
        "dynamic_left": plan.dynamic_left,
        "pending": plan.pending,
        "plan": evidence.describe(repair.topology, plan, proposal),
        "proposal": proposal.to_dict() if proposal is not None else None,
        "restored": {},
    }


def view_of(observation: Observation) -> str:
    view = (observation.cluster.view if observation.cluster else None) or {}
    entry = observation.cluster.entry if observation.cluster else None
    head = "topology type: %s\n" % (entry.topology_type if entry else "unknown")
    return head + "".join("shard %d: %s\n" % (shard, ", ".join(names)) for shard, names in sorted(view.items()))


def predicted_view(observation: Observation, plan: Plan) -> str:
    lost = "".join("shard %d: %s\n" % (shard, plan.wanted.get(shard, host)) for shard, host in plan.lost.items())
    lines = sorted((view_of(observation) + lost).splitlines()[1:], key=lambda line: int(line.split()[1].rstrip(":")))
    return "\n".join(["topology type: %s" % plan.topology_type, *lines, ""])


def run(module: AnsibleModule, repair: Repair, disks: dict) -> dict:
    state = module.params["state"]
    observation, plan, proposal, misplaced = evidence.plan(repair, disks, module.params["from_evidence"], module.warn)
    result = dict(result_fields(repair, plan, proposal), changed=False, msg="; ".join(plan.lines(repair.topology)))
    if state == "planned":
        return result
    has_work = plan.pending if state == "restored" else plan.dynamic_left
    # Without check mode, ending an interrupted repair may remove some of the refusals.
    if state == "restored" and (misplaced or (module.check_mode and plan.refusals)):
        raise NotRestored("\n  ".join(["no shard can be restored:", *plan.refusals]))
    if module.check_mode:
        after = predicted_view(observation, plan) if state == "restored" else view_of(observation).replace("dynamic", "static", 1)
        restored = result["lost"] if state == "restored" else {}
        return dict(result, changed=has_work, restored=restored, diff=diff_of(observation, after) if has_work else {})
    # A module continues after its controller was killed, and two repairs at the same time would interfere.
    with work_lock.locked():
        result.update(end_interrupted_repair(repair) if state == "static" else restore_shards(repair))
        if result["changed"]:
            result["diff"] = diff_of(observation, view_of(repair.plan()[0]))
    return result


def end_interrupted_repair(repair: Repair) -> dict:
    changed = repair.end_interrupted()
    return {"changed": changed, "msg": "; ".join(repair.notes) or "there is no interrupted repair"}


def restore_shards(repair: Repair) -> dict:
    restored = repair.restore()
    hosts = {str(shard): host for shard, host in restored.shards.items()}
    return {"changed": bool(restored.shards or restored.notes), "restored": hosts, "msg": "; ".join(restored.lines()) or "no shard is forgotten"}


def rename_node(module: AnsibleModule, topology: Topology) -> dict:
    node = topology.node(module.params["host"])
    if node is None:
        raise ValueError("host %s has no data node; they are on %s" % (module.params["host"], ", ".join(n.host for n in topology.nodes)))
    shards = rename.rename(topology, node, module.params["request_timeout"], module.check_mode)
    changed = node.name != node.own_name
    text = "%s is now %s: %s" % (node.name, node.own_name, repair_plan.shards_are(shards) + " to be restored" if shards else "it has no shards")
    return {"changed": changed, "msg": text if changed else "the name is already %s" % node.name, "lost": dict.fromkeys(map(str, shards), node.host)}


def diff_of(before: Observation, after: str) -> dict:
    return {"before_header": "shard map", "after_header": "shard map", "before": view_of(before), "after": after}


def main() -> None:
    module = AnsibleModule(
        argument_spec=dict(
            options.ARGUMENTS,
            state={"type": "str", "choices": ["planned", "static", "restored", "renamed"], "default": "planned"},
            host={"type": "str"},
            shards={"type": "dict", "default": {}},
            evidence={"type": "dict", "default": {}},
            from_evidence={"type": "bool", "default": False},
            timeout={"type": "float", "default": execute.TIMEOUT},
        ),
        required_if=[("state", "renamed", ["host"])],
        supports_check_mode=True,
    )
    params = module.params
    try:
        topology = options.topology_of(params)
        assignment = repair_plan.parse_assignment(topology, params["shards"])
        disks = parse_evidence(params["evidence"])
        repair = Repair(topology, assignment, params["timeout"], params["request_timeout"])
        result = rename_node(module, topology) if params["state"] == "renamed" else run(module, repair, disks)
    except ValueError as error:
        module.fail_json(**wrong_option(error))
    except (CallFailed, NotRestored, work_lock.DataBusy) as error:
        module.fail_json(**result_of(error))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
