"""Every preflight rule is registered, documented and tested."""

from __future__ import annotations

import ast
import pathlib
import re
from collections.abc import Iterator

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import host_rules, model_rules, registry

from tests.unit.plugin_utils.preflight import host_cases, live_cases, static_cases

ROOT = pathlib.Path(__file__).parents[4]
IDS = [rule.id for rule in registry.RULES]
# A whole id, in any quotes: `store.key` is not found in `store.key_id` or `store.key()`.
WHOLE_ID = re.compile(r"(?<![\w./%-])[a-z]+(?:[.-][a-z]+)+(?![\w(-]|\.\w)")


def defined_rule_ids(source: str) -> Iterator[str]:
    """Yield the ids of the rules that the source code defines."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "rule":
            assert isinstance(node.args[0], ast.Constant), "an id that can't be found: %s" % ast.unparse(node)
            yield str(node.args[0].value)


def read_files(*paths: str) -> dict[str, str]:
    files = [path for place in paths for path in ([ROOT / place] if (ROOT / place).is_file() else sorted((ROOT / place).rglob("*")))]
    return {str(path.relative_to(ROOT)): path.read_text(encoding="utf-8") for path in files if path.suffix in (".py", ".yml", ".md", ".j2")}


def test_every_rule_is_in_the_registry_once() -> None:
    """Detects a rule in a file that the registry doesn't import, and two rules with the same id."""
    sources = {name: text for name, text in read_files("plugins").items() if name.endswith(".py") and not name.endswith("model/finding.py")}
    assert sorted(rule_id for text in sources.values() if "rule(" in text for rule_id in defined_rule_ids(text)) == sorted(IDS)


def test_every_rule_is_documented_once_with_its_severity() -> None:
    text = (ROOT / "docs/rules.md").read_text(encoding="utf-8")
    rows = re.findall(r"^\| `([a-z.-]+)` \| (.+) \| (.+) \| (.+) \|$", text, re.MULTILINE)
    # The module storage_check reports the other rows itself.
    preflight_rows = [row for row in rows if row[0] in IDS or not row[0].startswith(("store.", "wal.", "disk."))]
    assert sorted(row[0] for row in preflight_rows) == sorted(IDS)
    warnings = {rule.id for rule in registry.RULES if rule.severity == WARNING}
    assert {row[0] for row in preflight_rows if row[1].startswith("*warning*")} == warnings


def test_every_rule_has_a_test() -> None:
    test_sources = "".join(text for name, text in read_files("tests/unit", "molecule/guards").items())
    assert set(IDS) - set(WHOLE_ID.findall(test_sources)) == set()


def test_host_model_and_live_rules_each_have_a_dedicated_case() -> None:
    """A rule must be the first finding of a case that checks its message, not just a side effect of another mistake."""
    host_rule_ids = {
        rule.id
        for rule in (host_rules.not_root, host_rules.old_python, host_rules.old_systemd, host_rules.uninstallable_packages, host_rules.unfinished_takeover)
    }
    value_rule_ids = {rule.id for rule in registry.rules_of(registry.cluster_model)}
    rows = [*static_cases.CASES, *live_cases.CASES, *host_cases.CASES]
    triggered = {next(iter(case.found)) for case in rows if case.words}
    assert triggered - {rule.id for rule in registry.SETTINGS} == host_rule_ids | value_rule_ids | {
        rule.id for rule in (*model_rules.TOPOLOGY, *registry.RUNNING)
    }
