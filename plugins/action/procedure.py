# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Collect the context of a procedure from this run, and run the procedure on its host (plugins/module_utils/procedures)."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any

from ansible import constants
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars
from ansible_collections.horaedb.cluster.plugins.action.operation import continue_operation
from ansible_collections.horaedb.cluster.plugins.action.show import TEXT_CALLBACKS
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import role_results
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import Variables, defaults
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.run_state import RunState
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.worker import end_with_the_run
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote.packages import install_package

ROLES = ("horaemeta", "horaedb", "meta_proxy")
LIMITS = ("ready_timeout", "stop_timeout", "keep_generations")
# The fields of a daemon's result that are still true after a procedure that didn't start it.
DAEMON_STATE = ("generation", "stale", "before", "after")
DOWNGRADE = "horaedb_cluster_allow_downgrade"
# These procedures only work on files, so a play may run them without preflight.
WITHOUT_CLUSTER = ("remove_data", "copy_the_rest", "run_backup")
NO_CLUSTER = Topology("", "static", 0, 0, "", "", 0, (), ())


class ActionModule(ActionBase):
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        end_with_the_run()
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, task_vars)
        state = RunState(variables, self._templar.template)
        options = {"host": variables["inventory_hostname"], **self._task.args}
        options.update(
            topology=options.get("topology") or (NO_CLUSTER.to_dict() if options["name"] in WITHOUT_CLUSTER else state.topology()),
            operation=plain(state.preflight.get("operation")),
            now=state.now(),
            context=self._context(state, options["host"], variables),
        )
        module, lock_module = (partial(self._execute_module, "horaedb.cluster." + name, task_vars=variables) for name in ("procedure", "operation"))
        while True:
            result.update(continue_operation(module, lock_module, options))
            if result.get("messages") and constants.DEFAULT_STDOUT_CALLBACK in TEXT_CALLBACKS:
                Display().display("\n".join(result["messages"]))
            if "again" not in result:
                break
            options["progress"] = result.pop("again")
        for package in result.get("packages", ()):
            installation = install_package(self, package, variables)
            if installation.get("failed"):
                return dict(installation, msg="%s needs the package %s, which can't be installed: %s" % (options["host"], package, installation.get("msg")))
            result["changed"] = True
        # The roles register this result in place of their daemon's, from which the journal takes the versions.
        daemons = result.pop("daemons", options["context"]["daemons"])
        if "member" in options["name"]:
            return {**daemons["horaemeta"], **result}
        return {**daemons["horaedb"], "meta_proxy": daemons["meta_proxy"], **result}

    def _context(self, state: RunState, host: str, variables: Mapping[str, Any]) -> dict[str, Any]:
        reader = Variables(self._task, variables, self._loader)

        def numbers(role: str, names: tuple[str, ...]) -> dict[str, int]:
            options = {name: value for name, value in defaults(role).items() if name.removeprefix(role + "_") in names}
            return {name.removeprefix(role + "_"): int(float(value)) for name, value in reader.of(host, options).items()}

        operation = numbers("operation", ("timeout", "lock_ttl"))
        results = role_results.daemon_results(variables["hostvars"], [host])[host]
        return {
            "limits": {role: numbers(role, LIMITS) for role in ROLES},
            "daemons": {role: {name: value for name, value in results[role].items() if name in DAEMON_STATE} for role in ROLES},
            "allow_downgrade": boolean(reader.of(host, {DOWNGRADE: False})[DOWNGRADE] or False),
            "wait_timeout": operation["timeout"],
            "forced_timeout": operation["timeout"] if "operation_timeout" in load_extra_vars(self._loader) else None,
            "lock_ttl": operation["lock_ttl"],
            "had_quorum": state.preflight.get("lives", True),
            "was_down": host in state.preflight.get("down", ()),
            "away": [*state.preflight.get("away", ()), *state.value("operation_away", ())],
            "play_hosts": state.hosts,
            "restarted_nodes": state.restarted_nodes(),
        }
