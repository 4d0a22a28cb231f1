#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_info
short_description: Reads the state of a HoraeDB cluster
version_added: 0.1.0
description:
  - Queries all HoraeMeta members and data nodes at the same time. Changes nothing.
  - Doesn't fail if a daemon is down, returns unexpected answers, or isn't deployed yet.
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - horaedb.cluster.cluster
  - horaedb.cluster.attributes
  - horaedb.cluster.attributes.read_only
options:
  settle:
    description:
      - Seconds to repeat the queries while a quorum of the members answers but has no common leader. An election takes 4 to 6 seconds. In that time, data
        that only the leader has can't be read.
    type: float
    default: 0
  journal:
    description: Number of recent operations to read from the journal in the cluster's etcd. If it isn't 0, RV(operation) is read as well.
    type: int
    default: 0
seealso:
  - module: horaedb.cluster.topology_check
  - module: horaedb.cluster.cluster_ready
"""

EXAMPLES = r"""
- name: Validate the topology
  horaedb.cluster.topology_check:
  register: checked
  run_once: true

- name: Read the cluster
  horaedb.cluster.cluster_info:
    topology: "{{ checked.topology }}"
  register: cluster
  run_once: true

- name: Show the summary
  ansible.builtin.debug:
    msg: "{{ cluster.summary }}"
  run_once: true
"""

RETURN = r"""
kind:
  description: The kind of failure, for programs. Always V(option). C(msg) has the text.
  returned: failure
  type: str
observation:
  description: All data as it was read. Unreadable values are V(null); the C(errors) next to them contain the reason.
  returned: always
  type: dict
  contains:
    leader:
      description: Inventory host of the leader, if all healthy members agree on it in HoraeMeta and in etcd.
      type: str
    members:
      description:
        - The HoraeMeta members, with C(host), C(reachable), C(etcd_healthy), C(learner), C(applied) (index of the last applied log entry),
          C(database_bytes), C(etcd_version), C(version), C(simulator), C(errors).
        - C(leader) and C(etcd_leader) are the inventory hosts of the leader according to HoraeMeta and etcd on this member.
      type: list
      elements: dict
    nodes:
      description:
        - The data nodes, with C(host), C(reachable), C(ok), C(grpc) (the gRPC port accepts connections), C(version), C(simulator), C(errors).
        - C(shards) maps the shards that the node reports to their status, for example V(Ready).
      type: list
      elements: dict
    etcd_members:
      description: etcd's member list, with C(id), C(name), C(learner), C(peer_urls), C(client_urls).
      type: list
      elements: dict
    cluster:
      description:
        - The leader's data, V(null) without a leader.
        - C(names) are all clusters. C(entry) is this cluster, with C(name), C(min_node_count), C(shard_total), C(topology_type), C(batch_size).
        - C(view) is the shard map, shard to names of its data nodes. C(unregistered) and C(unready) are HoraeMeta's diagnosis.
        - C(downtimes) are the data nodes in a planned downtime, by inventory host, with C(since) and C(who).
        - C(record) is the assignment recorded when the cluster was last complete, with C(shards) and C(nodes). C(record_revision) is its revision in etcd.
      type: dict
summary:
  description: An evaluation of these data for operators.
  returned: always
  type: dict
  contains:
    healthy:
      description: Whether M(horaedb.cluster.cluster_ready) would accept this state.
      type: bool
    problems:
      description: The problems, one sentence each.
      type: list
      elements: str
    simulator:
      description: Whether any of the daemons is a simulator.
      type: bool
    leader:
      description: Inventory host of the leader.
      type: str
    cluster:
      description: Name of the cluster.
      type: str
    topology_type:
      description: V(static) or V(dynamic).
      type: str
    shard_total:
      description: Number of shards of the cluster.
      type: int
    members:
      description: Inventory host to C(name), C(address), C(healthy), C(leads), C(version), C(etcd_version).
      type: dict
    nodes:
      description:
        - Inventory host to C(name), C(address), C(healthy), C(shards), C(lacks), C(version), C(downtime). C(lacks) are the shards that are mapped to the node
          but that it doesn't serve.
      type: dict
    endpoint:
      description: Base URL of a data node that accepts queries, V(null) if there is none.
      type: str
      sample: http://192.0.2.21:5440
lines:
  description: The state of the cluster as text. M(horaedb.cluster.cluster_status) returns it with the services and disks of the hosts.
  returned: always
  type: list
  elements: str
operation:
  description: The running operation, which holds the cluster's lock. V(null) if there is none or O(journal) is 0.
  returned: always
  type: dict
journal:
  description: The last operations, newest last, with C(operation), C(result), C(message), C(steps), C(before) and C(after).
  returned: always
  type: list
  elements: dict
snapshot:
  description:
    - The last snapshot of HoraeMeta's metadata, with C(at), C(host) and C(size) in bytes. V(null) if none was recorded or O(journal) is 0.
  returned: always
  type: dict
  version_added: 0.6.0
schedule:
  description:
    - The state of the leader's scheduler. C(procedures) are the ids of running changes, C(frozen) is true if it makes none.
      V(null) if O(journal) is 0.
  returned: always
  type: dict
  version_added: 0.6.0
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.verification.cluster_info import cluster_info


def main() -> None:
    module = AnsibleModule(argument_spec=options.READ_ARGUMENTS, supports_check_mode=True)
    try:
        module.exit_json(**cluster_info(module.params))
    except ValueError as error:
        module.fail_json(**wrong_option(error))


if __name__ == "__main__":
    main()
