# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Validate the inventory, and compare it with the running cluster. plugin_utils/preflight/stages.py has the stages."""

from __future__ import annotations

import json
from collections.abc import Mapping
from functools import partial
from typing import Any

from ansible import constants, context
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.action.operation import drop_lock
from ansible_collections.horaedb.cluster.plugins.action.show import preflight_refusal
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Finding, errors, merged, report, warnings
from ansible_collections.horaedb.cluster.plugins.plugin_utils import ansible_internals
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import ClusterModel
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.renamed import warn_former, with_current_names
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import HOSTS, Variables
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import (
    artifact_rules,
    cluster_check,
    stages,
    storage_rules,
)
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import shown_configurations

# Seconds. An election took 4 to 6 s, and 16 s after the leader was killed. Without a leader there is nothing to compare with.
SETTLE = 20
# The result if the cluster wasn't read.
UNREAD: dict[str, Any] = {
    "lives": False, "leader": None, "hung": [], "down": [], "silent_nodes": [], "away": [], "former_owners": [], "lost": [], "resized": False
}
OPTIONS = {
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


class ActionModule(ActionBase):
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        variables = task_vars or {}
        _validation, options = self.validate_argument_spec(OPTIONS)
        result.update(self._validate(options, variables))
        if options["acquired_lock"] and (result.get("failed") or not options["live"]):
            drop_lock(partial(self._execute_module, "horaedb.cluster.operation", task_vars=variables), options["acquired_lock"])
        if options["brief"] and result.get("failed"):
            return {**preflight_refusal(result["msg"], variables), "warnings": result.get("warnings", [])}
        return result

    def _validate(self, options: dict[str, Any], variables: dict[str, Any]) -> dict[str, Any]:
        try:
            site = stages.read_site(Variables(self._task, variables, self._loader, collect=True), options)
            monitoring_findings, monitoring = stages.check_monitoring(site)
            input_findings = self._check_inputs(site, options, monitoring_findings)
        except AnsibleError as error:
            return {"failed": True, "msg": str(error)}

        findings = stages.check_model(site, input_findings)
        result = {**UNREAD, "unseen": [], "warnings": [], "monitoring": monitoring}
        if options["configurations"] and not errors(findings):
            result["configurations"] = shown_configurations(site.model.topology, site.members, site.nodes)
        if errors(findings) or not options["live"]:
            return _with_findings(result, site.model, findings)

        info = options["acquired_lock"] or self._read_cluster(site.model, options, variables)
        if info.get("failed") or info.get("unreachable"):
            return dict(info)
        observation = Observation.from_dict(info["observation"])
        cluster_findings, fields = stages.check_cluster(site, observation, options, self._this_run(site.reader, variables), monitoring)
        # A role may repeat preflight inside an operation, whose lock a later step releases.
        operation = info.get("operation") or (plain(variables.get("preflight_result", {}).get("operation")) if "__preflight_check" in variables else None)
        result.update(fields, operation=operation, warnings=info.get("warnings", ()))
        return _with_findings(result, site.model, findings + cluster_findings)

    def _check_inputs(self, site: stages.Site, options: Mapping[str, Any], monitoring_findings: list[Finding]) -> list[Finding]:
        if options["acquired_lock"]:  # They were checked before the lock.
            return []
        if not (options["deploy"] or options["variables"]):
            return stages.check_status_inputs(site)
        findings = stages.check_inputs(site)
        # A repair installs nothing, so a pending or failed upgrade must not prevent it.
        if options["deploy"] and not options["repair"]:
            findings += artifact_rules.problems(site.reader, list(site.members), list(site.nodes), self._find_needle, site.states)
        return findings + monitoring_findings

    def _read_cluster(self, model: ClusterModel, options: dict[str, Any], variables: dict[str, Any]) -> dict[str, Any]:
        request = {"topology": model.topology.to_dict()}
        if not options["operation"]:
            return dict(self._execute_module("horaedb.cluster.cluster_info", {**request, "settle": SETTLE}, task_vars=variables))
        warn_former("The option operation of horaedb.cluster.topology_check", "horaedb.cluster.operation with state=begun, and the option acquired_lock")
        lock = ansible_internals.run_action(self, "horaedb.cluster.operation", {**request, "state": "begun"}, variables)
        options["acquired_lock"] = lock
        return lock

    def _this_run(self, reader: Variables, variables: Mapping[str, Any]) -> cluster_check.Run:
        storage_to_take = str(self._templar.template(with_current_names(variables).get(storage_rules.TAKE)) or "")
        forks = context.CLIARGS.get("forks") or constants.DEFAULT_FORKS
        members = plain(variables["__preflight_playbook"]["members"]) if variables.get("__preflight_caller") == "horaemeta" else {}
        return cluster_check.Run(reader.play_hosts, "ansible_limit" in variables, forks, storage_to_take, members.get("now", ()), members.get("later", ()))


def _with_findings(result: dict[str, Any], model: ClusterModel, findings: list[Finding]) -> dict[str, Any]:
    findings = model.explained(merged(findings))
    result.update(changed=False, findings=[finding.to_dict() for finding in findings])
    result["warnings"] = [*result["warnings"], *(finding.sentence() for finding in warnings(findings))]
    if errors(findings):
        # A refusal has neither this plan nor the topology, whose hundred lines would hide the message.
        del result["monitoring"]
        return dict(result, failed=True, msg=report(errors(findings)))
    topology = model.topology.to_dict()
    return dict(result, topology=topology, topology_json=json.dumps(topology), remote=[node.host for node in model.topology.nodes if node.remote])
