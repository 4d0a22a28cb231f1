#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_ready
short_description: Waits until a HoraeDB cluster is complete, tests it and records its shard assignment
version_added: 0.1.0
description:
  - Waits until several checks in a row find no problem. O(scope) determines what is checked.
  - HoraeMeta's own status isn't sufficient. Its health check returns V(success) without a quorum, its diagnosis is empty while all tables are lost, and its
    shard map contains dead nodes for several seconds.
  - A cluster is complete if every shard is mapped to exactly one data node that reports it as C(Ready), HoraeMeta's diagnosis is empty, all members are
    healthy voters in sync and agree on one leader, all data nodes answer, and all recorded shards are there.
  - After O(timeout) the module fails and lists every shard, data node and member with its problem.
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - horaedb.cluster.cluster
  - horaedb.cluster.clock
  - horaedb.cluster.attributes
options:
  scope:
    description:
      - V(members) checks the HoraeMeta members only, V(nodes) whether the data nodes answer, V(cluster) everything.
    type: str
    choices: [members, nodes, cluster]
    default: cluster
  timeout:
    description: Seconds for the wait and the write-read test together. A check that has begun is completed.
    type: float
    default: 120.0
  stable:
    description: Number of consecutive checks without a problem. During a change, a single check may succeed by chance.
    type: int
    default: 3
  interval:
    description: Seconds from the start of one check to the start of the next.
    type: float
    default: 0.5
  expect:
    description: Exact shards of data nodes, as inventory host to list of shards. Only with O(scope=cluster).
    type: dict
    default: {}
  away:
    description:
      - Hosts whose members may be down if the others have a quorum. A dead member can stay in the inventory until it is replaced.
    type: list
    elements: str
    default: []
    version_added: 0.6.0
  settled:
    description:
      - In dynamic topology, also wait up to 8 s until a data node that has joined or returned has taken shards from the others.
    type: bool
    default: false
    version_added: 0.6.0
  without:
    description:
      - Inventory host of a data node whose own state is ignored, because it will be restarted next, which may fix it.
      - Its forgotten shards still count, because a restart doesn't restore them.
    type: str
  flush_all:
    description: Flush every data node in the write-read test. With V(false), only data nodes that haven't written to their storage since their start.
    type: bool
    default: true
    version_added: 0.7.0
  prove:
    description:
      - Run the write-read test once the cluster is complete. It writes one row into the table C(horaedb_cluster_smoke), flushes the memory of every data
        node to storage, and reads the row through every data node. Only with O(scope=cluster).
      - The first run creates the table, which stays. Each run overwrites the same row, so the table doesn't grow and the test doesn't count as a change.
      - If the table can't be routed yet, the test is repeated until O(timeout). A failed flush of any table is an error immediately.
      - If the table can neither be found nor created for 15 s in a complete cluster, an earlier CREATE or DROP was interrupted. The module then deletes the
        table's metadata in HoraeMeta and creates it again, or uses C(horaedb_cluster_smoke_2) or C(horaedb_cluster_smoke_3) with a warning.
    type: bool
    default: false
  login:
    description: The user for O(prove), if HoraeDB has users. With an empty dictionary, the test sends no password.
    type: dict
    version_added: 0.6.0
    suboptions:
      username:
        description: Name of the user.
        type: str
      password:
        description: Its password.
        type: str
  record:
    description:
      - Once the cluster is complete and tested, record the data node of each shard in the cluster's etcd, under the key
        C(/ansible/horaedb.cluster/<cluster>/assignment). A static cluster that has forgotten a shard can only be repaired with this record.
      - Only with O(scope=cluster).
    type: bool
    default: false
  restarted: {description: Internal. Data nodes that this operation has restarted., type: list, elements: str, default: []}
  later: {description: Internal. Data nodes to restart later. A shard whose lock they have lost doesn't block the wait., type: list, elements: str, default: []}
  operation: {description: Internal. The operation whose journal entry is closed and whose lock is released after a success., type: dict}
  before: {description: Internal. The daemons before O(operation)., type: dict, default: {}}
  after: {description: Internal. The daemons after O(operation)., type: dict, default: {}}
  damaged: {description: Internal. RV(horaedb.cluster.data_check#module:damaged) by host., type: dict, default: {}}
attributes:
  check_mode:
    description:
      - Waits as usual, but writes and flushes nothing. Reports whether the record would change.
      - A host that doesn't answer at all is a warning and not a failure, because the real run may deploy it.
    support: full
  diff_mode:
    description: Shows the record before and after.
    support: full
  idempotent:
    description: Each test writes a row. Only a new assignment record is reported as a change.
    support: partial
seealso:
  - module: horaedb.cluster.topology_check
  - module: horaedb.cluster.cluster_status
"""

EXAMPLES = r"""
- name: Test the cluster
  hosts: horaemeta[0]
  gather_facts: false
  tasks:
    - name: Build the model of the cluster
      horaedb.cluster.topology_check: {live: false}
      register: checked

    # If HoraeDB has users, add the option login.
    - name: Wait for all shards, then write and read a row
      horaedb.cluster.cluster_ready:
        topology: "{{ checked.topology }}"
        prove: true
      register: ready

    - name: Show the shards of each data node
      ansible.builtin.debug:
        var: ready.assignment
"""

RETURN = r"""
kind:
  description:
    - The kind of failure, for programs. V(option), V(cluster.not_ready), V(lock.lost), V(call.unreachable), or another kind that begins with C(call.).
      C(msg) has the text.
  returned: failure
  type: str
assignment:
  description: Inventory host of each data node to the shards that HoraeMeta maps to it. The lists are empty if HoraeMeta doesn't answer.
  returned: success with O(scope=cluster)
  type: dict
  sample: {db1: [0, 3, 6], db2: [1, 4, 7], db3: [2, 5]}
leader:
  description: Inventory host of HoraeMeta's leader.
  returned: success with O(scope=cluster) or O(scope=members)
  type: str
elapsed:
  description: Seconds for the wait and the write-read test.
  returned: success
  type: float
proved:
  description: Whether a row was written, flushed and read through every data node.
  returned: success
  type: bool
record_written:
  description: Whether the assignment was recorded, or in check mode would be.
  returned: success
  type: bool
former_owners:
  description:
    - In dynamic topology, inventory hosts of the data nodes that gave shards away since the assignment was recorded. They must be restarted before such a shard
      returns to them, or HoraeDB 2.1.0 may lose rows of it.
  returned: success
  type: list
  elements: str
hung:
  description:
    - Inventory hosts of hung members that no shard keeper has ended. Their leadership has already moved. End them with M(horaedb.cluster.meta_leader) and
      C(state=cured) on their own hosts, then call this module again. Empty after a success.
  returned: always, unless an option is wrong
  type: list
  elements: str
forgotten:
  description: Whether forgotten shards are the only problem. They don't return by themselves.
  returned: failure
  type: bool
problems:
  description: The problems, one sentence each. After a success in check mode, the hosts that don't answer.
  returned: always, unless an option is wrong
  type: list
  elements: str
"""

from datetime import datetime
from typing import Callable

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of, wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.health import moved_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import shards_by_host
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment, journal
from ansible_collections.horaedb.cluster.plugins.module_utils.records.journal import Operation
from ansible_collections.horaedb.cluster.plugins.module_utils.records.operation_lock import Lost, OperationLock
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify


def conditions_of(params: dict, topology: Topology, check_mode: bool) -> verify.Conditions:
    """Build the conditions from the options. Raises ValueError."""
    if params["scope"] != verify.CLUSTER:
        for option in ("expect", "prove", "record"):
            if params[option]:
                raise ValueError("option %s needs scope: cluster, and scope is %s" % (option, params["scope"]))
    if params["timeout"] < 0 or params["stable"] < 1 or params["interval"] <= 0:
        raise ValueError("timeout must be 0 or more, stable 1 or more, and interval more than 0 seconds")
    for host in [*params["expect"], *([params["without"]] if params["without"] else [])]:
        if topology.node(host) is None:
            nodes = ", ".join(node.host for node in topology.nodes)
            raise ValueError("host %s (in expect or without) has no data node; the data nodes are %s" % (host, nodes))
    try:
        expect = {host: [int(shard) for shard in shards] for host, shards in params["expect"].items()}
    except (TypeError, ValueError):
        raise ValueError("option expect must map inventory hosts to lists of shard numbers, for example {db1: [0, 3]}") from None
    return verify.Conditions(
        topology,
        params["scope"],
        expect,
        params["without"],
        tuple(params["later"]),
        params["request_timeout"],
        check_mode,
        tuple(params["away"]),
        params["settled"],
    )


def run(module: AnsibleModule, conditions: verify.Conditions, clock: Callable[[], datetime]) -> dict:
    params, topology = module.params, conditions.topology
    ready = verify.wait_until_ready(conditions, params["timeout"], params["stable"], params["interval"])
    result = {"changed": False, "leader": ready.observation.leader, "proved": False, "record_written": False, "hung": [], "problems": list(ready.notes)}
    result["former_owners"] = list(moved_shards.former_owners(topology, ready.observation))
    elapsed = ready.elapsed
    if params["prove"] and not module.check_mode:
        user = params["login"] or {}
        login = (user["username"], user["password"] or "") if user.get("username") else None
        test = verify.write_and_read(topology, max(0.0, params["timeout"] - elapsed), params["interval"], login, params["flush_all"])
        elapsed += test.elapsed
        result["proved"] = True
        for note in test.notes:
            module.warn(note)
    if conditions.scope == verify.CLUSTER:
        result["assignment"] = {host: list(shards) for host, shards in shards_by_host(topology, ready.observation).items()}
    if params["record"]:
        result.update(record(module, conditions, ready))
    verify.refuse_damage(topology, ready.observation, params["damaged"])  # after the record, which a restore needs
    if params["operation"] and not module.check_mode:
        operation = Operation.from_dict(params["operation"])
        OperationLock(topology, params["request_timeout"], clock).release_lock(operation, journal.OK, "", params["before"], params["after"])
    return dict(result, elapsed=round(elapsed, 1))


def record(module: AnsibleModule, conditions: verify.Conditions, ready: verify.Ready) -> dict:
    restarted = set(module.params["restarted"])
    gave_away = set(moved_shards.gave_away(conditions.topology, ready.observation)) - restarted
    # A restart removes the node from this list, but check mode restarts nothing.
    gave_back = set(moved_shards.gave_back(conditions.topology, ready.observation)) - (restarted if module.check_mode else set())
    if gave_away | gave_back:
        module.warn(moved_shards.REMEDY % ", ".join(sorted(gave_away | gave_back)))
    if gave_away:
        return {}
    cluster = ready.observation.cluster
    current, recorded = verify.assignment_of(conditions.topology, ready.observation), cluster.record if cluster else None
    if current == recorded:
        return {}
    if not module.check_mode:
        verify.write_record(conditions.topology, ready.observation, current, conditions.request_timeout)
    key = assignment.key(conditions.topology.cluster)
    before, after = ("" if a is None else a.to_json(indent=1) + "\n" for a in (recorded, current if cluster else None))
    return {
        "changed": True,
        "record_written": True,
        "diff": {"before_header": key, "after_header": key, "before": before, "after": after},
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec=dict(
            options.ARGUMENTS,
            **options.CLOCK,
            scope={"type": "str", "choices": ["members", "nodes", "cluster"], "default": "cluster"},
            timeout={"type": "float", "default": verify.TIMEOUT},
            stable={"type": "int", "default": verify.STABLE},
            interval={"type": "float", "default": verify.INTERVAL},
            expect={"type": "dict", "default": {}},
            without={"type": "str"},
            later={"type": "list", "elements": "str", "default": []},
            away={"type": "list", "elements": "str", "default": []},
            settled={"type": "bool", "default": False},
            restarted={"type": "list", "elements": "str", "default": []},
            flush_all={"type": "bool", "default": True},
            prove={"type": "bool", "default": False},
            login={"type": "dict", "options": {"username": {"type": "str"}, "password": {"type": "str", "no_log": True}}},
            record={"type": "bool", "default": False},
            operation={"type": "dict"},
            before={"type": "dict", "default": {}},
            after={"type": "dict", "default": {}},
            damaged={"type": "dict", "default": {}},
        ),
        supports_check_mode=True,
    )
    try:
        conditions = conditions_of(module.params, options.topology_of(module.params), module.check_mode)
        clock = journal.clock(module.params["now"])
    except ValueError as error:
        module.fail_json(**wrong_option(error))
    try:
        result = run(module, conditions, clock)
    except verify.Failed as error:
        module.fail_json(**result_of(error))
    except Lost as error:
        module.fail_json(**result_of(error, "the cluster is complete, but %s"))
    except CallFailed as error:
        module.fail_json(**result_of(error, "the cluster is complete, but the end of the operation couldn't be recorded in its etcd: %s"))
    for note in result["problems"]:
        module.warn("%s. Without --check, the run would wait for this" % note)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
