# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The inventory variables with which this collection continues a daemon that was started by hand. Pure."""

from __future__ import annotations

import copy
import posixpath
import re
from collections.abc import Mapping
from typing import Any

import yaml
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.placement_rules import HOMES, TEMPORARY
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import storage_table
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import tables

FILE = "takeover.yml"
# Beside the inventory. Ansible skips this extension when it reads a folder as the inventory.
PLAN = "takeover-plan.txt"
HEADER = "---\n# Written by horaedb.cluster.takeover from the running daemons. It doesn't write this file again, so you can edit it.\n"
# The collection's values protect the shards, or follow from the inventory.
REPLACED_VARIABLES = ("horaemeta_user", "horaemeta_default_cluster_node_count", "horaedb_user", "horaedb_meta_endpoint")
REPLACED_SETTINGS = (
    *("tracing.dir", "analytic.storage.disk_cache_dir", "cluster_deployment.meta_client.lease", "cluster_deployment.meta_client.timeout"),
    *("cluster_deployment.etcd_client.shard_lock_lease_ttl_sec", "cluster_deployment.etcd_client.enable_shard_lock_fast_reacquire"),
)
_OUR_EXPRESSION = re.compile(r"\{\{ (vault_\w+ \}\}|inventory_dir \}\}/[\w./-]+)")


def storage_keys(daemon: str, values: Mapping[str, Any]) -> dict[str, str]:
    """Return the keys of the daemon's file that name the types and directories of its data. values: its variables with the role's defaults."""
    if daemon == "horaemeta":
        return {"data-dir": values["horaemeta_data_dir"]}
    storage = {".".join(path): storage_table(values[variable], values["horaedb_data_dir"]) for variable, path in tables(daemon).items()}
    return {"%s.%s" % (path, key): table[key] for path, table in storage.items() for key in ("type", "data_dir") if key in table}


def reason_to_move(path: str, former: Mapping[str, Any]) -> str:
    """Return why the data can't stay in this directory of the host, or an empty text. former: the result of the procedure examine_former."""
    if path in former["in_container"]:
        return "it belongs to the container"
    if former["foreign"][path]:
        return "it also contains %s, which the takeover leaves alone" % ", ".join(former["foreign"][path][:10])
    reasons = {TEMPORARY: "a reboot may delete it", HOMES: "the new unit can't read home directories"}
    return next((reason for folders, reason in reasons.items() if any(posixpath.commonpath([folder, path]) == folder for folder in folders)), "")


def for_takeover(daemon: str, adopted: Mapping[str, Any], former: Mapping[str, Any], host: str, address: str) -> dict[str, Any]:
    """Adjust the variables of adopt.yml. address: the host's address in the inventory."""
    variables = {name: copy.deepcopy(value) for name, value in adopted.items() if name not in REPLACED_VARIABLES}
    variables.pop(daemon + "_data_dir", None)
    staying = {key: path for key, path in former["directories"].items() if not reason_to_move(path, former)}
    is_one_directory = len(set(former["directories"].values())) == 1
    if is_one_directory and staying:
        variables[daemon + "_data_dir"] = next(iter(staying.values()))
    for variable, path in {} if is_one_directory else tables(daemon).items():
        if "data_dir" in variables.get(variable, {}):
            variables[variable]["data_dir"] = staying.get(".".join(path) + ".data_dir", "/var/lib/horaedb/" + path[-1])
    for key in REPLACED_SETTINGS:
        _remove(variables, ["horaedb_settings", *key.split(".")])
    # adopt.yml omits a member's loopback address, but the member list has it.
    variables[daemon + "_address"] = variables.pop("horaedb_server_addr", None) or variables.get("horaemeta_address", "127.0.0.1")
    if former["is_install_dir_used"]:
        variables[daemon + "_install_dir"] = "/opt/%s-managed" % daemon
    implied = {daemon + "_address": address, "horaemeta_node_name": host}
    return {name: value for name, value in variables.items() if implied.get(name) != value}


def files(folder: str, groups: Mapping[str, Mapping[str, Mapping[str, Any]]]) -> list[dict[str, str]]:
    """Return path and content of the files. groups: group -> host -> variables.

    Common values belong to the group, so that later hosts get them. The first group's file comes last, because it marks the files as complete.
    """
    by_host: dict[str, dict[str, Any]] = {}
    by_group = {}
    for group, hosts in reversed(list(groups.items())):
        first: Mapping[str, Any] = next(iter(hosts.values()), {})
        own_values = re.compile("_(address|node_name)$")
        common = {name: value for name, value in first.items() if all(other.get(name) == value for other in hosts.values()) and not own_values.search(name)}
        by_group[group] = common
        for host, variables in hosts.items():
            by_host.setdefault(host, {}).update({name: value for name, value in variables.items() if name not in common})
    contents = {"host_vars/" + host: values for host, values in by_host.items() if values}
    contents.update({"group_vars/" + group: values for group, values in by_group.items()})
    texts = {name: HEADER + yaml.dump(values, Dumper=_Dumper, sort_keys=False) for name, values in contents.items()}
    return [{"path": "%s/%s/%s" % (folder, name, FILE), "content": text} for name, text in texts.items()]


def vault_names(text: str) -> list[str]:
    """Return the variables that replace secrets in the text of files()."""
    return sorted(set(re.findall(r"'\{\{ (vault_\w+) \}\}'", text)))


def _remove(tree: dict[str, Any], path: list[str]) -> None:
    """Remove a key, and the tables that become empty."""
    if len(path) == 1:
        tree.pop(path[0], None)
    elif tree.get(path[0]):
        _remove(tree[path[0]], path[1:])
        if not tree[path[0]]:
            del tree[path[0]]


class _Dumper(yaml.SafeDumper):
    """Keeps Ansible from evaluating a text of the former configuration."""

    def represent_text(self, text: str) -> yaml.ScalarNode:
        looks_like_jinja = re.search(r"\{[{%#]", text) and not _OUR_EXPRESSION.fullmatch(text)
        return self.represent_scalar("!unsafe", text, style="'") if looks_like_jinja else self.represent_str(text)


_Dumper.add_representer(str, _Dumper.represent_text)
