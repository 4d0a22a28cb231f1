# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Preflight: build the model from the inventory, validate it, and compare it with the running cluster.

Import rarely needed modules inside the functions: Ansible compiles a collection's files again in each run, and status.yml has to be fast.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible import constants, context
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.action.show import preflight_refusal
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Finding, errors, merged, report, warnings
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import ClusterModel, build
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.monitoring import Monitoring
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.renamed import warn_former, with_current_names
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import HOSTS, Variables
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import model_rules, playbook_rules, settings_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState, by_host, with_former_places
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import shown_configurations

# Seconds. An election took 4 to 6 s, and 16 s after the leader was killed. Without a leader there is nothing to compare with.
SETTLE = 20
# The result if the cluster wasn't read.
UNREAD = {"lives": False, "leader": None, "hung": [], "down": [], "silent_nodes": [], "away": [], "former_owners": [], "lost": [], "resized": False}


class ActionModule(ActionBase):
    """Runs the static rules on the controller, and reads the running cluster from the host of the task in one execution."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        variables = task_vars or {}
        _validation, args = self.validate_argument_spec(
            {
                **HOSTS,
                "live": {"type": "bool", "default": True},
                "states": {"type": "dict", "default": {}},
                "deploy": {"type": "bool", "default": False},
                "variables": {"type": "bool", "default": False},
                "acquired_lock": {"type": "dict"},
                "operation": {"type": "bool", "default": False},
                "downtimes": {"type": "list", "elements": "str", "default": []},
                "seen_again": {"type": "list", "elements": "str", "default": []},
                "repair": {"type": "bool", "default": False},
                "restore": {"type": "bool", "default": False},
                "recover": {"type": "bool", "default": False},
                "only_stops": {"type": "bool", "default": False},
                "start_over": {"type": "bool", "default": False},
                "replaced": {"type": "list", "elements": "str", "default": []},
                "moved": {"type": "list", "elements": "str", "default": []},
                "storage": {"type": "dict", "default": {}},
                "connections": {"type": "dict", "default": {}},
                "users_files": {"type": "dict", "default": {}},
                "brief": {"type": "bool", "default": False},
                "configurations": {"type": "bool", "default": False},
            }
        )
        result = self._validate(args, variables, result)
        if args["brief"] and result.get("failed"):
            return {**preflight_refusal(result["msg"], variables), "warnings": result.get("warnings", [])}
        return result

    def _validate(self, args: dict[str, Any], variables: dict[str, Any], result: dict[str, Any]) -> dict[str, Any]:
        reader = Variables(self._task, variables, self._loader, collect=True)
        try:
            members, nodes = reader.hosts("horaemeta", args["members"]), reader.hosts("horaedb", args["nodes"])
            member_variables, node_variables = reader.of_members(members), reader.of_nodes(nodes)
            states = by_host(args["states"])
            model = build(member_variables, node_variables)
            model = replace(model, topology=with_former_places(model.topology, {host: state.runs for host, state in states.items()}))
            check_all = args["deploy"] or args["variables"]
            # If the lock was acquired before, these checks have already run.
            problems = [] if args["acquired_lock"] else self._input_findings(reader, member_variables, node_variables, model, check_all)
            # A repair installs nothing, so a pending or failed upgrade must not prevent it.
            if args["deploy"] and not args["acquired_lock"] and not args["repair"]:
                problems += self._artifact_findings(reader, members, nodes, states)
            monitoring_findings, result["monitoring"] = self._check_monitoring(reader, model)
            problems += monitoring_findings if check_all and not args["acquired_lock"] else []
        except AnsibleError as error:
            self._release_lock(args["acquired_lock"], variables)
            return dict(result, failed=True, msg=str(error))
        if reader.failed:
            from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import argument_specs

            model = replace(model, unreadable=argument_specs.failed_expressions(reader) + model.unreadable)
        # With unreadable values the rules would produce wrong findings.
        findings = model.unreadable or model_rules.findings(model_rules.TOPOLOGY, model.topology)
        findings = findings + settings_rules.problems(model, member_variables, node_variables, model.explained(findings))
        reported = {(host, finding.change) for finding in findings for host in finding.hosts}
        findings = findings + [finding for finding in problems if not finding.hosts or {(host, finding.change) for host in finding.hosts} - reported]
        # The other findings would be about values that the operator never chose.
        findings = [finding for state in states.values() for finding in playbook_rules.lacking_variables(state.host, state.lacking_variables)] or findings
        if args["configurations"] and not errors(findings):
            result["configurations"] = shown_configurations(model.topology, member_variables, node_variables)
        if errors(findings) or not args["live"]:
            self._release_lock(args["acquired_lock"], variables)
            return self._with_findings(dict(UNREAD, **result), model, findings)
        if args["operation"] and not args["acquired_lock"]:
            args["acquired_lock"] = self._acquire_lock(model, variables)
        info = args["acquired_lock"] or self._read_cluster(model, variables)
        if info.get("failed") or info.get("unreachable"):
            return dict(result, **info)
        from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import backup_rules, cluster_check, storage_rules

        observation = Observation.from_dict(info["observation"])
        storage_to_take = str(self._templar.template(with_current_names(variables).get(storage_rules.TAKE)) or "")
        forks = context.CLIARGS.get("forks") or constants.DEFAULT_FORKS
        members = plain(variables["__preflight_playbook"]["members"]) if variables.get("__preflight_caller") == "horaemeta" else {}
        run = cluster_check.Run(reader.play_hosts, "ansible_limit" in variables, forks, storage_to_take, members.get("now", ()), members.get("later", ()))
        verdict = cluster_check.check_cluster(model.topology, observation, states, args, run)
        access_findings, result["access"] = self._check_access(reader, model, states, observation, args, run.limited)
        result["monitored"] = [host for host, state in states.items() if result["monitoring"] or "exporter" in state.access]
        findings = findings + verdict.findings + access_findings
        repositories = {host: reader.of(host, {backup_rules.REPOSITORY: None})[backup_rules.REPOSITORY] for host in nodes if host in states}
        with_timers = [host for host in repositories if "backup" in states[host].access]
        result["backed_up"] = [host for host, repository in repositories.items() if repository or (repository == "" and host in with_timers)]
        findings += backup_rules.omitted_repository([host for host in with_timers if repositories[host] is None])
        if errors(findings):
            self._release_lock(args["acquired_lock"], variables)
        # A role may repeat preflight inside an operation, whose lock a later step releases.
        operation = info.get("operation") or (plain(variables.get("preflight_result", {}).get("operation")) if "__preflight_check" in variables else None)
        result.update(verdict.returned, operation=operation, **cluster_check.facts(model.topology, observation, reader.play_hosts))
        return self._with_findings(result, model, findings, verdict.unseen, info.get("warnings", ()))

    def _check_access(
        self, reader: Variables, model: ClusterModel, states: Mapping[str, HostState], observation: Observation, args: Mapping[str, Any], is_limited: bool
    ) -> tuple[list[Finding], dict[str, Any]]:
        """Return the findings about access that need the hosts or the cluster, and the result `access`."""
        from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import access_needs, access_rules

        hosts = access_needs.read_hosts(reader, model.topology, states)
        findings = access_rules.wrong_users_file(model.topology, args["users_files"])
        for name, host in hosts.items():
            findings += access_rules.omitted_protection(model.topology, states[name], host.wanted)
        if is_limited:
            findings += access_rules.limited_run(model.topology, {name: host.may_be_blocked for name, host in hosts.items()}, observation.is_running)
        return findings, access_needs.needs(model.topology, hosts)

    def _check_monitoring(self, reader: Variables, model: ClusterModel) -> tuple[list[Finding], dict[str, Any]]:
        """Return the findings about the monitoring, and the result `monitoring`."""
        monitoring = Monitoring.read(reader, model.topology.hosts)
        if model.unreadable or not (monitoring.servers or monitoring.values):
            return [], {}
        from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import monitoring_rules

        return monitoring_rules.check(reader, model.topology, monitoring)

    def _input_findings(self, reader: Variables, members: Mapping[str, Any], nodes: Mapping[str, Any], model: ClusterModel, check_all: bool) -> list[Finding]:
        """Find variables and files that would be ignored or misread. Without `check_all`, check only the inputs of status.yml."""
        from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import argument_specs

        if not check_all:
            return argument_specs.input_problems(reader, reader.play_hosts[:1], "horaedb_cluster_status_")
        from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import (
            access_rules,
            assignment_rules,
            backup_rules,
            hook_rules,
            inventory_rules,
        )

        names = {host: reader.names(host) for host in dict.fromkeys((*members, *nodes))}
        findings = inventory_rules.file_problems(reader.inventory, reader.groups, list(names)) + argument_specs.problems(reader, list(members), list(nodes))
        findings += hook_rules.problems(reader, [host for host in names if host in reader.play_hosts])
        if not model.unreadable:
            values = {host: {**members.get(host, {}), **nodes.get(host, {}), **reader.of(host, access_rules.VARIABLES)} for host in names}
            findings += access_rules.problems(model.topology, values)
            findings += backup_rules.wrong_settings(model.topology, {host: reader.of(host, backup_rules.VARIABLES) for host in nodes})
        assignment = reader.of(reader.play_hosts[0], {"horaedb_assignment_file": None})["horaedb_assignment_file"]
        if assignment and not model.unreadable:
            findings += assignment_rules.wrong_assignment(model.topology, str(assignment))
        return findings + inventory_rules.problems(names, reader.groups, {role: reader.group(role) for role in ("horaemeta", "horaedb")})

    def _artifact_findings(self, reader: Variables, members: list[str], nodes: list[str], states: Mapping[str, HostState]) -> list[Finding]:
        from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import artifact_rules

        return artifact_rules.problems(reader, members, nodes, self._find_needle, states)

    def _read_cluster(self, model: ClusterModel, variables: dict[str, Any]) -> dict[str, Any]:
        from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import reading

        options = {"topology": model.topology.to_dict(), "settle": SETTLE}
        return reading.read_cluster(self, options, variables)

    def _acquire_lock(self, model: ClusterModel, variables: dict[str, Any]) -> dict[str, Any]:
        """Run the action `operation`, for playbooks that use the former option `operation`."""
        warn_former("The option operation of horaedb.cluster.topology_check", "horaedb.cluster.operation with state=begun, and the option acquired_lock")
        task = self._task.copy()
        task.args = {"state": "begun", "topology": model.topology.to_dict()}
        action = self._shared_loader_obj.action_loader.get(
            "horaedb.cluster.operation",
            task=task,
            connection=self._connection,
            play_context=self._play_context,
            loader=self._loader,
            templar=self._templar,
            shared_loader_obj=self._shared_loader_obj,
        )
        return dict(action.run(task_vars=variables))

    def _release_lock(self, lock: dict[str, Any] | None, variables: dict[str, Any]) -> None:
        """Release the lock without a journal entry, because a refused run has changed nothing."""
        if not lock or not lock.get("operation"):
            return
        options = {"state": "dropped", "topology": lock["topology"], "operation": lock["operation"]}
        if Observation.from_dict(lock["observation"]).silent:
            # The lock is a file on the host. If a firewall drops packets, the default timeout costs 2 s for each member.
            options["request_timeout"] = 0.3
        self._execute_module(module_name="horaedb.cluster.operation", module_args=options, task_vars=variables)

    def _with_findings(
        self, result: dict[str, Any], model: ClusterModel, findings: list[Finding], unseen: Sequence[Finding] = (), messages: Sequence[str] = ()
    ) -> dict[str, Any]:
        findings = model.explained(merged(findings))
        result.update(
            changed=False,
            findings=[finding.to_dict() for finding in findings],
            unseen=[host for finding in unseen for host in finding.hosts],
        )
        result["warnings"] = list(messages) + [finding.sentence() for finding in warnings(findings)]
        if errors(findings):
            result.pop("monitoring", None)
            result.update(failed=True, msg=report(errors(findings)))
        else:
            # Omit the topology from a refusal. Its hundred lines would hide the message.
            result["topology"] = model.topology.to_dict()
            result["topology_json"] = json.dumps(result["topology"])
            result["remote"] = [node.host for node in model.topology.nodes if node.remote]
        return result
