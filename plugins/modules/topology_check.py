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
  - Builds a model of the cluster from the variables of all its hosts, validates it, and compares it with the running cluster and with
    the data on the hosts' disks. Reports all findings at once, each with its rule, its hosts, the conflicting values and the variable
    to change.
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
  states:
    description:
      - The state of the hosts, RV(horaedb.cluster.host_check#module:state) by inventory host. Omit hosts that this run can't reach.
      - Without it there are no findings about data on disks, binaries for another architecture, two inventory names for one machine, and members or nodes
        that a new cluster would miss.
    type: dict
    default: {}
  deploy:
    description:
      - Whether the roles will run on the hosts of this play. If so, the variables are also validated by the roles' argument_specs, including required
        variables, and the binaries on the controller are checked. This happens for all hosts at once, before the first host is changed.
    type: bool
    default: false
  variables:
    description: Whether to refuse unknown variable names and wrong types. O(deploy) always does.
    type: bool
    default: false
    version_added: 0.6.0
  acquired_lock:
    description:
      - The result of M(horaedb.cluster.operation) with C(state=begun). It contains a reading of the running cluster, which is validated here, so that the
        lock and the reading need only one execution. Rules that O(deploy) has already checked without O(live) aren't checked again.
      - If the topology is refused, the lock is released and the journal gets no entry.
    type: dict
    version_added: 0.6.0
  operation:
    description: Whether to acquire the operation lock too. Use M(horaedb.cluster.operation) and O(acquired_lock) instead.
    type: bool
    default: false
  downtimes:
    description: Inventory hosts whose planned downtime is expected in this operation and therefore not a finding.
    type: list
    elements: str
    default: []
  repair:
    description:
      - Whether this run is a repair. A topology type that an interrupted repair left behind is then no finding, because this run sets it back
        (M(horaedb.cluster.shard_assignment)). Nor are an unavailable binary, or a node count or shard total that the running cluster can't
        adopt, because a repair doesn't apply them.
    type: bool
    default: false
  restore:
    description:
      - Whether this run restores HoraeMeta's metadata (M(horaedb.cluster.meta_restore)). Empty members are then no finding, even if data nodes hold data.
        A working quorum is a finding.
    type: bool
    default: false
    version_added: 0.6.0
  start_over:
    description:
      - Whether this run can recreate a cluster that was never verified and has no tables. Differences between that cluster and the inventory are then no
        findings, and RV(start_over) is returned.
    type: bool
    default: false
    version_added: 0.6.0
  replaced:
    description:
      - Hosts whose members will rejoin the running cluster (M(horaedb.cluster.etcd_member)), and names of members that will leave it. These members may be
        empty or new, or missing in the inventory.
    type: list
    elements: str
    default: []
    version_added: 0.6.0
  moved:
    description: Hosts whose daemons may be moved to other directories, users, addresses and names. The necessary moves are then no findings.
    type: list
    elements: str
    default: []
    version_added: 0.6.0
  seen_again:
    description: Hosts of RV(unseen) that were checked in the meantime. O(states) contains the results.
    type: list
    elements: str
    default: []
    version_added: 0.5.0
  storage:
    description:
      - The state of the data nodes' remote storage, RV(horaedb.cluster.storage_check#module:storage) by inventory host. It is validated too.
        Storage that belongs to another cluster is refused, unless the variable C(horaedb_cluster_take_storage) names that cluster.
    type: dict
    default: {}
  connections:
    description: The results of M(horaedb.cluster.connection_check) by inventory host. Failed connections are refused.
    type: dict
    default: {}
    version_added: 0.6.0
  users_files:
    description: Data node to the reason why the file in C(horaedb_settings.server.auth.source) can't be used there. Each reason is a finding.
    type: dict
    default: {}
    version_added: 0.6.0
  brief:
    description: Whether a refusal returns only its message. Ansible prints the whole result of a failed task.
    type: bool
    default: false
    version_added: 0.6.0
  configurations:
    description: Whether to return RV(configurations), for reading and for archives.
    type: bool
    default: false
    version_added: 0.6.0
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
  - module: horaedb.cluster.host_check
  - module: horaedb.cluster.cluster_info
  - module: horaedb.cluster.storage_check
"""

EXAMPLES = r"""
- name: Validate the topology in a custom play, with other group names
  hosts: metadata:timeseries
  gather_facts: false
  any_errors_fatal: true
  vars:
    horaemeta_group: metadata
    horaedb_group: timeseries
  tasks:
    - name: Check every host
      horaedb.cluster.host_check:
      register: looked

    - name: Validate the topology and the running cluster
      horaedb.cluster.topology_check:
        states: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['looked', 'state']))) }}"
      register: checked
      run_once: true

- name: Validate an inventory without connecting to any host
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Validate the topology
      horaedb.cluster.topology_check:
        members: [meta1, meta2, meta3]
        nodes: [db1, db2, db3]
        live: false
      register: checked

    - name: Show the names of the data nodes
      ansible.builtin.debug:
        msg: "{{ item.server_addr }}:{{ item.grpc_port }}"
      loop: "{{ checked.topology.nodes }}"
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
hung:
  description:
    - Inventory hosts of the hung members. End them (M(horaedb.cluster.meta_leader) with C(state=cured)) and repeat this task, because the state of the
      cluster could not be read.
  returned: when the variables could be evaluated
  type: list
  elements: str
operation:
  description: The operation that has the lock, for the later tasks of M(horaedb.cluster.operation). V(null) without O(acquired_lock).
  returned: with O(live)
  type: dict
down:
  description: Inventory hosts with a daemon that doesn't answer, or in a planned downtime.
  returned: always
  type: list
  elements: str
silent_nodes:
  description: Inventory hosts whose data node doesn't answer.
  returned: always
  type: list
  elements: str
moving:
  description: The daemons on the hosts of O(moved) that need more than a restart to adopt the inventory's values.
  returned: when the running cluster was read
  type: list
  elements: dict
  contains:
    host:
      description: Inventory host.
      type: str
    daemon:
      description: V(horaemeta) or V(horaedb).
      type: str
    directories:
      description: Directories that have to be moved, in the format of M(horaedb.cluster.data_move).
      type: list
      elements: dict
away:
  description: Hosts of RV(down) whose members aren't part of this run, while other members are. Don't wait for them.
  returned: always
  type: list
  elements: str
  version_added: 0.6.0
former_owners:
  description: Inventory hosts of running data nodes that have lost shards to other nodes. site.yml restarts them. Dynamic topology only.
  returned: always
  type: list
  elements: str
  version_added: 0.6.0
lost:
  description: Shards that HoraeMeta has forgotten and M(horaedb.cluster.shard_assignment) could restore.
  returned: always
  type: list
  elements: int
start_over:
  description:
    - The data directories of each inventory host, if the inventory differs from a cluster that was never verified and has no tables.
      That cluster has to be recreated.
    - Otherwise empty.
  returned: with O(live)
  type: dict
  version_added: 0.6.0
access:
  description:
    - The work for the role C(horaedb.cluster.access). Needs O(states).
    - C(firewall) is true if any host has or gets firewall rules, and C(may_open_ports) if they can open a firewall that is already active.
    - C(selinux) and C(https) are lists of hosts. C(users_file) is true if the operator provides the file of users.
  returned: with O(live)
  type: dict
  version_added: 0.6.0
new_hosts:
  description: Inventory hosts that lack a daemon which the inventory assigns to them. Needs O(states).
  returned: with O(live)
  type: list
  elements: str
  version_added: 0.6.0
unseen:
  description:
    - Hosts whose disks must be checked before the topology can be validated, because no cluster is running and O(states) lacks them.
    - With O(deploy) also the hosts of members that had an empty directory and answered a moment later, because an interrupted run may have started them.
  returned: when the variables could be evaluated
  type: list
  elements: str
remote:
  description: Inventory hosts of the data nodes whose object store or WAL is not on their own disk.
  returned: when nothing is refused
  type: list
  elements: str
claim:
  description: The ownership mark to write to the object store, see M(horaedb.cluster.storage_check). V(null) if it exists or can't be stored.
  returned: with O(storage)
  type: dict
msg:
  description: The errors, one line each, or the variable and host that can't be evaluated.
  returned: failure
  type: str
"""
