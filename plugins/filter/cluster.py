# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Filters that call the model and the renderers. The .yml files in this folder document them.

Import rarely needed modules inside the functions: every Ansible process that uses any filter loads all filters and compiles their imports.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from typing import Any

from ansible.errors import AnsibleFilterError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.horaedb.cluster.plugins.plugin_utils import ansible_internals
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import role_results
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.role_results import checked_topology, daemons_in_use, roll_order

_TYPES: dict[str, Callable[[Any], Any]] = {"stop_timeout": int, "limit_nofile": int, "private_users": boolean}


def to_toml(tree: Mapping[str, Any]) -> str:
    try:
        import tomli_w
    except ImportError:
        raise AnsibleFilterError("horaedb.cluster.to_toml needs the Python library tomli-w on the controller: pip install tomli-w") from None
    try:
        return tomli_w.dumps(plain(tree))
    except (TypeError, ValueError) as error:
        raise AnsibleFilterError(
            "horaedb.cluster.to_toml: %s; TOML knows text, numbers, true/false, dates, lists and tables" % error
        ) from None


def horaemeta_config(topology: Mapping[str, Any], host: str, settings_: Mapping[str, Any] | None = None) -> dict[str, Any]:
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import daemon_config

    return _render(daemon_config.horaemeta_config, topology, host, settings_)


def horaedb_config(
    topology: Mapping[str, Any],
    host: str,
    settings_: Mapping[str, Any] | None = None,
    object_store: Mapping[str, Any] | None = None,
    wal: Mapping[str, Any] | None = None,
    memory: int = 0,
) -> dict[str, Any]:
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import daemon_config

    return _render(daemon_config.horaedb_config, topology, host, settings_, object_store, wal, memory)


def keeper_config(topology: Mapping[str, Any], host: str, spec: Mapping[str, Any]) -> dict[str, Any]:
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import keeper_config as render

    return _render(render.keeper_config, topology, host, plain(spec))


def _render(function: Callable[..., dict[str, Any]], topology: Mapping[str, Any], *args: Any) -> dict[str, Any]:
    from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology

    try:
        return function(Topology.from_dict(plain(topology)), *args)
    except (TypeError, KeyError, ValueError) as error:
        raise AnsibleFilterError("horaedb.cluster.%s: %s" % (function.__name__, error)) from None


def service_unit(spec: Mapping[str, Any]) -> str:
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import systemd_unit

    try:
        # Values from -e are strings.
        typed = {name: _TYPES[name](value) if name in _TYPES else value for name, value in plain(spec).items()}
        return systemd_unit.service_unit(**typed)
    except (AttributeError, TypeError, ValueError) as error:
        raise AnsibleFilterError("horaedb.cluster.service_unit: %s" % error) from None


def host_files(spec: Mapping[str, Any]) -> list[dict[str, str]]:
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import systemd_unit

    try:
        return systemd_unit.host_files(**plain(spec))
    except TypeError as error:
        raise AnsibleFilterError("horaedb.cluster.host_files: %s" % error) from None


def site_plan(hosts: list[str], hostvars: Mapping[str, Any], members: list[str], nodes: list[str]) -> str:
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import site_plan as text

    results = role_results.daemon_results(hostvars, hosts)
    lost = next((plain(result["lost"]) for host in hosts if (result := role_results.result(hostvars, host, "preflight_result"))), [])
    others = {step: [host for host in hosts if text.is_pending(role_results.result(hostvars, host, name))] for name, step in text.OTHER_STEPS.items()}
    return "\n".join(text.lines(results, members, nodes, lost, others))


def failures(hosts: list[str], hostvars: Mapping[str, Any]) -> dict[str, Any]:
    """Return the hosts with a failed task and the first error message, for the rescue of a block.

    If no task failed, a host was unreachable. Ansible doesn't rescue that host, but stops all others because of it.
    """
    messages = {host: _failure_message(plain(role_results.result(hostvars, host, "ansible_failed_result"))) for host in hosts}
    failed = [host for host, message in messages.items() if message]
    if not failed:
        return {"hosts": list(hosts), "message": "a host can't be reached"}
    return {"hosts": failed, "message": "%s: %s" % (failed[0], messages[failed[0]])}


def _failure_message(result: Mapping[str, Any]) -> Any:
    """Return the message of the first failed item. For a loop, Ansible's own message only reports that one or more items failed."""
    items = result.get("results") or ()
    return next((item["msg"] for item in items if item.get("failed") and item.get("msg")), result.get("msg"))


def storage_hosts(hosts: list[str], hostvars: Mapping[str, Any], skip: Any = False) -> list[str]:
    """Return the hosts that preflight has validated, if any data node has remote storage."""
    checked_hosts = [host for host in hosts if role_results.result(hostvars, host, "preflight_result")]
    remote = any(role_results.result(hostvars, host, "preflight_result").get("remote") for host in checked_hosts)
    return checked_hosts if remote and not boolean(skip) else []


def _hosts_of_plan(hosts: list[str], hostvars: Mapping[str, Any], step: str) -> list[str]:
    """Return the hosts for a step of a repair plan that was registered as `__repair`, for playbooks made with release 0.4.0."""
    plans = {host: role_results.result(hostvars, host, "__repair") for host in hosts}
    if step == "restore":
        return [host for host in hosts if plans[host].get("lost")]
    restarted = {host for plan in plans.values() for host in plan.get("restart", ())}
    return [host for host in hosts if host in restarted]


def repair_hosts(hosts: list[str], hostvars: Mapping[str, Any], asked: Any = False, only_look: Any = False) -> list[str]:
    """Return the host that plans the repair. Empty if preflight found no lost shards or horaedb_repair forbids repairs.

    If a static cluster was down, its lost shards are unknown until the members are back, which never happens in check mode.
    """
    if asked in ("restart", "restore"):
        return _hosts_of_plan(hosts, hostvars, asked)
    if asked == "plan":
        asked, only_look = only_look, False
    results = {host: role_results.result(hostvars, host, "preflight_result") for host in hosts}
    checked_hosts = [host for host in hosts if results[host]]
    forbidden = any(not boolean(role_results.value(hostvars, host, "horaedb_repair", True)) for host in checked_hosts)
    states = [role_results.result(hostvars, host, "preflight_host").get("state") or {} for host in checked_hosts]
    static = any((results[host].get("topology") or {}).get("topology_type") == "static" for host in checked_hosts)
    down = (
        static
        and not boolean(only_look)
        and not any(results[host].get("lives") for host in checked_hosts)
        and any(state.get("node_holds") for state in states)
    )
    needs_repair = boolean(asked) or (not forbidden and (down or any(results[host].get("lost") for host in checked_hosts)))
    return checked_hosts[:1] if needs_repair else []


def maintenance_order(groups: Mapping[str, list[str]], hostvars: Mapping[str, Any], with_members: Any = True) -> list[str]:
    """Return the members, the leader last, then the data nodes. A host with both is handled with the data nodes, because both stop together."""
    members = roll_order(groups.get("horaemeta", []), hostvars, [], with_members)
    nodes = roll_order(groups.get("horaedb", []), hostvars, [], True)
    # Without a quorum all members count as down. A host whose data node is also down was left by an interrupted run.
    silent = {name for host in nodes for name in role_results.result(hostvars, host, "preflight_result").get("silent_nodes", ())}
    nodes.sort(key=lambda host: host not in silent)
    return [host for host in members if host not in nodes] + nodes


def metadata_source(hosts: list[str], hostvars: Mapping[str, Any], registered: str, wanted: Any = None) -> dict[str, Any]:
    """Return the source that `wanted` selects: a member, a member and a path, a path on the controller, or `newest`. Else `refusal` lists the sources."""
    import os
    from datetime import datetime, timedelta
    from itertools import permutations

    def written_at(source: Mapping[str, Any]) -> datetime:
        return datetime.strptime(source["changed"], "%Y-%m-%dT%H:%M:%SZ")

    sources = [(host, source) for host in hosts for source in plain(role_results.result(hostvars, host, registered)).get("sources", ())]
    sources.sort(key=lambda pair: pair[1]["revision"], reverse=True)
    names = {host if source["kind"] == "database" else "%s:%s" % (host, source["path"]): (host, source) for host, source in sources}
    problem = "horaemeta_restore_from is %s, and there is no such source" % wanted if wanted else "horaemeta_restore_from isn't set"
    if wanted == "newest" and names:
        # A restore reduces the number of changes. Only snapshots show this, because a database is written at each start. Snapshots that the members
        # took at the same time may also differ.
        pairs = permutations([source for _host, source in sources if source["kind"] == "snapshot"], 2)
        is_ambiguous = any(late["revision"] < early["revision"] and written_at(late) - written_at(early) > timedelta(minutes=1) for early, late in pairs)
        wanted = None if is_ambiguous else next(iter(names))
        problem = "a later snapshot has fewer changes than an earlier one, as after a restore, so `newest` is ambiguous"
    if wanted in names:
        return {"host": names[wanted][0], "path": names[wanted][1]["path"], "refusal": ""}
    before, colon, _path = (wanted or "").partition(":")
    # Host names don't contain a slash, but a path may contain a time with colons.
    if "/" in before or (before and not colon and wanted not in (*hosts, "newest")):
        # Make the path absolute, because `copy` would search in the role.
        return {"host": "", "path": os.path.join(os.environ.get("PWD", ""), os.path.expanduser(wanted or "")), "refusal": ""}
    if not names:
        named = "the source %s doesn't exist, and " % wanted if wanted and wanted != "newest" else ""
        reason = "%sno member has a database or a snapshot to restore from. No host has been touched." % named
        last_copy = "After an earlier restore, you can also fetch the file `restored` from a member's horaemeta_snapshot_dir."
        return {"host": "", "path": "", "refusal": "%s Name a snapshot on the controller with -e horaemeta_restore_from=PATH. %s" % (reason, last_copy)}
    line = "  -e horaemeta_restore_from=%(name)s    this member's %(kind)s, revision %(revision)d, %(keys)d keys, written %(changed)s"
    lines = [line % dict(source, name=name) for name, (_host, source) in names.items()]
    other_options = "  -e horaemeta_restore_from=newest    the first of these\n  -e horaemeta_restore_from=PATH    a snapshot on the controller"
    # The journal keeps only the first line.
    headline = "%s. No host has been touched." % problem
    advice = "Run the playbook again with one of these options. The source with the most changes comes first:"
    return {"host": "", "path": "", "refusal": "\n".join([headline, advice, *lines, other_options])}


def cluster_groups(hosts: list[str], hostvars: Any) -> dict[str, str]:
    from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import report
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import playbook_rules

    inventory = ansible_internals.inventory(ansible_internals.variable_manager(hostvars))
    clusters = playbook_rules.clusters_of({host: hostvars[host] for host in hosts}, inventory.get_groups_dict())
    members, nodes = next(iter(clusters), ("horaemeta", "horaedb"))
    findings = list(playbook_rules.several_clusters(clusters))
    return {"members": members, "nodes": nodes, "refusal": report(findings) if findings else ""}


def hosts_of_other_groups(groups: Mapping[str, list[str]], members: str, nodes: str) -> list[dict[str, str]]:
    """Map the hosts of `horaemeta_group` and `horaedb_group` to the groups that the playbooks use. Raises an error if those contain other hosts."""
    additions: list[dict[str, str]] = []
    for group, variable, custom_group in (("horaemeta", "horaemeta_group", members), ("horaedb", "horaedb_group", nodes)):
        # Preflight refuses an empty variable.
        if not custom_group or custom_group == group:
            continue
        custom_hosts, group_hosts = groups.get(str(custom_group), []), groups.get(group, [])
        if not custom_hosts:
            raise AnsibleFilterError("%s is %s, and no host is in a group of that name. Correct the variable, or the inventory." % (variable, custom_group))
        others = [host for host in group_hosts if host not in custom_hosts]
        if others:
            raise AnsibleFilterError(
                "%s is %s, and the group %s has other hosts as well (%s), which the playbooks would treat as hosts of this cluster. Rename that group."
                % (variable, custom_group, group, ", ".join(others))
            )
        additions += [{"host": host, "group": group} for host in custom_hosts if host not in group_hosts]
    return additions


def read_assignment(path: str) -> dict[str, Any]:
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import assignment_rules

    try:
        return assignment_rules.read_assignment(path)
    except (OSError, ValueError) as error:
        raise AnsibleFilterError("The assignment file %s can't be used: %s." % (path, error)) from None


def unread_inventory(hostvars: Any) -> str:
    """Return the inventory files that Ansible can't read, each with its remedy. Empty if there are none."""
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import sources

    files = sources.unread_files(ansible_internals.inventory(ansible_internals.variable_manager(hostvars)))
    return " ".join("Ansible can't read %s. %s" % (file, sources.remedy(file)) for file in files)


def unmatched_tags(run: Collection[str], skipped: Collection[str]) -> str:
    """Return the tag options of the command line if it starts a playbook of this collection, whose tasks have no tags."""
    from ansible import constants
    from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation import controller_run

    # Tags in ansible.cfg are meant for other playbooks.
    skipped = [tag for tag in skipped if tag not in constants.TAGS_SKIP]
    options = [] if {"all", "untagged"} & set(run) else ["--tags " + ",".join(run)]
    options += ["--skip-tags " + ",".join(skipped)] if skipped else []
    return " ".join(options) if controller_run.starts_own_playbook() else ""


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {
            "to_toml": to_toml,
            "checked_topology": checked_topology,
            "horaemeta_config": horaemeta_config,
            "horaedb_config": horaedb_config,
            "keeper_config": keeper_config,
            "service_unit": service_unit,
            "host_files": host_files,
            "roll_order": roll_order,
            "daemons_in_use": daemons_in_use,
            "failures": failures,
            "site_plan": site_plan,
            "repair_hosts": repair_hosts,
            "storage_hosts": storage_hosts,
            "maintenance_order": maintenance_order,
            "metadata_source": metadata_source,
            "cluster_groups": cluster_groups,
            "hosts_of_other_groups": hosts_of_other_groups,
            "unread_inventory": unread_inventory,
            "read_assignment": read_assignment,
            "unmatched_tags": unmatched_tags,
        }
