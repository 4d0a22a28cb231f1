#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: shard_assignment
short_description: Finds and restores forgotten shards
version_added: 0.2.0
description:
  - A static HoraeDB cluster deletes the shards of a data node from its shard map after 10 seconds without a heartbeat, and never restores them. This module
    restores them if the node's disk is intact.
  - It finds the forgotten shards by comparing the shard map, the assignment record in the cluster's etcd, and the shards that each data node reports. It
    doesn't use HoraeMeta's diagnosis, which is empty even if every table is lost.
  - A shard may only return to the data node that has its data. If that node is in doubt, the module refuses.
  - In a dynamic cluster only the shard map is lost, and the data nodes continue to serve. There the module moves the leadership, because a new leader accepts
    the reports of the data nodes.
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - horaedb.cluster.cluster
  - horaedb.cluster.attributes
options:
  state:
    description:
      - V(planned) returns the forgotten shards and the planned repair. It changes nothing, and succeeds even if the repair would be refused.
      - V(static) only ends an interrupted repair (RV(dynamic_left)). It sets the topology type back to static and moves the leadership once, because the
        current leader may run the dynamic scheduler.
      - V(restored) restores the forgotten shards. During the repair the cluster has the topology type C(dynamic). The module always sets it back, even if a
        signal stops it. After a SIGKILL, the next call sets it back first.
      - V(renamed) is for a stopped static data node whose address or gRPC port changes, and with it its name. It removes the shards from the shard map and
        records them under the new name. After the node's start, V(restored) restores them.
    type: str
    choices: [planned, static, restored, renamed]
    default: planned
  host:
    description: With O(state=renamed), inventory host of the data node.
    type: str
    version_added: 0.6.0
  shards:
    description:
      - The data node of each shard, as shard to inventory host or node name. A copy of the assignment record works, too.
      - For the shards that it contains, it overrides the assignment record.
    type: dict
    default: {}
  evidence:
    description:
      - The shards with files on each host's disk, as inventory host to list of shards. M(horaedb.cluster.shard_evidence) returns them for one host.
      - The module refuses if O(shards) assigns a shard to a host without its files while another host has them.
    type: dict
    default: {}
  from_evidence:
    description: Use RV(proposal), if it is sure, for shards that neither the assignment record nor O(shards) contains.
    type: bool
    default: false
  timeout:
    description: Seconds for the whole repair. A shard with a long write-ahead log takes minutes to open.
    type: float
    default: 300.0
attributes:
  check_mode:
    description: Shows the plan, and fails if the repair is impossible. Data nodes that need a restart first cause no failure.
    support: full
  diff_mode:
    description: Shows HoraeMeta's view before and after.
    support: full
  idempotent:
    description: Changes nothing if no shard is forgotten.
    support: full
seealso:
  - module: horaedb.cluster.shard_evidence
  - module: horaedb.cluster.cluster_ready
"""

EXAMPLES = r"""
- name: Find forgotten shards
  horaedb.cluster.shard_assignment:
    topology: "{{ checked.topology }}"
  register: plan
  run_once: true

- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ plan.plan }}"
  run_once: true

- name: Restore the forgotten shards
  horaedb.cluster.shard_assignment:
    topology: "{{ checked.topology }}"
    state: restored
  run_once: true

- name: Restore the shards without a record, from a list
  horaedb.cluster.shard_assignment:
    topology: "{{ checked.topology }}"
    state: restored
    shards:
      0: db1
      1: db2
      2: db1
  run_once: true
"""

RETURN = r"""
kind:
  description: The kind of failure, for programs. V(option) or V(repair.not_restored). C(msg) has the text.
  returned: failure
  type: str
lost:
  description: Forgotten shards with a known data node, as shard to inventory host.
  returned: success
  type: dict
  sample: {"0": db1, "3": db1}
unplaced:
  description: Forgotten shards that neither the assignment record nor O(shards) contains.
  returned: success
  type: list
  elements: int
restart:
  description:
    - Inventory hosts whose HoraeDB must be restarted first, one at a time, because it still serves forgotten shards. The shard map only follows a change in
      the report of a data node.
  returned: success
  type: list
  elements: str
kept:
  description: Inventory host to the shards that are still mapped to it. The host has these shards after a restart.
  returned: success
  type: dict
refusals:
  description: The reasons why no shard can be restored now, one sentence each, with the remedy.
  returned: success
  type: list
  elements: str
dynamic_left:
  description:
    - Whether an interrupted repair left the topology type C(dynamic) in a static cluster, or its leader runs the dynamic scheduler.
  returned: success
  type: bool
pending:
  description: Whether a repair is necessary.
  returned: success
  type: bool
plan:
  description: The plan as text, one line for each step.
  returned: success
  type: list
  elements: str
proposal:
  description: The probable data nodes of the RV(unplaced) shards, V(null) if there are none.
  returned: success
  type: dict
  contains:
    shards:
      description: Shard to inventory host.
      type: dict
    sure:
      description:
        - Whether the proposal is free of doubt. Each shard is served by exactly one data node or has files on exactly one, all disks were checked, and the
          files of the mapped shards are on their data nodes. A shard without tables can go to any data node.
      type: bool
    why:
      description: The evidence, one sentence for each shard and each doubt.
      type: list
      elements: str
restored:
  description: The restored shards, as shard to inventory host. In check mode, those that would be restored.
  returned: success
  type: dict
msg:
  description: The result as text.
  returned: always
  type: str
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
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.execute import NotRestored, Repair
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import Plan


def parse_evidence(raw: dict) -> dict:
    try:
        return {host: [int(shard) for shard in shards] for host, shards in raw.items()}
    except (TypeError, ValueError):
        raise ValueError("option evidence must map inventory hosts to lists of shard numbers, for example {db1: [0, 3]}") from None


def result_fields(repair: Repair, plan: Plan, proposal) -> dict:
    return {
        "lost": {str(shard): host for shard, host in plan.lost.items()},
        "unplaced": list(plan.unplaced),
        "restart": list(plan.restart),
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
