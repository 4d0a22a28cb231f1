# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Compare the variables of this run with a host's record of the variables that came from a playbook."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.horaedb.cluster.plugins.plugin_utils import ansible_internals
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import STATE
from ansible_collections.horaedb.cluster.plugins.plugin_utils.playbook import record
from ansible_collections.horaedb.cluster.plugins.plugin_utils.playbook.calls import ROLE, Call
from ansible_collections.horaedb.cluster.plugins.plugin_utils.playbook.host_values import LASTING_INPUTS, HostValues, options_of, owners


def compare(task: Any, task_vars: Mapping[str, Any], host: str, daemons: Sequence[str], entries: Mapping[str, record.Entry]) -> dict[str, Any]:
    """Return the `lacking_variables`, the `awaited_variables` that a later role may still get, and the new `variable_records` by daemon."""
    manager = ansible_internals.variable_manager(task_vars["hostvars"])
    names = {daemon: [*options_of([daemon]), *LASTING_INPUTS[daemon]] for daemon in daemons}
    host_values = HostValues(manager, host, {name for daemon in daemons for name in names[daemon]})
    state = ansible_internals.inventory(manager).get_host(host).vars.get(STATE, {})
    task_values, failing = host_values.set_by(Call("", task, task.get_play(), ansible_internals.loader(manager).get_basedir()))
    decided = {name: state["values"][name] for name in state.get("decided", ())}
    caller = task_vars.get(ROLE)
    values = {**task_values, **decided} if caller else {**decided, **task_values}
    entries = {name: entry for name, entry in entries.items() if any(name in daemon_names for daemon_names in names.values())}
    lacking = record.lacking(entries, host_values.inventory, [*values, *failing])
    awaited = [name for name in lacking if caller and entries[name].is_late and owners().get(name, caller) != caller]
    inventory = host_values.with_defaults()
    # -e is for a single run, so it adds no entry.
    differing = [name for name, value in values.items() if value != inventory.get(name) and (name in entries or name not in host_values.extra)]
    updated = record.updated(entries, [*differing, *awaited], host_values.inventory, state.get("late", ()))
    return {
        "lacking_variables": [name for name in lacking if name not in awaited],
        "awaited_variables": awaited,
        "variable_records": {daemon: record.files(daemon, {name: updated[name] for name in names[daemon] if name in updated}) for daemon in daemons},
    }
