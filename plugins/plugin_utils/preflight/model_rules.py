# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The rules that only need the model, in their order of execution. All other rules are in registry.py."""

from __future__ import annotations

from collections.abc import Iterable
from types import ModuleType
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Finding, Rule
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import node_count_rules, placement_rules, topology_rules


def rules_of(*modules: ModuleType) -> tuple[Rule, ...]:
    """Return the rules of these modules in the order of their definition. Imported rules are skipped."""
    return tuple(
        value
        for module in modules
        for value in vars(module).values()
        if isinstance(value, Rule) and value.check.__module__ == module.__name__
    )


def findings(rules: Iterable[Rule], *facts: Any) -> list[Finding]:
    """Run all rules, so that operators see all problems at once."""
    return [finding for check in rules for finding in check(*facts)]


TOPOLOGY = rules_of(node_count_rules, topology_rules, placement_rules)
