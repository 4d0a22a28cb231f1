#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: topology_check
short_description: Validates the inventory and the running cluster
version_added: 0.1.0
description:
  - Refuses a DEFAULT_CLUSTER_NODE_COUNT that differs from the number of data nodes. With a higher count HoraeMeta never assigns the shards, and with a lower
    count some data nodes get none. The variable is C(horaemeta_default_cluster_node_count).
  - Builds a model of the cluster from the variables of all its hosts, validates it, and compares it with the running cluster. Reports all
    findings at once, each with its rule, its hosts, the conflicting values and the variable to change.
  - It doesn't check the hosts' disks and connections. The playbook C(horaedb.cluster.preflight) does.
  - Validates the values that the daemons will use. Their environment overrides their file, so C(horaemeta_environment) overrides
    C(horaemeta_settings), which overrides the variable.
  - Uses the variables of the roles horaemeta, horaedb and meta_proxy, with the roles' defaults. Every host's variables are evaluated as in a
    task on that host, also for hosts outside of the play and of C(--limit). Addresses come from variables and C(ansible_host), never from facts.
  - docs/rules.md explains every rule and its reason.
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - horaedb.cluster.hosts
  - horaedb.cluster.attributes
options:
  live:
    description:
      - Whether to compare with the running cluster. The host that runs the task reads it, in one module execution.
      - V(false) runs on the controller only and needs no connection.
    type: bool
    default: true
  variables:
    description: Whether to refuse unknown variable names and wrong types.
    type: bool
    default: false
    version_added: 0.6.0
  configurations:
    description: Whether to return RV(configurations), for reading and for archives.
    type: bool
    default: false
    version_added: 0.6.0
  states: {description: Internal. RV(horaedb.cluster.host_check#module:state) by host. The rules about disks and machines need it., type: dict, default: {}}
  deploy: {description: Internal. Also validate the roles' required variables and the programs., type: bool, default: false}
  acquired_lock: {description: Internal. The result of M(horaedb.cluster.operation) with C(state=begun). A refusal releases this lock., type: dict}
  operation: {description: Internal. The former way to acquire the lock. Use O(acquired_lock)., type: bool, default: false}
  downtimes: {description: Internal. Hosts whose planned downtime is no finding., type: list, elements: str, default: []}
  repair: {description: "Internal. Accept an interrupted repair, and changes that a repair doesn't apply.", type: bool, default: false}
  restore: {description: "Internal. Accept empty members, and refuse a working quorum.", type: bool, default: false}
  recover: {description: Internal. Accept lost data nodes and an unfinished recovery., type: bool, default: false, version_added: 0.7.0}
  only_stops: {description: "Internal. Accept missing disks, because the run starts no daemon.", type: bool, default: false}
  start_over: {description: Internal. Accept differences from a cluster that was never verified and has no tables., type: bool, default: false}
  replaced: {description: Internal. Members that will rejoin or leave the cluster., type: list, elements: str, default: []}
  moved: {description: "Internal. Hosts whose directories, users, addresses and names may change.", type: list, elements: str, default: []}
  seen_again: {description: Internal. Hosts of RV(unseen) that O(states) now contains., type: list, elements: str, default: []}
  storage: {description: Internal. RV(horaedb.cluster.storage_check#module:storage) by host., type: dict, default: {}}
  connections: {description: Internal. The results of M(horaedb.cluster.connection_check) by host., type: dict, default: {}}
  users_files: {description: Internal. Data node to the reason why its file of users can't be used., type: dict, default: {}}
  brief: {description: Internal. Return only the message of a refusal., type: bool, default: false}
attributes:
  action:
    description: Runs on the controller. Only the running cluster is read from the host.
    support: full
  check_mode:
    description: Works the same in check mode.
    support: full
  idempotent:
    description: Changes nothing, except that a refusal releases the operation lock in O(acquired_lock).
    support: full
notes:
  - Run it with C(run_once). With O(live) the host that runs the task must reach the HTTP ports and HoraeMeta's client port of all hosts.
  - Variables in C(vars) of a play apply to that play only. Define the cluster in the inventory, so that every play validates the same values.
seealso:
  - module: horaedb.cluster.cluster_status
  - module: horaedb.cluster.config_check
  - module: horaedb.cluster.storage_check
"""

EXAMPLES = r"""
- name: Check DEFAULT_CLUSTER_NODE_COUNT without a connection
  hosts: horaemeta[0]
  gather_facts: false
  vars:
    horaemeta_environment:
      DEFAULT_CLUSTER_NODE_COUNT: "{{ groups['horaedb'] | length + 1 }}"
  tasks:
    - name: Expect a refusal, because the count is too high
      horaedb.cluster.topology_check:
        live: false
      register: counted
      failed_when: counted is succeeded

    - name: Show the conflict and its remedy
      ansible.builtin.debug:
        var: counted.msg

- name: Compare the inventory with the running cluster
  hosts: horaemeta[0]
  gather_facts: false
  tasks:
    - name: Validate the variables and the topology
      horaedb.cluster.topology_check:
        variables: true
      register: checked

    - name: Show the leader
      ansible.builtin.debug:
        msg: "The leader of {{ checked.topology.cluster }} is {{ checked.leader }}."
"""

RETURN = r"""
configurations:
  description:
    - The configuration that the inventory defines for each host's daemons. By host and daemon, the tree of its C(file) and its C(environment).
    - The values of keys with secret names are masked.
  returned: when O(configurations) and nothing is refused
  type: dict
topology:
  description:
    - The model of the cluster, for the option C(topology) of the other modules and filters of this collection.
    - The values of members and nodes are the effective ones, after all overrides.
  returned: when nothing is refused
  type: dict
  contains:
    cluster:
      description: Name of the cluster.
      type: str
    topology_type:
      description: V(static) or V(dynamic).
      type: str
    shard_total:
      description: Number of shards.
      type: int
    node_count:
      description: DEFAULT_CLUSTER_NODE_COUNT.
      type: int
    root_path:
      description: Prefix of HoraeMeta's keys in etcd.
      type: str
    meta_endpoint:
      description: V(proxy), V(direct) or a URL.
      type: str
    proxy_port:
      description: Port of the proxies on loopback.
      type: int
    members:
      description:
        - The HoraeMeta members, in the order of the inventory, each with C(host), C(name), C(address), C(http_port), C(client_port), C(peer_port),
          C(client_url), C(peer_url), C(keeper_port), C(data_dir), C(node_count), C(shard_total), C(topology_type), C(cluster_name), C(root_path),
          C(ports), C(other_keys) and C(directories).
        - C(ports) has every port that the process listens on, by the variable that sets it. C(other_keys) has the remaining values of its file that are
          set by a variable, by that variable. C(directories) has the directories of logs, configuration and programs, by variable.
        - C(former_http_port), C(former_client_port) and C(former_client_url) are valid until the member's next restart. They need O(states), and are 0 and
          empty if they don't change.
      type: list
      elements: dict
    nodes:
      description:
        - The data nodes, in the order of the inventory, each with C(host), C(address), C(server_addr), C(bind_addr), C(http_port), C(grpc_port),
          C(data_dir), C(cluster_name), C(root_path), C(meta_addr), C(etcd_addrs), C(store), C(store_dir), C(wal), C(wal_dir), C(lease), C(lock_ttl),
          C(ports), C(other_keys) and C(directories). Lease is a text such as C(3s), lock_ttl is in seconds.
        - C(former_http_port), C(former_name) and C(former_meta_addr) are the node's HTTP port, its name in HoraeMeta and its address for HoraeMeta until its
          next restart. They are 0 and empty if they don't change.
      type: list
      elements: dict
topology_json:
  description:
    - RV(topology) as JSON text. Every option C(topology) accepts it. It is faster to pass between tasks, because Ansible processes every value of a
      dictionary for each task and host.
  returned: when nothing is refused
  type: str
findings:
  description: All findings, including warnings. If a value can't be read, the rules are skipped.
  returned: when the variables could be evaluated
  type: list
  elements: dict
  contains:
    rule:
      description: Name of the rule, as in docs/rules.md.
      type: str
    hosts:
      description: Affected inventory hosts. Empty if the finding concerns the whole cluster.
      type: list
      elements: str
    what:
      description: The problem, with the conflicting values.
      type: str
    change:
      description: The variable to change, or another remedy.
      type: str
    severity:
      description: V(error), which fails the task, or V(warning).
      type: str
lives:
  description: Whether a running cluster was found, with one leader that all healthy members agree on. V(false) with O(live=false).
  returned: when the variables could be evaluated
  type: bool
leader:
  description: Inventory host of that leader, or V(null).
  returned: when the variables could be evaluated
  type: str
down:
  description: Inventory hosts with a daemon that doesn't answer, or in a planned downtime.
  returned: always
  type: list
  elements: str
lost:
  description: Shards that HoraeMeta has forgotten and the playbook C(horaedb.cluster.repair) could restore.
  returned: always
  type: list
  elements: int
resized:
  description: Whether a static cluster gains or loses data nodes with this inventory.
  returned: always
  type: bool
msg:
  description: The errors, one line each, or the variable and host that can't be evaluated.
  returned: failure
  type: str
hung: {description: Internal. Hosts of hung members., returned: with RV(findings), type: list, elements: str}
operation: {description: Internal. The operation of O(acquired_lock)., returned: with O(live), type: dict}
silent_nodes: {description: Internal. Hosts whose data node doesn't answer., returned: always, type: list, elements: str}
moving: {description: "Internal. C(host), C(daemon) and C(directories) of each move.", returned: when the running cluster was read, type: list, elements: dict}
away: {description: Internal. Hosts of RV(down) whose members aren't part of this run., returned: always, type: list, elements: str}
former_owners: {description: Internal. Data nodes that gave shards away and need a restart., returned: always, type: list, elements: str}
start_over: {description: "Internal. The data directories by host, if the cluster has to be recreated.", returned: with O(live), type: dict}
access: {description: Internal. The work for the role C(horaedb.cluster.access)., returned: with O(live), type: dict}
has_current_rules: {description: Internal. All hosts have their firewall rules., returned: with O(live), type: bool}
monitoring: {description: Internal. The work for the role C(horaedb.cluster.monitoring)., returned: when nothing is refused, type: dict}
monitored: {description: Internal. Hosts that have or need exporters., returned: with O(live), type: list, elements: str}
backed_up: {description: Internal. Data nodes that have or need backup timers., returned: with O(live), type: list, elements: str}
held_nodes: {description: Internal. Data nodes that must not start yet., returned: with O(live), type: list, elements: str}
empty_nodes: {description: Internal. Data nodes whose disk is missing., returned: with O(live), type: list, elements: str}
new_hosts: {description: Internal. Hosts that lack one of their daemons., returned: with O(live), type: list, elements: str}
unseen: {description: Internal. Hosts whose disks must be checked first., returned: with RV(findings), type: list, elements: str}
remote: {description: Internal. Data nodes with remote storage., returned: when nothing is refused, type: list, elements: str}
claim: {description: Internal. The owner mark to write to the object store., returned: with O(storage), type: dict}
"""
