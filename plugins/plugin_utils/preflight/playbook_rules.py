# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules for the roles in a user's own playbook. Pure."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Faults, named, rule

# These values may contain secrets, so messages don't show them.
_SECRET = re.compile(r"_(users|key|password|pass|settings|environment|object_store|wal|options|binary|certificate)$")


def _inventory_lines(values: Mapping[str, Any], file: str) -> str:
    lines = ["%s: %s" % (name, "..." if _SECRET.search(name) else json.dumps(value, default=str)) for name, value in values.items()]
    return "%s:%s" % (file, "".join("\n    " + line for line in lines))


@rule("playbook.disagree")
def disagreement(host: str, name: str, value: Any, roles: Sequence[str], group: str) -> Faults:
    yield (
        (host,),
        "the playbook gives %s different values for %s %s." % (name, "the roles" if len(roles) > 1 else "two calls of the role", " and ".join(roles)),
        "Set it once, in " + _inventory_lines({name: value}, "group_vars/%s.yml" % group),
    )


@rule("playbook.late")
def late_values(host: str, role: str, values: Mapping[str, Any], group: str) -> Faults:
    if values:
        yield (
            (host,),
            "the role %s gets another value of %s than the earlier roles have used." % (role, ", ".join(values)),
            "Set the value before the first role, or in " + _inventory_lines(values, "group_vars/%s.yml" % group),
        )


@rule("playbook.host-vars")
def hidden_by_host_vars(host: str, values: Mapping[str, Any]) -> Faults:
    if values:
        yield (
            (host,),
            "the playbook overrides %s in host_vars, but the collection's playbooks would use the value in host_vars." % ", ".join(values),
            "Set it only in the playbook, or only in " + _inventory_lines(values, "host_vars/%s.yml" % host),
        )


@rule("playbook.lacking")
def lacking_variables(host: str, names: Collection[str]) -> Faults:
    if names:
        yield (
            (host,),
            "a playbook has deployed these variables, and this run lacks them: %s." % ", ".join(sorted(names)),
            "Move them to group_vars, or pass them with -e @FILE. To return to a default, set the variable to that value.",
        )


@rule("playbook.group")
def outside_of_group(role: str, hosts: Sequence[str], group: str) -> Faults:
    if hosts:
        yield hosts, "the role %s only runs on hosts of the group %s." % (role, group), "Correct the play's hosts, or add the host to that group."


@rule("playbook.role", WARNING)
def missing_role(host: str, name: str, role: str) -> Faults:
    yield (host,), "%s only takes effect with the role %s, which this playbook doesn't call." % (name, role), "Add the role, or import horaedb.cluster.site."


def clusters_of(variables: Mapping[str, Mapping[str, Any]], groups: Mapping[str, Collection[str]]) -> dict[tuple[str, str], list[str]]:
    """Return the hosts of each cluster, by the names of its two groups. `variables`: the variables of each host."""
    clusters: dict[tuple[str, str], list[str]] = {}
    for host, values in variables.items():
        members, nodes = (str(values.get(daemon + "_group") or daemon) for daemon in ("horaemeta", "horaedb"))
        if host in groups.get(members, ()) or host in groups.get(nodes, ()):
            clusters.setdefault((members, nodes), []).append(host)
    return clusters


@rule("inventory.clusters")
def several_clusters(clusters: Mapping[tuple[str, str], Sequence[str]]) -> Faults:
    """Refuse a run on several clusters, because it would only handle the first. `clusters`: the names of both groups -> hosts of this run."""
    if len(clusters) > 1:
        yield (
            (),
            "horaemeta_group and horaedb_group name %d clusters: %s."
            % (len(clusters), "; ".join("%s and %s on %s" % (*groups, named(hosts)) for groups, hosts in clusters.items())),
            "Run one cluster at a time: %s. For a single cluster, set both variables for all hosts."
            % ", then ".join("--limit %s:%s" % groups for groups in clusters),
        )
