#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster
short_description: Creates an additional cluster in HoraeMeta
version_added: 0.6.0
description:
  - One HoraeMeta can manage several clusters. The roles deploy the cluster that HoraeMeta creates at its first start. This module creates additional clusters,
    or changes how many shards of a cluster are moved at a time.
  - Data nodes with the cluster's name in C(cluster_deployment.meta_client.cluster_name) register for it. The shards are assigned as soon as O(node_count) data
    nodes have registered.
  - HoraeMeta 2.1.0 can't change anything else of a cluster, and can't remove a cluster.
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - horaedb.cluster.cluster
  - horaedb.cluster.attributes
options:
  name:
    description: Name of the cluster.
    type: str
    required: true
  node_count:
    description: Number of data nodes that must register before shards are assigned. In static topology, later data nodes never get shards.
    type: int
    required: true
  shard_total:
    description: Number of shards.
    type: int
    required: true
  topology_type:
    description: V(static) keeps each shard on its data node. V(dynamic) moves shards, which requires storage that all data nodes share.
    type: str
    choices: [static, dynamic]
    default: static
  batch_size:
    description: Number of shards that are opened or moved at a time. The default is that of HoraeMeta's first cluster.
    type: int
    default: 4294967295
attributes:
  check_mode:
    description: Reports the changes without making them.
    support: full
  idempotent:
    description: A second run changes nothing.
    support: full
seealso:
  - module: horaedb.cluster.cluster_info
  - module: horaedb.cluster.shard
"""

EXAMPLES = r"""
- name: Create a second cluster
  horaedb.cluster.cluster:
    topology: "{{ checked.topology }}"
    name: metrics
    node_count: 3
    shard_total: 12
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
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import ClusterEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of, wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling import cluster_entry, leader


def main() -> None:
    module = AnsibleModule(
        argument_spec=dict(
            options.ARGUMENTS,
            name={"type": "str", "required": True},
            node_count={"type": "int", "required": True},
            shard_total={"type": "int", "required": True},
            topology_type={"type": "str", "choices": ["static", "dynamic"], "default": "static"},
            batch_size={"type": "int", "default": 4294967295},
        ),
        supports_check_mode=True,
    )
    params = module.params
    try:
        for count in ("node_count", "shard_total", "batch_size"):
            if params[count] < 1:
                raise ValueError("%s must be 1 or more" % count)
        topology, timeout = options.topology_of(params), params["request_timeout"]
        entry = ClusterEntry(params["name"], params["node_count"], params["shard_total"], params["topology_type"], params["batch_size"])
        meta = leader.client_of(topology, leader.leader_host(topology, timeout), timeout)
        changed = cluster_entry.ensure(meta, entry, module.check_mode)
    except ValueError as error:
        module.fail_json(**wrong_option(error))
    except (CallFailed, leader.SchedulingRefused) as error:
        module.fail_json(**result_of(error))
    module.exit_json(changed=changed)


if __name__ == "__main__":
    main()
