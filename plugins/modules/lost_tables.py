#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: lost_tables
short_description: Lists the tables of a data node's lost disk and deletes their metadata
version_added: 0.6.0
description:
  - With local storage, a data node's disk has the only copy of its tables. If the node returns with an empty disk, its shards don't open as long as HoraeMeta
    lists these tables.
  - After their metadata is deleted, the tables can't be recovered even if the disk is found. To recover the rows, restore a copy with
    M(horaedb.cluster.data_copy).
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - horaedb.cluster.cluster
  - horaedb.cluster.attributes
options:
  host:
    description: Inventory host of the data node. It must be stopped, except with O(state=agreed), which runs on this host.
    type: str
    required: true
  state:
    description:
      - V(listed) changes nothing. V(forgotten) removes the tables' metadata.
      - V(agreed) is for a data node that runs again after the node or HoraeMeta was restored from older data. It deletes the metadata of tables that the node
        doesn't have, because each of them keeps a shard from opening. If the cause may be an unmounted disk, it requires O(consent).
    type: str
    choices: [listed, forgotten, agreed]
    required: true
  log:
    description: With O(state=agreed), HoraeDB's log file, which contains the missing tables.
    type: path
  consent:
    description: With O(state=agreed), allow the deletion even if the node has no tables at all or its data is in remote storage.
    type: bool
    default: false
  metadata_age:
    description: With O(state=agreed), the age of HoraeMeta's current metadata in seconds. A process that opened shards earlier must be restarted.
    type: float
attributes:
  check_mode:
    description: Only lists the tables, with every O(state).
    support: full
  diff_mode:
    description: RV(tables) lists the tables.
    support: none
  idempotent:
    description: There is nothing left to forget the second time.
    support: full
seealso:
  - module: horaedb.cluster.data_copy
"""

EXAMPLES = r"""
- name: List the tables on the lost disk of db1
  horaedb.cluster.lost_tables:
    topology: "{{ checked.topology }}"
    host: db1
    state: listed
"""

RETURN = r"""
kind:
  description:
    - The kind of failure, for programs. V(option), V(tables.unknown), V(call.unreachable), or another kind that begins with C(call.). C(msg) has the
      text.
  returned: failure
  type: str
tables:
  description: Names of the tables.
  returned: success
  type: list
  elements: str
restart:
  description: With O(state=agreed), whether HoraeDB must be restarted, because a shard failed to open or the process is older than O(metadata_age).
  returned: success
  type: bool
shards:
  description: The shards of these tables according to the assignment record. Empty with O(state=agreed).
  returned: success
  type: list
  elements: int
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
