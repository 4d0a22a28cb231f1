# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Test the connections between the hosts of a cluster with one command on each host."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import connections
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote.output import NoOutput, framed, output_of


class ActionModule(ActionBase):
    """Uses a command instead of a module, which would need six more ssh commands per host with Ansible's default settings."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec(
            {
                "topology": {"type": "dict", "required": True},
                "host": {"type": "str", "required": True},
                "state": {"type": "str", "choices": ["listening", "connected", "addresses"]},
                "callers": {"type": "list", "elements": "str", "default": []},
                "held": {"type": "dict", "default": {}},
                "running": {"type": "list", "elements": "str", "default": []},
                "timeout": {"type": "float", "default": 10},
            }
        )
        topology, host = Topology.from_dict(args["topology"]), args["host"]
        self._python = self._interpreter(task_vars or {})
        try:
            if args["state"] == "listening":
                return dict(result, changed=False, **self._listen(topology, host, args["callers"]))
            if args["state"] == "connected":
                return dict(result, changed=False, **self._connect(topology, host, args["held"], args["running"]))
            if args["state"] == "addresses":
                return dict(result, changed=False, addresses=self._output_of(connections.addresses_command(self._python, topology, host))["addresses"])
            return dict(result, changed=False, **self._both(topology, host, args["timeout"]))
        except NoOutput as error:
            return dict(result, failed=True, msg="the connection test didn't run on %s: %s. %s" % (host, error, error.remedy))
        except ValueError as error:
            return dict(result, failed=True, msg="the connection test failed on %s: %s" % (host, error))

    def _interpreter(self, variables: Mapping[str, Any]) -> str:
        """Return the configured interpreter, or python3, because a search would need another command."""
        try:
            python = str(self._templar.template(variables.get("ansible_python_interpreter")) or "auto")
        except AnsibleError:
            python = "auto"
        return "python3" if python.startswith("auto") else python

    def _listen(self, topology: Topology, host: str, callers: list[str]) -> dict[str, Any]:
        output = self._output_of(connections.listen_command(self._python, topology, host, callers))
        return {"held": output["held"], "taken": output["taken"]}

    def _connect(self, topology: Topology, host: str, held: Mapping[str, Sequence[int]], listening: Sequence[str]) -> dict[str, Any]:
        output = self._output_of(connections.connect_command(self._python, topology, host, held, listening))
        unreached = connections.unreached(topology, host, output["reasons"])
        return {"tried": len(output["reasons"]), "unreached": unreached, "address": next(iter(output["addresses"]), "")}

    def _both(self, topology: Topology, host: str, timeout: float) -> dict[str, Any]:
        """Listen and connect in one task, as in release 0.5.0. All hosts run it at the same time, so the test is repeated until the others listen."""
        deadline = time.monotonic() + timeout
        listening = self._listen(topology, host, list(topology.hosts))
        while True:
            result = self._connect(topology, host, {}, topology.hosts)
            if not result["unreached"] or time.monotonic() > deadline:
                return {**result, "taken": listening["taken"]}

    def _output_of(self, command: str) -> Mapping[str, Any]:
        return connections.parse(output_of(self._low_level_execute_command(framed(command))))
