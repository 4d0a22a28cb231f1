# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Give the variables of a user's playbook to all roles and steps of this run, and refuse values that can't be applied.

The first role reads the later calls too, so that preflight checks their values before any change, and a keeper knows a port from a later play.
Each later role compares its real values with that prediction. The values become host variables, which imported playbooks can read.
"""

from __future__ import annotations

import functools
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import asdict
from typing import Any

from ansible.errors import AnsibleError
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Finding
from ansible_collections.horaedb.cluster.plugins.plugin_utils import ansible_internals
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.access import DEFAULTS as ACCESS_DEFAULTS
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.access import Access
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.renamed import FORMER_NAMES
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import STATE, Variables
from ansible_collections.horaedb.cluster.plugins.plugin_utils.playbook import decision
from ansible_collections.horaedb.cluster.plugins.plugin_utils.playbook.calls import Call, predicted_calls
from ansible_collections.horaedb.cluster.plugins.plugin_utils.playbook.decision import Source
from ansible_collections.horaedb.cluster.plugins.plugin_utils.playbook.host_values import (
    DAEMON_ROLES,
    GROUP_NAMES,
    HostValues,
    options_of,
    owners,
)
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import inventory_rules, playbook_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.inputs import INPUTS

_CONNECTION = ("host", "port", "python_interpreter", "password", "become_password", "become_pass", "ssh_private_key_file", "ssh_common_args")
# The variables that no single role owns.
_SHARED = (*INPUTS, *FORMER_NAMES.values(), *GROUP_NAMES, *("ansible_" + name for name in _CONNECTION))
# The collection's plays take these keywords from the user's play. As host variables they would override the keywords of the user's later plays.
_KEYWORDS = {"become": "ansible_become", "become_method": "ansible_become_method", "remote_user": "ansible_user"}


class PlaybookCheck:
    """The check at the start of a role. Raises AnsibleError."""

    def __init__(self, call: Call, task_vars: Mapping[str, Any], reader: Variables) -> None:
        self._call, self._task_vars, self._hostvars = call, task_vars, task_vars["hostvars"]
        self._manager = ansible_internals.variable_manager(self._hostvars)
        self._inventory = ansible_internals.inventory(self._manager)
        self._group_names = {daemon: reader.group(daemon) for daemon in DAEMON_ROLES}
        self._groups = {daemon: reader.hosts(daemon, None) for daemon in DAEMON_ROLES}
        self._hosts = {
            host: HostValues(self._manager, host, [*options_of(self._daemons(host)), *_SHARED]) for hosts in self._groups.values() for host in hosts
        }
        self._states: dict[str, Mapping[str, Any]] = {host: self._inventory.get_host(host).vars.get(STATE, {}) for host in self._hosts}
        self._is_first = not any(self._states.values())
        self._reader = reader
        self.findings: list[Finding] = []

    def run(self) -> dict[str, Any]:
        """Return `hosts`, the arguments for add_host, and whether preflight has to run. Adds to `findings`."""
        self._check_hosts()
        sources = self._sources()
        states = {host: self._decide(host, sources[host]) for host in self._hosts}
        changed = [host for host in self._hosts if self._check_changes(host, states[host])]
        running_hosts = [host for host in self._running_hosts if host in self._hosts]
        for host in running_hosts:
            self._check_roles(host, states[host])
        results = [self._hostvars[host] for host in running_hosts]
        # status.yml and backup.yml leave a result without `access`, because they check less.
        is_checked = bool(results) and all("preflight_host" in result and "access" in result.get("preflight_result", {}) for result in results)
        new_states = {host: state for host, state in states.items() if _without_predictions(state) != _without_predictions(self._states[host])}
        return {
            "hosts": [{"name": host, STATE: state, **{name: state["values"][name] for name in state["added"]}} for host, state in new_states.items()],
            "needs_preflight": bool(changed) or not is_checked or self._call.role == "preflight" or self._may_lack_quorum(),
        }

    @functools.cached_property
    def _targets(self) -> list[str]:
        return self._hosts_of(self._call)

    @functools.cached_property
    def _running_hosts(self) -> list[str]:
        return [host for host in self._task_vars["ansible_play_batch"] if host in self._targets]

    def starting_members(self) -> dict[str, Any]:
        """Return the members that this batch of the play starts, and the members of its later batches."""
        members = [host for host in self._targets if host in self._task_vars["ansible_play_hosts"] and "horaemeta_result" not in self._hostvars[host]]
        return {"now": self._running_hosts, "later": [host for host in members if host not in self._running_hosts]}

    def _may_lack_quorum(self) -> bool:
        is_running = self._task_vars.get("preflight_result", {}).get("lives")
        return self._call.role == "horaemeta" and not is_running and len(self._running_hosts) <= len(self._groups["horaemeta"]) // 2

    def _daemons(self, host: str) -> list[str]:
        return [daemon for daemon, hosts in self._groups.items() if host in hosts]

    def _hosts_of(self, call: Call) -> list[str]:
        """Return the hosts on which a call runs. A condition that can't be evaluated yet counts as false, except for the running call."""

        def is_enabled(host: str) -> bool:
            if call is self._call and host == self._task_vars["inventory_hostname"]:
                return True
            variables = call.variables(self._manager, self._inventory.get_host(host))
            try:
                return call.is_enabled(self._reader.templar(variables))
            except AnsibleError:
                return call is self._call

        return list(filter(is_enabled, call.play_hosts(self._manager)))

    def _check_hosts(self) -> None:
        """Refuse hosts of several clusters, and hosts without the role's daemon."""
        variables = {host: self._reader.of(host, dict.fromkeys(GROUP_NAMES)) for host in self._running_hosts}
        clusters = playbook_rules.clusters_of(variables, self._reader.groups)
        self.findings += playbook_rules.several_clusters(clusters)
        daemon = {"horaemeta": "horaemeta", "shard_keeper": "horaemeta", "horaedb": "horaedb"}.get(self._call.role)
        if daemon and len(clusters) < 2:
            outside = [host for host in self._running_hosts if host not in self._groups[daemon]]
            self.findings += playbook_rules.outside_of_group(self._call.role, outside, self._group_names[daemon])

    def _sources(self) -> dict[str, list[Source]]:
        """Return the values of all known calls. If the running call differs from its prediction, a task has set variables, so predict the others again."""
        sources = {host: [Source(**plain(source)) for source in state.get("sources", ())] for host, state in self._states.items()}
        running = self._read(self._call, [host for host in self._targets if host in self._hosts])
        if not all(source.values in [other.values for other in sources[host] if other.kind == source.kind] for host, source in running.items()):
            sources = {host: [source for source in host_sources if not source.is_predicted] for host, host_sources in sources.items()}
            for host, source in self._predictions():
                if not any(other.kind == source.kind and not other.is_predicted for other in sources[host]):
                    sources[host].append(source)
        return {host: decision.with_source(sources[host], running[host]) if host in running else sources[host] for host in sources}

    def _predictions(self) -> Iterator[tuple[str, Source]]:
        for call in predicted_calls(self._manager):
            try:
                targets = [host for host in self._hosts_of(call) if host in self._hosts]
            except AnsibleError:
                # The play's hosts depend on a variable that a later task sets.
                continue
            yield from self._read(call, targets).items()

    def _read(self, call: Call, targets: Collection[str]) -> dict[str, Source]:
        """Return a call's values for its own hosts. A play for one daemon may also set the options of the other daemon."""
        if not targets:
            return {}
        names = {host: frozenset(self._hosts[host].variables(call)) for host in targets}
        self.findings += inventory_rules.unknown_variable(names)
        foreign_daemons = [daemon for daemon, hosts in self._groups.items() if set(hosts).isdisjoint(targets)]
        foreign_options = options_of(foreign_daemons)
        prompted = [] if call is self._call else [prompt["name"] for prompt in call.play.vars_prompt or ()]
        sources = {}
        for host in dict.fromkeys([*targets, *(host for daemon in foreign_daemons for host in self._groups[daemon])]):
            values, failing = self._hosts[host].set_by(call)
            is_target = host in targets
            values = {name: value for name, value in values.items() if (is_target or name in foreign_options) and name not in self._hosts[host].extra}
            is_predicted = call is not self._call or (is_target and host not in self._running_hosts)
            sources[host] = Source(call.role, values, [*failing, *prompted], is_target, is_predicted)
        return sources

    def _decide(self, host: str, sources: Sequence[Source]) -> dict[str, Any]:
        """Return the new state of a host. `values` has the value of each variable for this run, and `added` the names that add_host sets."""
        host_values, former = self._hosts[host], self._states[host]
        inventory = host_values.with_defaults()
        decided, disagreements = decision.decide(sources, inventory)
        for name, roles in disagreements.items():
            self.findings += playbook_rules.disagreement(host, name, decided[name], roles, self._group_for(host, name))
        differing = {name: value for name, value in decided.items() if name not in inventory or value != inventory[name]}
        self.findings += playbook_rules.hidden_by_host_vars(host, {name: value for name, value in differing.items() if name in host_values.in_host_vars})
        current_values, failing = host_values.set_by(self._call)
        if any(source.is_target for source in sources):
            assumed = {name: value for name, value in current_values.items() if name in host_values.extra}
        else:
            # No known call runs on this host, so assume the variables of the first play.
            assumed = former.get("values") or current_values
        values = {**inventory, **assumed, **decided}
        added = [name for name in dict.fromkeys([*former.get("added", ()), *differing]) if name in values]
        return {
            "sources": [asdict(source) for source in sources],
            "values": values,
            "decided": list(decided),
            # Preflight reports these expressions, so they must not get a value from here.
            "failing": sorted({*host_values.unreadable, *(failing if host in self._running_hosts else ())} - set(decided)),
            "added": added,
            "replaced": host_values.replaced_by(added),
            "late": list(former.get("late", ())),
            "keywords": {**former.get("keywords", {}), **(self._keywords(host) if host in self._running_hosts else {})},
        }

    def _keywords(self, host: str) -> dict[str, Any]:
        variables = self._reader.of(host, {variable: getattr(self._call.task, keyword) for keyword, variable in _KEYWORDS.items()})
        return {keyword: variables[variable] for keyword, variable in _KEYWORDS.items() if variables[variable]}

    def _check_changes(self, host: str, state: dict[str, Any]) -> bool:
        """Refuse new values that earlier roles needed, and return whether preflight has to check new values."""
        if self._is_first:
            return bool(state["added"])
        before = {name: former.get("values") or self._hosts[name].with_defaults() for name, former in self._states.items()}
        changes = {name: state["values"].get(name) for name in {**before[host], **state["values"]} if state["values"].get(name) != before[host].get(name)}
        is_checked = "preflight_host" in self._hostvars[host]
        for name in decision.needed_earlier(before, host, changes, self._groups, is_checked) if changes else ():
            self.findings += playbook_rules.late_values(host, self._call.role, {name: changes[name]}, self._group_for(host, name))
        state["late"] = sorted({*state["late"], *changes})
        return bool(changes) or (host in self._running_hosts and any(owners().get(name) == self._call.role for name in state["failing"]))

    def _check_roles(self, host: str, state: Mapping[str, Any]) -> None:
        """Find recorded variables that are still missing when their role runs, and inputs that no role of the playbook applies."""
        awaited = self._hostvars[host].get("preflight_host", {}).get("awaited_variables", ())
        lacking = [name for name in awaited if owners()[name] == self._call.role and name not in state["decided"]]
        self.findings += playbook_rules.lacking_variables(host, lacking)
        roles = {source["role"] for source in state["sources"] if source["is_target"]}
        access = Access.from_variables({**ACCESS_DEFAULTS, **state["values"]})
        if access.firewall and self._call.role in DAEMON_ROLES and "access" not in roles:
            self.findings += playbook_rules.missing_role(host, "horaedb_cluster_firewall", "access")
        if access.has_tls and self._call.role == "horaedb" and "meta_proxy" not in roles:
            self.findings += playbook_rules.missing_role(host, "horaedb_tls_certificate", "meta_proxy")

    def _group_for(self, host: str, name: str) -> str:
        """Return the group whose group_vars suit a variable."""
        return next((self._group_names[daemon] for daemon in self._daemons(host) if name in options_of([daemon])), "all")


def _without_predictions(state: Mapping[str, Any]) -> dict[str, Any]:
    """Return a state that doesn't change if a call only confirms its prediction, which saves a task for each host."""
    return {**state, "sources": {(source["role"], source["is_target"], repr(plain(source["values"]))) for source in state.get("sources", ())}}
