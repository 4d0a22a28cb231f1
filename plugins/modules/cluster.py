#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster
short_description: "Deprecated: create an additional cluster in HoraeMeta"
version_added: 0.6.0
description:
  - Data nodes with the cluster's name in C(cluster_deployment.meta_client.cluster_name) register for it.
  - HoraeMeta 2.1.0 can't remove a cluster, and can change only O(batch_size).
deprecated:
  removed_in: 2.0.0
  why: The playbooks can't deploy, check or repair an additional cluster.
  alternative: Deploy separate members for each cluster.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.cluster]
options:
  name: {description: Name of the cluster., type: str, required: true}
  node_count: {description: Number of data nodes that must register before shards are assigned., type: int, required: true}
  shard_total: {description: Number of shards., type: int, required: true}
  topology_type: {description: Whether shards move between data nodes., type: str, choices: [static, dynamic], default: static}
  batch_size: {description: Number of shards that are opened or moved at a time., type: int, default: 4294967295}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
kind: {description: "V(option), V(scheduling.refused) or V(call.*).", returned: failure, type: str}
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
