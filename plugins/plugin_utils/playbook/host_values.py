# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The values that the inventory gives one host, and the values that a playbook sets instead."""

from __future__ import annotations

import copy
import functools
from collections.abc import Collection, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.template import Templar
from ansible_collections.horaedb.cluster.plugins.plugin_utils import ansible_internals
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import access, monitoring
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import MEMBER_ROLES, NODE_ROLES, STATE, defaults
from ansible_collections.horaedb.cluster.plugins.plugin_utils.playbook.calls import Call

DAEMON_ROLES = {"horaemeta": MEMBER_ROLES, "horaedb": NODE_ROLES}
GROUP_NAMES = ("horaemeta_group", "horaedb_group")
# The inputs that remain in effect on a host after the run.
LASTING_INPUTS = {
    "horaemeta": [*(name for name in access.DEFAULTS if name.startswith("horaedb_cluster_")), *monitoring.VARIABLES],
    "horaedb": [*access.DEFAULTS, *monitoring.VARIABLES],
}
_PROGRAMS = {"horaemeta_binary": "horaemeta", "horaedb_binary": "horaedb"}
# A text, because Ansible only accepts plain data as a variable.
_UNSET = "horaedb.cluster: not set"


@functools.cache
def owners() -> dict[str, str]:
    """Return the role of each option. Every role reads the names of the groups."""
    options = {name: role for role in (*MEMBER_ROLES, *NODE_ROLES) for name in defaults(role) if name not in GROUP_NAMES}
    return {**options, **_PROGRAMS}


def options_of(daemons: Collection[str]) -> list[str]:
    """Return the options of the roles that run on a host with these daemons."""
    return [name for name, role in owners().items() if any(role in DAEMON_ROLES[daemon] for daemon in daemons)]


def role_defaults() -> dict[str, Any]:
    return {name: value for role in (*MEMBER_ROLES, *NODE_ROLES) for name, value in defaults(role).items()}


class HostValues:
    """Reads the variables `names` of a host, without the values that earlier roles of this run have added to the inventory.

    `inventory`: the values that the inventory itself sets, which every playbook sees. `unreadable`: its failing expressions.
    `in_host_vars`: the names in the inventory's host_vars files. `extra`: the names that -e sets.
    """

    def __init__(self, manager: Any, host: str, names: Collection[str]) -> None:
        self._manager, self._names = manager, names
        self._host = copy.copy(ansible_internals.inventory(manager).get_host(host))
        state = self._host.vars.get(STATE, {})
        self._host.vars = {**{name: value for name, value in self._host.vars.items() if name not in state.get("added", ())}, **state.get("replaced", {})}
        # Host variables override only defaults and group_vars. So a name that has another value on this copy was set explicitly.
        self._probe = copy.copy(self._host)
        self._probe.vars = {**self._host.vars, **dict.fromkeys(names, _UNSET)}
        self.extra = set(manager.extra_vars) & set(names)
        bare = ansible_internals.inventory_only(manager, names)
        variables = bare.get_vars(host=self._host)
        self.inventory, self.unreadable = self._evaluate(variables, [name for name in names if name in variables])
        self.in_host_vars = self._explicit_names(bare.get_vars(host=self._probe))

    def with_defaults(self) -> dict[str, Any]:
        """Return the values that a playbook without variables would use."""
        return {**{name: value for name, value in role_defaults().items() if name in self._names}, **self.inventory}

    def replaced_by(self, names: Collection[str]) -> dict[str, Any]:
        """Return the host's own inventory values that add_host overwrites."""
        return {name: value for name, value in self.inventory.items() if name in names and name in self._host.vars}

    def variables(self, call: Call) -> dict[str, Any]:
        return call.variables(self._manager, self._host)

    def templar(self, variables: Mapping[str, Any]) -> Any:
        return Templar(loader=ansible_internals.loader(self._manager), variables={**role_defaults(), **variables})

    def set_by(self, call: Call) -> tuple[dict[str, Any], list[str]]:
        """Return the values that the playbook or -e sets for a call, and the names whose expressions fail now."""
        variables = self.variables(call)
        values, failing = self._evaluate(variables, [name for name in self._names if name in variables])
        values.update({name: call.find_program(values[name]) for name in _PROGRAMS if name in values})
        explicit = self._explicit_names(call.variables(self._manager, self._probe)) - self.in_host_vars | self.extra
        base = self.with_defaults()
        return {name: value for name, value in values.items() if name in explicit or value != base.get(name, _UNSET)}, failing

    def _explicit_names(self, probed: Mapping[str, Any]) -> set[str]:
        return {name for name in self._names if not isinstance(probed[name], str) or probed[name] != _UNSET}

    def _evaluate(self, variables: Mapping[str, Any], names: Collection[str]) -> tuple[dict[str, Any], list[str]]:
        templar, values, failing = self.templar(variables), {}, []
        for name in names:
            try:
                values[name] = plain(templar.template(variables[name]))
            except AnsibleError:
                failing.append(name)
        return values, failing
