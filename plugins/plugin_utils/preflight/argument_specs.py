# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Check the variables of all hosts against the roles' argument_specs, before the first host is changed.

Ansible's own validation needs a task for each role and host, and checks the data nodes after the members have been deployed.
"""

from __future__ import annotations

import functools
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.module_utils.common.yaml import yaml_load
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Faults, Finding, rule
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import value_type
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import CHOICES, MEMBER_ROLES, NODE_ROLES, ROLES, Variables
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import option_values
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.inputs import INPUTS

# Inputs that contain inventory names of data nodes.
NAMES_OF_NODES = ("horaedb_forget_tables", "horaedb_lost_disk")
# None is a valid value.
_UNSET = object()


@functools.cache
def options(role: str) -> dict[str, dict[str, Any]]:
    """Return the options of a role's main entry point."""
    with (ROLES / role / "meta" / "argument_specs.yml").open(encoding="utf-8") as stream:
        return dict(yaml_load(stream)["argument_specs"]["main"]["options"])


def problems(read: Variables, members: Sequence[str], nodes: Sequence[str]) -> list[Finding]:
    """Find missing variables and values of a wrong type on the hosts of this play."""
    findings = []
    for role, hosts in (*((role, members) for role in MEMBER_ROLES), *((role, nodes) for role in NODE_ROLES)):
        defaults = {name: option.get("default") for name, option in options(role).items()}
        values = {host: read.of(host, defaults) for host in hosts if host in read.play_hosts}
        for name, option in options(role).items():
            findings += option_findings(role, name, option, _evaluated(read, name, values))
    play_hosts = [host for host in dict.fromkeys((*members, *nodes)) if host in read.play_hosts]
    findings += input_problems(read, play_hosts)
    for name, value in read.of(read.play_hosts[0], dict.fromkeys(NAMES_OF_NODES)).items():
        findings += unknown_node(name, value, nodes)
    return findings


def input_problems(read: Variables, hosts: Sequence[str], prefix: str = "") -> list[Finding]:
    """Check the inputs whose names begin with the prefix."""
    inputs = {name: option for name, option in INPUTS.items() if name.startswith(prefix)}
    values = {host: read.of(host, dict.fromkeys(inputs, _UNSET)) for host in hosts}
    return [finding for name, option in inputs.items() for finding in option_findings("", name, option, _evaluated(read, name, values))]


@rule("value.host")
def unknown_node(name: str, value: Any, nodes: Sequence[str]) -> Faults:
    unknown = [host for host in str(value or "").split(",") if host and host not in nodes]
    if unknown:
        yield (), "%s contains %s, which is not a data node." % (name, ", ".join(map(repr, unknown))), "The data nodes are %s." % ", ".join(nodes)


def _evaluated(read: Variables, name: str, values: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """Return the variable's value by host."""
    return {host: host_values[name] for host, host_values in values.items() if host_values[name] is not _UNSET and host not in read.failed.get(name, ())}


def failed_expressions(read: Variables) -> list[Finding]:
    findings = []
    for name, by_host in read.failed.items():
        for message in dict.fromkeys(by_host.values()):
            hosts = [host for host, text in by_host.items() if text == message]
            findings += value_type(hosts, "the expression of %s fails: %s.%s" % (name, message.strip().rstrip("."), _hint(name, message)), name)
    return findings


def _hint(name: str, message: str) -> str:
    if name.startswith("horaedb_monitoring_r") and "Syntax error" in message:
        return " If it has a template for Alertmanager, write !unsafe before that text."
    if name.endswith(("_address", "_addr")):
        return (
            " The playbooks gather no facts, because they also need the addresses of hosts that are down. To write each host's address into host_vars, run"
            " horaedb.cluster.addresses -e horaedb_cluster_interface=NAME."
        )
    return ""


# An empty login means no login, and existing inventories use it.
LOGIN = ("horaedb_cluster_registry_username", "horaedb_cluster_registry_password")


@rule("value.missing")
def value_missing(role: str, name: str, option: Mapping[str, Any], values: Mapping[str, Any]) -> Faults:
    missing = tuple(host for host, value in values.items() if value in (None, "") and option.get("required"))
    if missing:
        yield missing, "%s is not set." % name, "Set it: roles/%s/README.md describes it." % role


def option_findings(role: str, name: str, option: Mapping[str, Any], values: Mapping[str, Any]) -> list[Finding]:
    findings = value_missing(role, name, option, values)
    # Other rules check and explain a role's remaining choices.
    option = {key: value for key, value in option.items() if key != "choices" or not role} | ({"choices": CHOICES[name]} if name in CHOICES else {})
    # Ansible validates a role's options again in a user's play, and refuses null for options with a default.
    may_be_null = "default" not in option if role else option["type"] == "dict" or name in LOGIN
    hosts_by_problem: dict[option_values.Problem, list[str]] = {}
    for host, value in values.items():
        if value is None and may_be_null:
            continue
        problems = [*option_values.problems(name, option, value)]
        if role and option["type"] == "path":
            problems += option_values.host_path(name, value)
        for problem in problems:
            hosts_by_problem.setdefault(problem, []).append(host)
    for (variable, message), hosts in hosts_by_problem.items():
        findings += value_type(hosts, message, variable)
    return findings
