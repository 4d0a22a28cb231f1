#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: data_check
short_description: "Internal: find damaged tables, and check the data keeper"
version_added: 0.7.0
description:
  - Compares the manifest of a data node with its files, also while HoraeDB runs. It reads no rows, and needs a local WAL.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.internal]
options:
  topology: {description: The cluster model., type: dict, required: true}
  host: {description: Inventory host of the data node., type: str, required: true}
  quiet: {description: Don't print a warning for an unprotected data node., type: bool, default: false}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
kind: {description: "V(option) or V(disk.unreadable).", returned: failure, type: str}
damaged: {description: "The tables that lack files, each with C(name), C(shard), C(missing) and C(example).", returned: success, type: list, elements: dict}
unflushed: {description: "The reason why the data keeper's last flush failed, or an empty text.", returned: success, type: str}
unprotected: {description: "The reason why a power cut could destroy tables, or an empty text.", returned: success, type: str}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import damage, protection
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import Folders
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.segment import UnknownFormat
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import OPTION
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node, Topology

# Seconds. At its first start, the keeper links every file.
START_TIMEOUT = 20.0


def keeper_problem(node: Node) -> str:
    if not node.has_data_keeper:
        return "horaedb_data_keeper_enabled is false"
    wait(lambda _elapsed: protection.STARTING if protection.read_problem() == protection.STARTING else None, START_TIMEOUT, 0.1)
    return protection.read_problem()


def main() -> None:
    module = AnsibleModule(
        argument_spec={"topology": {"type": "dict", "required": True}, "host": {"type": "str", "required": True}, "quiet": {"type": "bool", "default": False}},
        supports_check_mode=True,
    )
    node = Topology.from_dict(module.params["topology"]).node(module.params["host"])
    if node is None or node.wal != "Local":
        module.fail_json(msg="host %s has no data node with a local WAL" % module.params["host"], kind=OPTION)
        return
    try:
        damaged, problem = damage.damaged_tables(Folders.below(node.wal_dir, node.store_dir)), keeper_problem(node)
    except UnknownFormat as error:
        damaged, problem = [], str(error)
    except OSError as error:
        module.fail_json(msg="the files of %s can't be read: %s. Check its disk." % (node.host, error), kind="disk.unreadable")
    if problem and node.has_data_keeper and not module.params["quiet"]:
        module.warn("%s. %s" % (protection.describe(node.host, problem), protection.REMEDY))
    module.exit_json(changed=False, damaged=damaged, unprotected=problem, unflushed=protection.read_flush_problem())


if __name__ == "__main__":
    main()
