# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Acquire the operation lock for this run of ansible-playbook, and take over locks of interrupted runs on this machine."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.records.journal import Operation
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.renamed import with_current_names
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.controller_run import is_over, this_run

# Runs a module with `module_args` and returns its result.
Module = Callable[..., dict[str, Any]]


class ActionModule(ActionBase):
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        variables = task_vars or {}
        module = partial(self._execute_module, module_name="horaedb.cluster.operation", task_vars=variables)
        options = dict(self._task.args)
        if options.get("state") != "begun":
            return dict(result, **continue_operation(module, module, options))
        take_over = options.pop("take_over", None) or self._lock_to_break(variables)
        lock_result = acquire_lock(module, options, [take_over] if isinstance(take_over, str) else take_over)
        # Before a cluster exists, the lock is a file on this host.
        return dict(result, **lock_result, host=self._task.delegate_to or variables["inventory_hostname"])

    def _lock_to_break(self, variables: Mapping[str, Any]) -> list[str]:
        """Return the ID of the lock that the operator wants to take over."""
        value = with_current_names(variables).get("horaedb_cluster_break_lock")
        return [str(self._templar.template(value))] if value else []


def continue_operation(module: Module, lock_module: Module, options: Mapping[str, Any]) -> dict[str, Any]:
    """Continue an operation. If it began before the cluster was running, etcd may contain the lock of an earlier, interrupted run. Take that lock over."""
    result = module(module_args=options)
    holder = Operation.from_dict(result["holder"]) if result.get("failed") and result.get("holder") else None
    # A later run has taken over from this one, and its changes must not be undone.
    if holder is None or holder.since >= options["operation"]["since"] or not is_over(holder):
        return result
    # Keep the identity of this operation, because a new one would add a journal entry.
    takeover = lock_module(module_args={"state": "begun", "topology": options["topology"], "operation": options["operation"], "take_over": [holder.id]})
    return takeover if takeover.get("failed") else module(module_args=options)


def acquire_lock(module: Module, options: Mapping[str, Any], take_over: Sequence[str]) -> dict[str, Any]:
    """Acquire the lock. Repeat this for each lock of an interrupted run on this machine.

    There may be two: a file on the host from the time before the cluster existed, and a key in etcd.
    """
    ids, messages = list(take_over), []
    while True:
        result = module(module_args=dict(options, operation=this_run().to_dict(), take_over=ids))
        holder = Operation.from_dict(result["holder"]) if result.get("failed") and result.get("holder") else None
        if holder is None or holder.id in ids or not is_over(holder):
            return dict(result, warnings=[*result.get("warnings", ()), *messages]) if messages else result
        ids.append(holder.id)
        messages.append("%s was interrupted, and its process is gone: its lock is taken over" % holder)


def drop_lock(module: Module, lock: Mapping[str, Any]) -> None:
    """Release the lock without a journal entry, because a refused run has changed nothing. `lock`: the result of acquire_lock."""
    if lock.get("failed") or not lock.get("operation"):
        return
    options = {"state": "dropped", "topology": lock["topology"], "operation": lock["operation"]}
    if Observation.from_dict(lock["observation"]).silent:
        # The lock is a file on the host. If a firewall drops packets, the default timeout costs 2 s for each member.
        options["request_timeout"] = 0.3
    module(module_args=options)
