#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: node_downtime
short_description: Records the beginning and the end of a data node's planned downtime
version_added: 0.2.0
description:
  - Records the downtime in the cluster's etcd, under C(/ansible/horaedb.cluster/<cluster>/downtimes). During a downtime, no other playbook of this
    collection changes the cluster. M(horaedb.cluster.cluster_info) shows it.
  - Doesn't stop or start anything. The playbook C(horaedb.cluster.downtime) does that.
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - horaedb.cluster.cluster
  - horaedb.cluster.clock
  - horaedb.cluster.attributes
options:
  state:
    description:
      - V(begun) records the downtime. An existing record keeps its start time. V(ended) deletes the record.
      - In dynamic topology, V(ended) also records the data nodes that had the node's shards in the meantime. They must be restarted before another data node
        leaves or joins. See RV(horaedb.cluster.cluster_ready#module:former_owners).
    type: str
    choices: [begun, ended]
    required: true
  host:
    description: Inventory host of the data node.
    type: str
    required: true
  who:
    description: The person responsible for the downtime.
    type: str
    default: somebody
  by_hand:
    description: An operator works on the host and will end the downtime. Playbooks don't end it.
    type: bool
    default: false
    version_added: 0.6.0
attributes:
  check_mode:
    description: Reads the record and writes nothing.
    support: full
  diff_mode:
    description: Shows the note before and after.
    support: full
  idempotent:
    description: An existing record keeps its start time.
    support: full
seealso:
  - module: horaedb.cluster.operation
  - module: horaedb.cluster.cluster_info
"""

EXAMPLES = r"""
- name: Record the downtime of this data node
  horaedb.cluster.node_downtime:
    topology: "{{ checked.topology }}"
    host: "{{ inventory_hostname }}"
    state: begun
    who: "{{ checked.operation.who }}"
"""

RETURN = r"""
kind:
  description: The kind of failure, for programs. V(option), V(call.unreachable), or another kind that begins with C(call.). C(msg) has the text.
  returned: failure
  type: str
since:
  description: Start time of the downtime, UTC. V(null) if there is none.
  returned: success
  type: str
seconds:
  description: Duration of the downtime, according to O(now) or the clocks of the hosts that wrote and read the record. V(null) if there is none.
  returned: success
  type: float
"""


from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of, wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.records import downtime, journal
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling.downtime import record_downtime


def main() -> None:
    module = AnsibleModule(
        argument_spec=dict(
            options.ARGUMENTS,
            **options.CLOCK,
            state={"type": "str", "choices": ["begun", "ended"], "required": True},
            host={"type": "str", "required": True},
            who={"type": "str", "default": "somebody"},
            by_hand={"type": "bool", "default": False},
        ),
        supports_check_mode=True,
    )
    params = module.params
    begins = params["state"] == "begun"
    try:
        clock = journal.clock(params["now"])
        new_record = downtime.Downtime(journal.text_of(clock()), params["who"], params["by_hand"]) if begins else None
        topology = options.topology_of(params)
        if topology.node(params["host"]) is None:
            raise ValueError("host %s has no data node; they are on %s" % (params["host"], ", ".join(n.host for n in topology.nodes)))
        if module.check_mode:
            previous = downtime.read_downtime(topology, params["host"], params["request_timeout"])
        else:
            previous = record_downtime(topology, params["host"], new_record, params["request_timeout"])
    except ValueError as error:
        module.fail_json(**wrong_option(error))
    except CallFailed as error:
        module.fail_json(**result_of(error))
    record = previous or new_record
    lines = ["%s: %s\n" % (params["host"], entry) if entry else "" for entry in (previous, (previous or new_record) if begins else None)]
    module.exit_json(
        changed=lines[0] != lines[1],
        since=record.since if record else None,
        seconds=round((clock() - journal.time_of(record.since)).total_seconds(), 1) if record else None,
        diff={"before": lines[0], "after": lines[1]},
    )


if __name__ == "__main__":
    main()
