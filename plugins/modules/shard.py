#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: shard
short_description: Controls the placement of shards in dynamic topology
version_added: 0.6.0
description:
  - Freezes the scheduler, or reserves a data node for a shard.
  - A shard can't be moved to a specific data node. HoraeMeta accepts such a request but reverts it within 5 seconds, even if it is frozen.
  - These settings are in the memory of HoraeMeta's leader and are lost with the next election. A frozen cluster has no failover, so unfreeze it after the work.
  - Refused in static topology, because the data of a shard stays on its data node.
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - horaedb.cluster.cluster
  - horaedb.cluster.attributes
options:
  frozen:
    description: Freeze or unfreeze the scheduler. Freezing takes 10 seconds, because a newly elected leader would crash.
    type: bool
  shard:
    description: Shard to which O(others) applies.
    type: int
  others:
    description: Maximum number of other shards on the shard's data node. V(0) reserves the node, and V(-1) removes the limit.
    type: int
attributes:
  check_mode:
    description: Reports the changes without making them.
    support: full
  idempotent:
    description: A second run changes nothing.
    support: full
seealso:
  - module: horaedb.cluster.topology_check
  - module: horaedb.cluster.cluster_status
"""

EXAMPLES = r"""
- name: Change the placement of shards in a dynamic cluster
  hosts: horaemeta[0]
  gather_facts: false
  tasks:
    - name: Build the model of the cluster
      horaedb.cluster.topology_check: {live: false}
      register: checked

    - name: Unfreeze the scheduler
      horaedb.cluster.shard:
        topology: "{{ checked.topology }}"
        frozen: false

    - name: Remove the reservation of a data node for shard 0
      horaedb.cluster.shard:
        topology: "{{ checked.topology }}"
        shard: 0
        others: -1
"""

RETURN = r"""
kind:
  description:
    - The kind of failure, for programs. V(option), V(scheduling.refused), V(call.unreachable), or another kind that begins with C(call.). C(msg) has the
      text.
  returned: failure
  type: str
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of, wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling.leader import SchedulingRefused
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling.shard_schedule import ShardSchedule


def main() -> None:
    module = AnsibleModule(
        argument_spec=dict(
            options.ARGUMENTS,
            frozen={"type": "bool"},
            shard={"type": "int"},
            others={"type": "int"},
        ),
        required_by={"others": "shard"},
        required_one_of=[("frozen", "others")],
        supports_check_mode=True,
    )
    params = module.params
    changed = []
    try:
        schedule = ShardSchedule(options.topology_of(params), params["request_timeout"], module.check_mode)
        if params["frozen"] is not None:
            changed.append(schedule.freeze(params["frozen"]))
        if params["others"] is not None:
            changed.append(schedule.allow_others(params["shard"], params["others"] if params["others"] >= 0 else None))
    except ValueError as error:
        module.fail_json(**wrong_option(error))
    except (CallFailed, SchedulingRefused) as error:
        module.fail_json(**result_of(error))
    module.exit_json(changed=any(changed))


if __name__ == "__main__":
    main()
