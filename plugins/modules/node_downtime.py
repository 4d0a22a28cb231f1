#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: node_downtime
short_description: "Internal: record the beginning and the end of a data node's downtime"
version_added: 0.2.0
description:
  - Stops and starts nothing. In dynamic topology, V(ended) also records the data nodes that had the node's shards, because they need a restart.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.cluster, horaedb.cluster.clock, horaedb.cluster.internal]
options:
  state: {description: An existing record keeps its start time., type: str, choices: [begun, ended], required: true}
  host: {description: Inventory host of the data node., type: str, required: true}
  who: {description: The person responsible for the downtime., type: str, default: somebody}
  by_hand: {description: Whether only an operator may end the downtime., type: bool, default: false}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
kind: {description: V(option) or V(call.*)., returned: failure, type: str}
since: {description: "Start time of the downtime, UTC.", returned: success, type: str}
seconds: {description: Duration of the downtime., returned: success, type: float}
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
