# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Decide each variable of a host from all calls of roles in a playbook. Pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.access import DEFAULTS as ACCESS_DEFAULTS
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import build
from ansible_collections.horaedb.cluster.plugins.plugin_utils.playbook.host_values import owners

Values = Mapping[str, Mapping[str, Any]]
_UNSET = object()


@dataclass(frozen=True)
class Source:
    """The values that one call of a role has for one host.

    `values`: set by the playbook. `failing`: names that can't be evaluated yet.
    `is_target`: the role runs on this host. Otherwise `values` only describe the host to the other hosts.
    `is_predicted`: the call hasn't run yet, so a later task may still change its values.
    """

    role: str
    values: Mapping[str, Any]
    failing: Sequence[str]
    is_target: bool
    is_predicted: bool

    @property
    def kind(self) -> tuple[str, bool]:
        return self.role, self.is_target


def with_source(sources: Sequence[Source], source: Source) -> list[Source]:
    """Add the values of a running call in place of its prediction."""
    if source.is_predicted and any(other.kind == source.kind for other in sources):
        return list(sources)
    kept = [other for other in sources if not other.is_predicted or other.kind != source.kind]
    return kept if source in kept else [*kept, source]


def decide(sources: Sequence[Source], inventory: Mapping[str, Any]) -> tuple[dict[str, Any], dict[str, list[str]]]:
    """Return the values that the playbook sets, and the roles that disagree about a variable.

    The role that owns an option decides it. If only another role gets a value, that value would have no effect, which is a disagreement.
    """
    values, disagreements = {}, {}
    for name in dict.fromkeys(name for source in sources for name in source.values):
        setting = [source for source in sources if name in source.values]
        owning = [source for source in sources if source.is_target and source.role == owners().get(name)]
        if any(name in source.values for source in owning):
            deciding = [source for source in owning if name not in source.failing]
        elif any(name in source.failing for source in owning):
            continue
        else:
            deciding = [source for source in setting if source.is_target] or setting
            deciding += owning
        candidates = [source.values.get(name, inventory.get(name, _UNSET)) for source in deciding]
        if any(candidate != candidates[0] for candidate in candidates):
            disagreements[name] = list(dict.fromkeys(source.role for source in deciding))
        values[name] = next(source.values[name] for source in deciding if name in source.values)
    return values, disagreements


def needed_earlier(before: Values, host: str, changes: Mapping[str, Any], groups: Mapping[str, Sequence[str]], is_checked: bool) -> list[str]:
    """Return the changed variables of a host that earlier roles have used. `is_checked`: preflight has already run on this host."""

    def used_values(values: Values) -> Any:
        topology = build(*({name: values[name] for name in groups[daemon]} for daemon in ("horaemeta", "horaedb"))).topology
        return (topology, [values[host].get(name) for name in ACCESS_DEFAULTS]) if is_checked else _seen_by_other_hosts(topology)

    used_before = used_values(before)
    return [name for name, value in changes.items() if used_values({**before, host: {**before[host], name: value}}) != used_before]


def _seen_by_other_hosts(topology: Topology) -> Any:
    return (
        (topology.cluster, topology.topology_type, topology.shard_total, topology.node_count, topology.root_path),
        [(member.name, member.api, member.client_url, member.peer_url) for member in topology.members],
        [(node.name, node.http) for node in topology.nodes],
    )
