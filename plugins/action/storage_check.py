# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read a data node's storage settings from its variables, test them on the host, and keep secrets out of all output."""

from __future__ import annotations

import time
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import build
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import Variables
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import horaedb_config

MODULE = "horaedb.cluster.storage_check"


class ActionModule(ActionBase):
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        variables = task_vars or {}
        # Validate here, because the module would return all options including secrets with an error.
        _validation, args = self.validate_argument_spec(
            {
                "object_store": {"type": "dict"},
                "wal": {"type": "dict"},
                "environment": {"type": "dict"},
                "refuse": {"type": "bool", "default": True},
                "claim": {"type": "dict"},
                "timeout": {"type": "float", "default": 5.0},
            }
        )
        reader, host = Variables(self._task, variables, self._loader), variables["inventory_hostname"]
        try:
            if args["object_store"] is None and args["wal"] is None:
                args.update(self._tables(reader, host))
            if args["environment"] is None:
                args["environment"] = self._environment(reader, host)
        except (AnsibleError, ValueError) as error:
            return dict(result, failed=True, msg=str(error))
        # Without this setting, Ansible logs every option including secrets to the host's journal. no_log of AnsibleModule doesn't prevent it.
        quiet_vars = dict(variables, ansible_no_target_syslog=True)
        result.update(self._execute_module(module_name=MODULE, module_args=args, task_vars=quiet_vars))
        result.pop("invocation", None)
        host_time = result.pop("time", None)
        if host_time is not None and isinstance(result.get("storage"), dict):
            result["storage"]["offset"] = round(host_time - time.time(), 1)
        return result

    def _tables(self, reader: Variables, host: str) -> dict[str, Any]:
        """Return the tables as in the configuration file, with horaedb_settings merged over the two variables."""
        values = reader.of_nodes([host])
        host_values = values[host]
        topology = build({}, values).topology
        settings = (host_values["horaedb_settings"], host_values["horaedb_object_store"], host_values["horaedb_wal"])
        analytic = horaedb_config(topology, host, *settings).get("analytic") or {}
        return {"object_store": (analytic.get("storage") or {}).get("object_store") or {}, "wal": analytic.get("wal") or {}}

    def _environment(self, reader: Variables, host: str) -> dict[str, str]:
        environment = reader.of(host, {"horaedb_environment": {}})["horaedb_environment"] or {}
        if not isinstance(environment, dict):
            raise AnsibleError("horaedb_environment of host %s isn't a dictionary. Write one variable a line, such as HTTPS_PROXY: http://proxy:3128." % host)
        return environment
