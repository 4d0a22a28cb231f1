# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Files and names of the inventory that Ansible or this collection would ignore without an error."""

from __future__ import annotations

import difflib
import pathlib
import re
from collections.abc import Collection, Mapping, Sequence

from ansible.inventory.manager import InventoryManager
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Faults, Finding, rule
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import sources
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.renamed import FORMER_NAMES
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import MEMBER_ROLES, NODE_ROLES, defaults
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.argument_specs import options
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.inputs import INPUTS, RESULTS
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import keys
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import variable_of

# Prefixes of the roles' options and the playbooks' inputs.
PREFIXES = ("horaedb_", "horaemeta_", "horae_", "meta_proxy_", "shard_keeper_")
# Minimum similarity, from 0 to 1, for a name to count as a misspelt variable of this collection. Options with two letters swapped or one missing
# have at least 0.93; `horaedb_spare` and `horaedb` have 0.74.
ALIKE = 0.85
# Names with our prefix are refused anyway. From this similarity on, the message suggests the correct name.
ALIKE_WITH_PREFIX = 0.6
# The daemons have hundreds of keys, so a key is only suggested for a very similar name. `log_level` and `logger_level` have 0.92 with the prefix.
ALIKE_KEY = 0.9
# First letters of our names. Comparing names is slow, and a host has hundreds of variables from Ansible.
FIRST = ("h", "m", "s")
# Ansible's own variable for arguments that it can't parse.
REST = "_raw_params"


def known_variables() -> frozenset[str]:
    names = {*INPUTS, *RESULTS}
    for role in (*MEMBER_ROLES, *NODE_ROLES):
        names |= {*defaults(role), *options(role)}
    return frozenset(names)


def problems(names: Mapping[str, Collection[str]], groups: Mapping[str, Sequence[str]], cluster: Mapping[str, str]) -> list[Finding]:
    """Check the names of variables and groups. names: host -> its variables; cluster: group of this collection -> its name in the inventory."""
    return [*unknown_variable(names), *unknown_group(groups, cluster), *cut_off(names)]


def file_problems(inventory: InventoryManager, groups: Mapping[str, Sequence[str]], hosts: Collection[str]) -> list[Finding]:
    """Check the files of the inventory. `hosts`: the hosts of the cluster. `groups`: all groups."""
    cluster_groups = [name for name, members in groups.items() if not set(hosts).isdisjoint(members)]
    return [*unread_file(inventory), *hidden_file(inventory, {"group_vars": cluster_groups, "host_vars": hosts})]


@rule("inventory.unread")
def unread_file(inventory: InventoryManager) -> Faults:
    """Find inventory files that Ansible can't read. It only warns, and a static cluster that is created without some data nodes stays too small."""
    for file in sources.unread_files(inventory):
        yield (), "Ansible can't read the inventory file %s, so its hosts are missing." % file, sources.remedy(file)


@rule("inventory.hidden")
def hidden_file(inventory: InventoryManager, names: Mapping[str, Collection[str]]) -> Faults:
    for hidden, used in sources.hidden_variable_files(inventory, names):
        text = pathlib.Path(hidden).read_text(encoding="utf-8", errors="replace") if pathlib.Path(hidden).is_file() else ""
        if any(mark in text for mark in (*PREFIXES, "$ANSIBLE_VAULT")):
            message = "Ansible ignores the variables in %s" % hidden
            if pathlib.Path(used).exists():
                yield (), "%s, because %s exists." % (message, used), "Move them to %s." % used
            else:
                yield (), "%s, because of the file's name." % message, "Rename the file to %s." % used


@rule("inventory.variable")
def unknown_variable(names: Mapping[str, Collection[str]]) -> Faults:
    valid_names = known_variables()
    hosts: dict[str, list[str]] = {}
    for host, variables in names.items():
        for name in variables:
            if name.lower().startswith(FIRST) and name not in valid_names and name not in FORMER_NAMES.values():
                hosts.setdefault(name, []).append(host)
    for name in sorted(hosts):
        reserved = next((prefix for prefix in PREFIXES if name.startswith(prefix)), None)
        matches = similar_keys(name) + difflib.get_close_matches(name.lower(), valid_names, 1, ALIKE_WITH_PREFIX if reserved else ALIKE)
        if reserved is None and not matches:
            continue
        advice = "Your own variables can't begin with %s." % reserved if reserved else "Otherwise rename it."
        if matches and not matches[0].isidentifier():
            advice = "That is a key in a nested dictionary. " + advice
        change = "Did you mean %s? %s" % (matches[0], advice) if matches else advice
        yield hosts[name], "the variable %s has no effect." % name, change


def similar_keys(name: str) -> list[str]:
    """Return the place to set the configuration key that a name resembles: horaedb_settings.logger.level for horaedb_log_level.

    The list is empty if no key is similar, or if a variable of this collection is more similar.
    """
    daemon = name.split("_")[0]
    if daemon not in ("horaedb", "horaemeta"):
        return []
    schema = keys.load(daemon, keys.versions(daemon)[-1])
    paths = {
        "%s_%s" % (daemon, re.sub("[.-]", "_", path)): path.split(".")
        for path, key in schema.paths.items()
        if isinstance(key, keys.Key) and not key.unused and "[]" not in path
    }
    variables = known_variables()
    matches = difflib.get_close_matches(name, [*paths, *variables], 1, ALIKE_KEY)
    return [variable_of(daemon, paths[match], {})[0] for match in matches if match not in variables]


@rule("inventory.cut-off")
def cut_off(names: Mapping[str, Collection[str]]) -> Faults:
    """Find values of -e with spaces. Ansible splits them: it keeps the rest under this name, and `--option=value` becomes another variable."""
    if any(name == REST or name.startswith("-") for variables in names.values() for name in variables):
        yield (), "a value behind -e ends at its first space.", "Write all of it as JSON: -e '{\"horaedb_downtime_command\": \"apt-get --yes upgrade\"}'."


@rule("inventory.group")
def unknown_group(groups: Mapping[str, Sequence[str]], cluster: Mapping[str, str]) -> Faults:
    """Find misspelt names of our groups, if the group has a host that isn't in the cluster. `horaedb_2` may belong to another cluster."""
    inside = {host for name in cluster.values() for host in groups.get(name, ())}
    for name, members in sorted(groups.items()):
        outside = [host for host in members if host not in inside]
        if name in cluster.values() or not outside:
            continue
        for default_name, group in cluster.items():
            has_suffix = name.startswith(group) and not name[len(group)].isalpha()
            if not has_suffix and difflib.SequenceMatcher(None, name.lower(), group).ratio() >= ALIKE:
                yield (
                    outside,
                    "this collection doesn't use the group %s." % name,
                    "Did you mean %s? Correct it, or set %s_group=%s." % (group, default_name, name),
                )
