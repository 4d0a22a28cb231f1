# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Check one host with a shell command, and refuse it if nothing could be deployed there."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.action.show import preflight_refusal
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.places import NFT
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import report
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.service import container
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.access import DEFAULTS as ACCESS_DEFAULTS
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.access import Access
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import build
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import HOSTS, Variables
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.controller_run import starts_own_playbook
from ansible_collections.horaedb.cluster.plugins.plugin_utils.playbook import record
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import (
    current_rules,
    host_rules,
    host_script,
    host_state,
    placement_rules,
    recorded_variables,
    run_rules,
)
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import output
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote.packages import FIREWALL_PACKAGE


def _packages(daemons: Sequence[Mapping[str, Any]], several_members: bool, access: Access) -> list[tuple[str, str]]:
    """Return the packages that the roles need on this host, each with a path that it provides."""
    packages = [(FIREWALL_PACKAGE, NFT)] if access.firewall else []
    for variables in daemons:
        has_meta_proxy = several_members and variables.get("horaedb_meta_endpoint") == "proxy"
        if has_meta_proxy or (access.has_tls and "meta_proxy_package" in variables):
            packages.append((str(variables["meta_proxy_package"]), str(variables["meta_proxy_executable"])))
        for role in ("horaemeta", "horaedb"):
            engine = container.ENGINES.get(str(variables.get(role + "_install_method")))
            # If several packages provide the same path, a distribution only needs the first.
            packages += [(name, path) for path, name in {path: name for name, path in reversed(engine.packages)}.items()] if engine else []
    return sorted(set(packages))


class ActionModule(ActionBase):
    """Runs one shell command on the host and nothing else. Only reads, so check mode makes no difference."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        variables = task_vars or {}
        _validation, args = self.validate_argument_spec(
            {
                **HOSTS,
                "host": {"type": "str"},
                "topology": {"type": "dict"},
                "packages": {"type": "bool", "default": False},
            }
        )
        host = args["host"] or variables["inventory_hostname"]
        reader = Variables(self._task, variables, self._loader)
        strategy_findings = list(run_rules.strategy(reader.strategy))
        if strategy_findings:
            return dict(result, failed=True, msg=report(strategy_findings))
        try:
            members = [name for name in reader.hosts("horaemeta", args["members"]) if name == host]
            nodes = [name for name in reader.hosts("horaedb", args["nodes"]) if name == host]
            member_variables, node_variables = reader.of_members(members), reader.of_nodes(nodes)
            topology = build(member_variables, node_variables).topology
            several_members = len(reader.hosts("horaemeta", args["members"])) > 1
            access = Access.from_variables(reader.of(host, ACCESS_DEFAULTS))
            python = str(reader.of(host, {"ansible_python_interpreter": None})["ansible_python_interpreter"] or "python3")
        except AnsibleError as error:
            return dict(result, failed=True, msg=str(error))
        member_paths = [member.data_dir + "/etcd" for member in topology.members if member.data_dir]
        node_paths = sorted({path for node in topology.nodes for path in (node.store_dir, node.wal_dir) if path})
        if python.startswith("auto"):
            python = "python3"
        try:
            packages = _packages([*member_variables.values(), *node_variables.values()], several_members, access) if args["packages"] else []
            links = placement_rules.directories(topology)
            script = host_script.script(python, member_paths, node_paths, placement_rules.data_and_logs(topology), packages, links)
            script += host_script.folders_script(topology, host) + "".join(map(host_script.sizing_script, topology.nodes))
            if access.firewall and args["topology"]:
                script += current_rules.script(python, Topology.from_dict(args["topology"]), host)
            # Standard input prevents a terminal, as for every module with pipelining. sudo must work without one.
            in_data = b"\n" if self._connection.is_pipelining_enabled() else None
            command_result = self._low_level_execute_command(output.framed(script + record.SCRIPT), executable="/bin/sh", in_data=in_data)
        except AnsibleConnectionFailure as error:
            # Raise the same error type, so that Ansible reports the host as unreachable.
            raise AnsibleConnectionFailure(report(host_rules.unreachable(host, str(error)))) from None
        except AnsibleError as error:
            return dict(result, failed=True, msg=report(host_rules.not_root_by_become(host, str(error))))
        try:
            stdout = output.output_of(command_result)
        except output.NoOutput as error:
            return dict(result, failed=True, msg=report(host_rules.no_shell(host, str(error), error.remedy)))
        state, entries = host_state.parse(host, stdout), record.parse(stdout)
        if entries or not starts_own_playbook():
            result.update(recorded_variables.compare(self._task, variables, host, ["horaemeta"] * len(members) + ["horaedb"] * len(nodes), entries))
            state = replace(state, lacking_variables=result.pop("lacking_variables"))
        # The results of takeover.yml's examination.
        former = {daemon: plain(variables["__former_" + daemon].get("runs")) for daemon in ("horaemeta", "horaedb") if "__former_" + daemon in variables}
        if any(former.values()) and host == variables["inventory_hostname"]:
            state = replace(state, runs={**state.runs, **{daemon: runs for daemon, runs in former.items() if runs}}, is_taken_over=True)
        findings = host_rules.problems(state, python)
        result.update(changed=False, state=state.to_dict())
        if findings:
            result.update(preflight_refusal(report(findings), variables))
        return result
