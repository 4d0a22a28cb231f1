#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: lost_tables
short_description: "Internal: list the tables of a lost disk, and delete their metadata"
version_added: 0.6.0
description:
  - V(forgotten) deletes the metadata of a stopped data node's tables. They can't be recovered afterwards, even if the disk is found.
  - V(agreed) runs on a running data node after a restore, and deletes the metadata of tables that the node doesn't have.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.cluster, horaedb.cluster.internal]
options:
  host: {description: Inventory host of the data node., type: str, required: true}
  state: {description: The step., type: str, choices: [listed, forgotten, agreed], required: true}
  log: {description: "With O(state=agreed), HoraeDB's log file, which contains the missing tables.", type: path}
  consent: {description: Delete even if the node has no tables or uses remote storage. A disk may be unmounted., type: bool, default: false}
  metadata_age: {description: Age of the metadata in seconds. A process that opened shards earlier must be restarted., type: float}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
kind: {description: "V(option), V(tables.unknown) or V(call.*).", returned: failure, type: str}
tables: {description: Names of the tables., returned: success, type: list, elements: str}
restart: {description: Whether HoraeDB must be restarted., returned: success, type: bool}
shards: {description: The shards of these tables according to the assignment record., returned: success, type: list, elements: int}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of, wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.lost_tables import NodeTables, TablesUnknown
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.table_agreement import TableAgreement


def main() -> None:
    module = AnsibleModule(
        argument_spec=dict(
            options.ARGUMENTS,
            host={"type": "str", "required": True},
            state={"type": "str", "choices": ["listed", "forgotten", "agreed"], "required": True},
            log={"type": "path"},
            consent={"type": "bool", "default": False},
            metadata_age={"type": "float"},
        ),
        required_if=[("state", "agreed", ["log"])],
        supports_check_mode=True,
    )
    params = module.params
    forget = params["state"] == "forgotten" and not module.check_mode
    try:
        topology = options.topology_of(params)
        if params["state"] == "agreed":
            agreement = TableAgreement(topology, params["host"], params["log"], params["request_timeout"])
            missing, restart = agreement.reconcile(params["consent"], params["metadata_age"], module.check_mode)
            module.exit_json(changed=bool(missing), tables=missing, shards=[], restart=restart)
        tables = NodeTables(topology, params["host"], params["request_timeout"])
        names = tables.forget() if forget else tables.names()
    except ValueError as error:
        module.fail_json(**wrong_option(error))
    except (CallFailed, TablesUnknown) as error:
        module.fail_json(**result_of(error))
    module.exit_json(changed=params["state"] == "forgotten" and bool(names), tables=list(names), shards=list(tables.shards), restart=False)


if __name__ == "__main__":
    main()
