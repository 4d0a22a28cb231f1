"""The documentation of every module, as `ansible-doc horaedb.cluster.NAME` shows it."""

from __future__ import annotations

import ast
import json
import pathlib
from typing import Any

import pytest
import yaml

from tests.unit.action.playbook_runner import ansible

MODULES = sorted((pathlib.Path(__file__).resolve().parents[3] / "plugins" / "modules").glob("*.py"))
ATTRIBUTES = {"check_mode", "diff_mode", "idempotent", "platform"}


@pytest.fixture(scope="module")
def documentation(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Any]:
    """The documentation by module name, including the fragments."""
    run = ansible(tmp_path_factory.mktemp("doc"), "doc", "--json", *("horaedb.cluster." + path.stem for path in MODULES))
    assert run.returncode == 0, run.stderr
    return {name.split(".")[-1]: entry["doc"] for name, entry in json.loads(run.stdout).items()}


@pytest.mark.parametrize("path", MODULES, ids=lambda path: path.stem)
def test_every_module_documents_its_attributes(path: pathlib.Path, documentation: dict[str, Any]) -> None:
    """Users need to know whether a module supports check mode, whether it is idempotent, and on which platforms it runs."""
    attributes = documentation[path.stem]["attributes"]
    action = {"action"} if (path.parents[1] / "action" / path.name).exists() and "action" in attributes else set()
    assert set(attributes) == ATTRIBUTES | action
    assert {attribute["support"] for attribute in attributes.values()} <= {"full", "partial", "none", "N/A"}


@pytest.mark.parametrize("path", MODULES, ids=lambda path: path.stem)
def test_every_module_refers_to_other_modules_of_the_collection(path: pathlib.Path, documentation: dict[str, Any]) -> None:
    referenced = [entry["module"] for entry in documentation[path.stem]["seealso"] if "module" in entry]
    other_modules = {"horaedb.cluster." + other.stem for other in MODULES if other != path}
    assert referenced
    assert set(referenced) <= other_modules


@pytest.mark.parametrize("path", MODULES, ids=lambda path: path.stem)
def test_the_documentation_has_no_duplicate_keys(path: pathlib.Path) -> None:
    """YAML silently uses the last value, and so does ansible-test of ansible-core 2.19."""
    names = ("DOCUMENTATION", "RETURN")
    for node in ast.parse(path.read_text(encoding="utf-8")).body:
        if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) in names:
            assert duplicate_keys(yaml.compose(ast.literal_eval(node.value))) == []


def duplicate_keys(node: Any) -> list[str]:
    """Return the keys that occur more than once in a mapping."""
    if isinstance(node, yaml.SequenceNode):
        return [key for entry in node.value for key in duplicate_keys(entry)]
    if not isinstance(node, yaml.MappingNode):
        return []
    keys = [key.value for key, _value in node.value]
    return [key for key in dict.fromkeys(keys) if keys.count(key) > 1] + [key for _key, value in node.value for key in duplicate_keys(value)]
