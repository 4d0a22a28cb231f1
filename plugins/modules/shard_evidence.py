#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: shard_evidence
short_description: Finds the shards with files on a data node's disk
version_added: 0.2.0
description:
  - Without an assignment record, only the disks show which data node has the data of a forgotten shard.
  - Reads the directories C(wal) and C(manifest) of a local WAL. Each shard has a subdirectory there, named after its number. Other names are ignored.
  - Empty directories and files don't count. HoraeDB creates C(seg_0) in its full length for every shard that it opens, so this file only counts if it
    contains a record.
  - Changes nothing, and works while HoraeDB runs.
author:
  - the horaedb.cluster authors (@horaedb)
options:
  topology:
    description: The cluster, as returned in RV(horaedb.cluster.topology_check#module:topology). Use either this with O(host), or O(paths).
    type: dict
  host:
    description: Inventory host of the data node. The task must run on this host.
    type: str
  paths:
    description: Data directories of local WALs.
    type: list
    elements: path
extends_documentation_fragment:
  - horaedb.cluster.attributes
  - horaedb.cluster.attributes.read_only
notes:
  - The names of the shards' directories and the format of an empty segment come from the sources of HoraeDB 2.1.0
    (C(src/wal/src/local_storage_impl)); they weren't measured.
  - Fails for other types of WAL. RocksDB uses another layout, and Kafka and OceanBase aren't on this disk.
seealso:
  - module: horaedb.cluster.shard_assignment
"""

EXAMPLES = r"""
- name: Read the disk of this data node
  horaedb.cluster.shard_evidence:
    topology: "{{ checked.topology }}"
    host: "{{ inventory_hostname }}"
  register: disk
"""

RETURN = r"""
kind:
  description: The kind of failure, for programs. V(option), V(disk.empty) if the directory doesn't exist, or V(disk.unreadable). C(msg) has the text.
  returned: failure
  type: str
shards:
  description: The shards with files on this disk.
  returned: success
  type: list
  elements: int
  sample: [0, 3, 6]
found:
  description: Shard to the directories with its files.
  returned: success
  type: dict
  sample: {"0": [/var/lib/horaedb/wal/0, /var/lib/horaedb/manifest/0]}
msg:
  description: The reason of the failure.
  returned: failure
  type: str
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
