#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: shard_evidence
short_description: "Internal: find the shards with files on a data node's disk"
version_added: 0.2.0
description:
  - "Reads a local WAL, also while HoraeDB runs. Fails for other types: RocksDB has another layout, and Kafka and OceanBase aren't on this disk."
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.internal]
options:
  topology: {description: "The cluster model. Set either this and O(host), or O(paths).", type: dict}
  host: {description: Inventory host of the data node., type: str}
  paths: {description: Data directories of local WALs., type: list, elements: path}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
kind: {description: "V(option), V(disk.empty) or V(disk.unreadable).", returned: failure, type: str}
shards: {description: The shards with files on this disk., returned: success, type: list, elements: int}
found: {description: Shard to the directories with its files., returned: success, type: dict}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of, wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import disk_shards


def wal_directories(params: dict) -> list:
    """Return the WAL directories to read. Raises ValueError."""
    if params["paths"] is not None:
        return params["paths"]
    topology = options.topology_of({"topology": params["topology"], "request_timeout": REQUEST_TIMEOUT})
    node = topology.node(params["host"])
    if node is None:
        raise ValueError("host %s has no data node; the data nodes are %s" % (params["host"], ", ".join(n.host for n in topology.nodes)))
    if node.wal != "Local":
        raise ValueError("the WAL of data node %s has the type %s, so its disk has no files of shards" % (node.host, node.wal))
    return [node.wal_dir]


def main() -> None:
    module = AnsibleModule(
        argument_spec={"topology": {"type": "dict"}, "host": {"type": "str"}, "paths": {"type": "list", "elements": "path"}},
        required_together=[("topology", "host")],
        required_one_of=[("topology", "paths")],
        mutually_exclusive=[("topology", "paths")],
        supports_check_mode=True,
    )
    paths_by_shard = {}
    try:
        for folder in wal_directories(module.params):
            for shard, paths in disk_shards.on_disk(folder).items():
                paths_by_shard.setdefault(shard, []).extend(paths)
    except ValueError as error:
        module.fail_json(**wrong_option(error))
    except (disk_shards.DiskEmpty, disk_shards.DiskUnreadable) as error:
        module.fail_json(**result_of(error))
    module.exit_json(changed=False, shards=sorted(paths_by_shard), found={str(shard): paths for shard, paths in paths_by_shard.items()})


if __name__ == "__main__":
    main()
