#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: operation
short_description: "Internal: manage the operation lock and the journal"
version_added: 0.2.0
description:
  - V(begun) reads the cluster, acquires the lock and creates the journal entry. V(step) renews the lock and records O(name).
  - V(ended) closes the entry and releases the lock. With O(result=failed) it doesn't fail if etcd is unreachable.
  - V(dropped) deletes the entry and releases the lock, for an operation that was refused before any change.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.cluster, horaedb.cluster.clock, horaedb.cluster.internal]
options:
  state: {description: The step., type: str, choices: [begun, step, ended, dropped], required: true}
  operation: {description: RV(operation). The action plugin sets it for O(state=begun)., type: dict}
  name: {description: Description of the next step., type: str}
  result: {description: Result of the operation., type: str, choices: [ok, failed], default: ok}
  reason: {description: "Cause of the failure, without secrets.", type: str, default: ""}
  before: {description: "The daemons before the operation, as inventory host to daemon to C(version) and C(generation).", type: dict, default: {}}
  after: {description: "The current daemons, in the same form.", type: dict, default: {}}
  ttl: {description: Seconds until the lock expires if it isn't renewed., type: int, default: 600}
  settle: {description: Seconds to wait for a leader while a quorum of the members answers., type: float, default: 20}
  take_over: {description: Ids of operations whose locks are taken over., type: list, elements: str, default: []}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
host: {description: The inventory host from which the lock was acquired., returned: success with O(state=begun), type: str}
kind: {description: "V(option), V(lock.held), V(lock.lost) or V(call.*).", returned: failure, type: str}
operation: {description: "The fields of the class C(Operation), for later tasks.", returned: success, type: dict}
holder: {description: "The operation that holds the lock, in the form of RV(operation).", returned: when it is refused, type: dict}
observation: {description: "The state of the cluster, as returned by M(horaedb.cluster.cluster_info).", returned: for O(state=begun), type: dict}
topology: {description: "O(topology), for tasks that release the lock.", returned: for O(state=begun), type: dict}
"""

from datetime import datetime
from typing import Callable

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Patience
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of, wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.health import moved_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import settled
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.hung import Cure
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal, operation_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.records.journal import Operation
from ansible_collections.horaedb.cluster.plugins.module_utils.records.operation_lock import OperationLock

FREE = "The cluster's lock is free."
TAKEN_OVER = "Another run has taken over the cluster's lock. Wait until it ends."
JOURNAL_UNREACHABLE = (
    "The journal couldn't be written: %s. If the lock still exists, the next run from this controller takes it over. For other controllers it expires "
    "%d minutes after its last step."
)


def acquire_lock(module: AnsibleModule, topology: Topology, operation: Operation) -> dict:
    """Read the cluster and acquire the lock. The state of the cluster determines where the lock is."""
    params = module.params
    observation = settled(topology, params["request_timeout"], params["settle"])
    result = {"observation": observation.to_dict(), "topology": topology.to_dict()}
    lock = OperationLock(topology, params["request_timeout"])
    if module.check_mode:
        try:
            lock.refuse_others(operation, observation.is_running, params["take_over"])
        except operation_lock.Held as held:
            module.warn("without --check, this run would be refused: %s" % held)
        return {**result, "operation": operation.to_dict(), "msg": "check mode acquires no lock"}
    held = lock.acquire_lock(operation, observation.is_running, params["ttl"], params["take_over"])
    # Data nodes that are down may return at any time from now on. The other nodes have their shards and would return them.
    if observation.leader:
        moved_shards.note_return(topology, observation.silent_nodes, params["request_timeout"], Patience())
    # No table is reachable until another member leads, so move the leadership now. The hung member is ended on its own host after preflight.
    transfer_note = Cure(topology, params["request_timeout"]).act(observation) if observation.hung else None
    return {**result, "operation": held.to_dict(), "msg": "; ".join(filter(None, ["%s begins" % held.what, transfer_note]))}


def renew_or_release_lock(module: AnsibleModule, topology: Topology, operation: Operation, clock: Callable[[], datetime]) -> dict:
    params = module.params
    result = {"operation": operation.to_dict(), "msg": "check mode writes nothing"}
    if module.check_mode:
        return dict(result, msg=closing_message(operation, params, "")) if params["result"] != journal.OK else result
    lock = OperationLock(topology, params["request_timeout"], clock)
    if params["state"] == "step":
        lock.renew_lock(operation, params["name"], params["ttl"])
        return dict(result, msg=params["name"])
    if params["state"] == "dropped":
        lock.release_unused_lock(operation)
        return dict(result, msg="%s was refused" % operation.what)
    free = lock.release_lock(operation, params["result"], params["reason"], params["before"], params["after"])
    return dict(result, msg=closing_message(operation, params, FREE if free else TAKEN_OVER))


def closing_message(operation: Operation, params: dict, lock_message: str) -> str:
    if params["result"] == journal.OK:
        return "%s is done" % operation.what
    return journal.epilogue(operation, params["reason"], params["before"], params["after"], lock_message)


def main() -> None:
    module = AnsibleModule(
        argument_spec=dict(
            options.ARGUMENTS,
            **options.CLOCK,
            state={"type": "str", "choices": ["begun", "step", "ended", "dropped"], "required": True},
            operation={"type": "dict"},
            name={"type": "str"},
            result={"type": "str", "choices": ["ok", "failed"], "default": "ok"},
            reason={"type": "str", "default": ""},
            before={"type": "dict", "default": {}},
            after={"type": "dict", "default": {}},
            ttl={"type": "int", "default": operation_lock.TTL},
            settle={"type": "float", "default": 20},
            take_over={"type": "list", "elements": "str", "default": []},
        ),
        required_if=[("state", "step", ["name"])],
        supports_check_mode=True,
    )
    params = module.params
    try:
        topology = options.topology_of(params)
        operation = Operation.from_dict(params["operation"] or {})
        clock = journal.clock(params["now"])
    except ValueError as error:
        module.fail_json(**wrong_option(error))
    except TypeError:
        module.fail_json(**wrong_option(ValueError("option operation must be the value `operation` that state=begun returned")))
    try:
        begins = params["state"] == "begun"
        result = acquire_lock(module, topology, operation) if begins else renew_or_release_lock(module, topology, operation, clock)
    except (operation_lock.Held, operation_lock.Lost) as error:
        module.fail_json(**result_of(error))
    except CallFailed as error:
        if params["result"] == journal.OK:
            module.fail_json(**result_of(error, "the lock and the journal in the cluster's etcd can't be reached: %s"))
        # The cause of the failure may also prevent this record.
        result = {"changed": False, "msg": closing_message(operation, params, JOURNAL_UNREACHABLE % (error, params["ttl"] // 60))}
    module.exit_json(**{"changed": not module.check_mode, **result})


if __name__ == "__main__":
    main()
