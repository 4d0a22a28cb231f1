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


def made(source: str) -> Iterator[str]:
    """The ids of the rules that a source makes."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "rule":
            assert isinstance(node.args[0], ast.Constant), "an id that can't be found: %s" % ast.unparse(node)
            yield str(node.args[0].value)


def named(text: str, rule_id: str) -> bool:
    """As an id, in whatever quotes; `store.key` isn't in `store.key_id` and `store.key()`."""
    return rule_id in text and re.search(r"(?<![\w./%%-])%s(?![\w(-]|\.\w)" % re.escape(rule_id), text) is not None


def texts(*places: str) -> dict[str, str]:
    files = [path for place in places for path in ([ROOT / place] if (ROOT / place).is_file() else sorted((ROOT / place).rglob("*")))]
    return {str(path.relative_to(ROOT)): path.read_text(encoding="utf-8") for path in files if path.suffix in (".py", ".yml", ".md", ".j2")}


def test_every_rule_is_in_the_registry_once() -> None:
    """Breaks when a rule stands in a file that the registry doesn't import, or two have one id."""
    sources = {name: text for name, text in texts("plugins").items() if name.endswith(".py") and not name.endswith("model/finding.py")}
    assert sorted(rule_id for text in sources.values() for rule_id in made(text)) == sorted(IDS)


def test_every_rule_is_explained_to_operators_once() -> None:
    """Breaks when docs/rules.md lacks a rule, has one that is gone, or calls an error a warning."""
    text = (ROOT / "docs/rules.md").read_text(encoding="utf-8")
    rows = re.findall(r"^\| `([a-z.-]+)` \| (.+) \| (.+) \| (.+) \|$", text, re.MULTILINE)
    # The module storage_check reports the other rows itself.
    ours = [row for row in rows if row[0] in IDS or not row[0].startswith(("store.", "wal.", "disk."))]
    assert sorted(row[0] for row in ours) == sorted(IDS)
    warnings = {rule.id for rule in registry.RULES if rule.severity == WARNING}
    assert {row[0] for row in ours if row[1].startswith("*warning*")} == warnings


def test_every_rule_has_a_test() -> None:
    quoted = "".join(text for name, text in texts("tests/unit", "molecule/guards").items())
    assert [rule_id for rule_id in IDS if not named(quoted, rule_id)] == []


def test_every_rule_is_broken_on_its_own_account() -> None:
    """First in a row's findings: with words of its own, not as the by-product of another mistake."""
    hosts = {rule.id for rule in (host_rules.not_root, host_rules.old_python, host_rules.old_systemd, host_rules.uninstallable_packages)}
    values = {rule.id for rule in registry.rules_of(registry.cluster_model)}
    rows = [*static_cases.CASES, *live_cases.CASES, *host_cases.CASES]
    broken = {next(iter(case.found)) for case in rows if case.words}
    assert broken - {rule.id for rule in registry.SETTINGS} == hosts | values | {
        rule.id for rule in (*model_rules.TOPOLOGY, *registry.RUNNING)
    }
