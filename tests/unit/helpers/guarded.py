"""Check an inventory like preflight's action plugin, but without Ansible: the model's rules, then the schemas."""

from __future__ import annotations

from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Finding
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import build
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import MEMBER_ROLES, NODE_ROLES
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import model_rules, settings_rules

from tests.unit.helpers.model_inventory import MEMBERS, NODES, Changes, with_defaults


def judged(
    members: Changes | None = None, nodes: Changes | None = None, start: tuple[Changes, Changes] = (MEMBERS, NODES)
) -> list[Finding]:
    member_vars, node_vars = with_defaults(start[0], members or {}, MEMBER_ROLES), with_defaults(start[1], nodes or {}, NODE_ROLES)
    built = build(member_vars, node_vars)
    findings = built.unreadable or model_rules.findings(model_rules.TOPOLOGY, built.topology)
    return findings + settings_rules.problems(built, member_vars, node_vars, built.explained(findings))


def of(side: str, variables: dict[str, Any]) -> list[Finding]:
    """Return the findings for a valid inventory with these variables set on meta1 (side `meta`) or on db1 (any other side)."""
    findings = judged(members={"meta1": variables}) if side == "meta" else judged(nodes={"db1": variables})
    # Every case with a bucket would get this warning.
    return [finding for finding in findings if finding.rule != "power.unprotected"]
