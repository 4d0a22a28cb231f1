#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: meta_leader
short_description: Moves HoraeMeta's leadership, and ends hung members
version_added: 0.1.0
description:
  - Moves the leadership to another HoraeMeta member, and waits until every healthy member agrees on the new leader, in HoraeMeta and in etcd.
  - The new leader is the first member in the inventory that is healthy, can vote, and is in sync.
  - The current leader is looked up again before every attempt, so an election or a dead leader only causes a delay.
  - HoraeMeta can deadlock at an election. Such a hung member reports itself as leader but doesn't answer other requests, so it doesn't count as leader.
    Every state of this module moves its leadership to another member. Only O(state=cured) ends its process.
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - horaedb.cluster.cluster
  - horaedb.cluster.attributes
options:
  state:
    description:
      - V(away) moves the leadership away from O(host), as required before its member is stopped. It fails if the stop would cost the quorum. With a single
        member it does nothing and explains this in RV(msg). Then it waits some seconds if a data node is about to renew a shard lock late, because HoraeDB
        panics if this renewal fails.
      - V(at) moves the leadership to O(host).
      - V(moved) moves the leadership to any other member. A new leader doesn't expire data nodes that never sent it a heartbeat, so this keeps the shards of a
        data node that is down. It also restores the lost shard map of a dynamic cluster. It changes the leader every time.
      - V(cured) ends the member on O(host) if it hangs, and waits until it is back and the cluster has a leader that answers. It moves the leadership to
        another member first, then sends SIGKILL to the unit C(horaemeta), because a hung member ignores other signals, and starts the unit again. It must run
        on O(host), as root. If the member doesn't hang, it does nothing. It records the event in the cluster's etcd, for M(horaedb.cluster.cluster_status).
    type: str
    choices: [away, at, moved, cured]
    required: true
  host:
    description: Inventory host of a member. Required for all states but V(moved).
    type: str
  timeout:
    description:
      - Seconds until the leadership must be moved, by default C(60). An election takes up to 6. The time that V(away) waits for shard locks isn't included.
      - With O(state=cured), seconds until the member must be back, by default C(60).
    type: float
attributes:
  check_mode:
    description: Returns the future leader, and fails if the move would be refused. If no member answers, nothing is predicted.
    support: full
  diff_mode:
    description: Shows the leader before and after.
    support: full
  idempotent:
    description: Nothing changes if the leadership is already in place, or if the member doesn't hang.
    support: full
seealso:
  - module: horaedb.cluster.topology_check
  - module: horaedb.cluster.cluster_ready
"""

EXAMPLES = r"""
- name: Prepare the first member for a stop
  hosts: horaemeta[0]
  gather_facts: false
  tasks:
    - name: Build the model of the cluster
      horaedb.cluster.topology_check: {live: false}
      register: checked

    - name: Move the leadership to another member
      horaedb.cluster.meta_leader:
        topology: "{{ checked.topology }}"
        state: away
        host: "{{ inventory_hostname }}"
      register: leadership

    - name: Show the leader
      ansible.builtin.debug:
        var: leadership.leader
"""

RETURN = r"""
kind:
  description: The kind of failure, for programs. C(msg) has the text. One of V(option), V(leadership.refused).
  returned: failure
  type: str
leader:
  description: Inventory host of the current leader, or in check mode of the future one. V(null) if no member answered.
  returned: success
  type: str
previous:
  description: Inventory host of the previous leader.
  returned: success
  type: str
hung:
  description:
    - Inventory hosts of other members that hang and have to be ended on their own hosts.
    - On failure, the hung members that prevent a new leader.
  returned: with O(state=cured), and on failure
  type: list
  elements: str
killed:
  description: How often the process on O(host) was killed, or in check mode would be killed.
  returned: with O(state=cured)
  type: int
elapsed:
  description: Duration in seconds.
  returned: success
  type: float
msg:
  description: The action, or the reason why none was needed.
  returned: always
  type: str
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options as api_options
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of, wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import hung_member, transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.hung_member import HungMember, SystemdUnit
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.transfer import TransferRefused


def end_hung_member(module: AnsibleModule, hung: HungMember) -> dict:
    host = hung.host
    if module.check_mode:
        hangs = host in hung.observe().hung
        message = "HoraeMeta on %s hangs, and would be killed" % host if hangs else "HoraeMeta on %s doesn't hang" % host
        return {"changed": hangs, "hung": [], "killed": int(hangs), "elapsed": 0.0, "msg": message}
    elapsed = hung.end(module.params["timeout"] or hung_member.TIMEOUT)
    message = "; ".join(hung.steps) or "HoraeMeta on %s doesn't hang" % host
    return {"changed": bool(hung.steps), "hung": list(hung.others), "killed": hung.killed, "elapsed": round(elapsed, 1), "msg": message}


def main() -> None:
    module = AnsibleModule(
        argument_spec=dict(
            api_options.ARGUMENTS,
            state={"type": "str", "choices": ["away", "at", "moved", "cured"], "required": True},
            host={"type": "str"},
            timeout={"type": "float"},
        ),
        required_if=[("state", state, ["host"]) for state in ("away", "at", "cured")],
        supports_check_mode=True,
    )
    params = module.params
    try:
        topology = api_options.topology_of(params)
        if params["state"] == "cured":
            module.exit_json(**end_hung_member(module, HungMember(topology, params["host"], SystemdUnit(module.run_command), params["request_timeout"])))
        request = transfer.TransferRequest(topology, params["state"], params["host"], params["request_timeout"])
        move = request.predict() if module.check_mode else request.execute(params["timeout"] or transfer.TIMEOUT)
    except ValueError as error:
        module.fail_json(**wrong_option(error))
    except TransferRefused as error:
        module.fail_json(**result_of(error))
    changed = move.before != move.after
    diff = {"before": "leader: %s\n" % move.before, "after": "leader: %s\n" % move.after} if changed else {}
    module.exit_json(changed=changed, leader=move.after, previous=move.before, elapsed=round(move.elapsed, 1), msg=move.reason, diff=diff)


if __name__ == "__main__":
    main()
