# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The variables of every host of a cluster, including the roles' defaults.

Role defaults are only available inside the role, but the model needs them in any play. They
are read from the roles' defaults/main.yml, so each default is defined in one place.

hostvars don't contain variables of a play or a role's `vars:`, which override the inventory.
So the variables of every host are read as if the task ran on that host, with Ansible's own
precedence and the host's own {{ ansible_host }}.
"""

from __future__ import annotations

import functools
import pathlib
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.module_utils.common.yaml import yaml_load
from ansible.parsing.dataloader import DataLoader
from ansible.playbook.task import Task
from ansible.template import Templar
from ansible_collections.horaedb.cluster.plugins.plugin_utils import ansible_internals
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.renamed import with_current_names

ROLES = pathlib.Path(__file__).resolve().parents[3] / "roles"
MEMBER_ROLES = ("horaemeta", "shard_keeper")
NODE_ROLES = ("horaedb", "meta_proxy")
ADDRESSES = ("ansible_host", "ansible_ssh_host")
# Any letter case is accepted for these choices. They aren't in the argument_specs, because Ansible compares those exactly.
CHOICES = {f"{role}_install_method": ["binary", "podman", "docker"] for role in ("horaemeta", "horaedb")}
ANY_CASE = (*CHOICES, "horaemeta_topology_type")
# The host variable in which the roles keep the variables of a user's playbook (preflight/playbook_check.py).
STATE = "__horaedb_playbook"
# The options of the actions that read the inventory, documented in doc_fragments/hosts.py.
HOSTS: dict[str, dict[str, Any]] = {"members": {"type": "list", "elements": "str"}, "nodes": {"type": "list", "elements": "str"}}


@functools.cache
def defaults(role: str) -> dict[str, Any]:
    """Return a role's defaults. They contain no expressions, which a test ensures."""
    with (ROLES / role / "defaults" / "main.yml").open(encoding="utf-8") as stream:
        return dict(yaml_load(stream))


class Variables:
    """Reads the variables of any inventory host as a task on that host would. Raises AnsibleError.

    With `collect`, a failing expression doesn't raise an error. The variable gets its default, and `failed` contains the error by variable and host.
    """

    def __init__(self, task: Task, task_vars: Mapping[str, Any], loader: DataLoader, collect: bool = False) -> None:
        self.failed: dict[str, dict[str, str]] = {}
        self._collect = collect
        self._task = task
        self._task_vars = task_vars
        self.loader = loader
        self._others: dict[str, Mapping[str, Any]] = {}

    @property
    def play_hosts(self) -> list[str]:
        return list(self._task_vars["ansible_play_hosts"])

    @property
    def groups(self) -> Mapping[str, Sequence[str]]:
        return dict(self._task_vars["groups"])

    @property
    def inventory(self) -> InventoryManager:
        inventory: InventoryManager = ansible_internals.inventory(ansible_internals.variable_manager(self._task_vars["hostvars"]))
        return inventory

    @property
    def strategy(self) -> str:
        """Return the name of the play's strategy plugin."""
        return str(self._task.get_play().strategy)

    def hosts(self, role: str, explicit_hosts: Sequence[str] | None) -> list[str]:
        """Return the daemon's inventory hosts: `explicit_hosts`, or the group that `<role>_group` names."""
        if explicit_hosts is not None:
            return list(explicit_hosts)
        return list(self._task_vars["groups"].get(self.group(role), []))

    def names(self, host: str) -> frozenset[str]:
        """Return the names of all variables of a host."""
        return frozenset(self._variables_of(host))

    def group(self, role: str) -> str:
        """Return the name of the daemon's group in this inventory."""
        variable, default = role + "_group", defaults(role)[role + "_group"]
        name = self.of(self._task_vars["inventory_hostname"], {variable: default})[variable]
        # Other values are reported, together with the hosts of the default group.
        return name if name and isinstance(name, str) else str(default)

    def of_members(self, hosts: Sequence[str]) -> dict[str, dict[str, Any]]:
        return self._of_roles(hosts, *MEMBER_ROLES)

    def of_nodes(self, hosts: Sequence[str]) -> dict[str, dict[str, Any]]:
        return self._of_roles(hosts, *NODE_ROLES)

    def of(self, host: str, default_values: Mapping[str, Any]) -> dict[str, Any]:
        """Return variables of one host. `default_values`: name -> default."""
        host_vars = with_current_names(self._with_decided_values(self._variables_of(host)))
        # Ansible adds the address of the task's connection to its variables, so the result would depend on the task's host.
        if host == self._task_vars["inventory_hostname"] and not default_values.keys().isdisjoint(ADDRESSES):
            host_vars = {name: value for name, value in host_vars.items() if name not in ADDRESSES}
            host_vars |= {name: value for name, value in self._declared_variables(host).items() if name in ADDRESSES}
        templar = self.templar({"ansible_host": host_vars.get("ansible_ssh_host", host), **host_vars})
        values = {}
        for name, default in default_values.items():
            try:
                values[name] = plain(templar.template(host_vars[name])) if name in host_vars else default
            except AnsibleError as error:
                if self._collect:
                    self.failed.setdefault(name, {})[host] = str(error)
                    values[name] = default
                    continue
                raise AnsibleError("%s of host %s can't be read: %s. Correct it, or define the variables that it uses." % (name, host, error)) from None
        return {name: value.lower() if name in ANY_CASE and isinstance(value, str) else value for name, value in values.items()}

    def ssh_address(self, host: str) -> str:
        return str(next(filter(None, self.of(host, dict.fromkeys(ADDRESSES)).values()), host))

    def templar(self, variables: Mapping[str, Any]) -> Templar:
        return Templar(loader=self.loader, variables=variables)

    def _with_decided_values(self, variables: Mapping[str, Any]) -> Mapping[str, Any]:
        """In the preflight of a role, use the value that each option has in the call of its own role."""
        if "__preflight_check" not in self._task_vars or STATE not in variables:
            return variables
        state = variables[STATE]
        return {**variables, **{name: value for name, value in state["values"].items() if name not in state["failing"]}}

    def _of_roles(self, hosts: Sequence[str], *roles: str) -> dict[str, dict[str, Any]]:
        default_values: dict[str, Any] = dict.fromkeys(ADDRESSES)
        for role in roles:
            default_values.update(defaults(role))
        return {host: self.of(host, default_values) for host in hosts}

    def _variables_of(self, host: str) -> Mapping[str, Any]:
        return self._task_vars if host == self._task_vars["inventory_hostname"] else self._declared_variables(host)

    def _declared_variables(self, host: str) -> Mapping[str, Any]:
        if host not in self._task_vars["groups"]["all"]:
            raise AnsibleError("%s is not in the inventory. Correct the option members or nodes." % host)
        if host not in self._others:
            hostvars = self._task_vars["hostvars"]
            manager = ansible_internals.variable_manager(hostvars)
            host_vars = manager.get_vars(
                play=self._task.get_play(), host=ansible_internals.inventory(manager).get_host(host), task=self._task, include_hostvars=False
            )
            self._others[host] = {**host_vars, "hostvars": hostvars}
        return self._others[host]
