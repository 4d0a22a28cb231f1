"""The argument specs, the defaults and the README of each role agree."""

from __future__ import annotations

import ast
import importlib
import pathlib
import re
import subprocess
import sys
from typing import Any

import pytest
import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.horaedb.cluster.plugins.filter import cluster, status
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import HOSTS
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import TABLE, variables

ROOT = pathlib.Path(__file__).resolve().parents[3]
ROLES = sorted(path.parents[1].name for path in (ROOT / "roles").glob("*/meta/main.yml"))
ALLOWED_TYPES = {"str", "int", "float", "bool", "dict", "list", "path", "raw"}


def load(path: pathlib.Path) -> Any:
    return yaml.safe_load(path.read_text(encoding="utf-8")) if path.exists() else {}


def specs(role: str) -> dict[str, Any]:
    return load(ROOT / "roles" / role / "meta" / "argument_specs.yml")["argument_specs"]


def defaults(role: str) -> dict[str, Any]:
    return load(ROOT / "roles" / role / "defaults" / "main.yml")


def leaves(value: Any) -> list[Any]:
    inner = value.values() if isinstance(value, dict) else value if isinstance(value, list) else None
    return [value] if inner is None else [leaf for item in inner for leaf in leaves(item)]


def test_the_roles_are_found() -> None:
    assert {"preflight", "horaedb", "horaemeta", "meta_proxy"} <= set(ROLES)


@pytest.mark.parametrize("role", ROLES)
def test_argument_specs_match_the_role_defaults(role: str) -> None:
    options = specs(role)["main"]["options"]
    optional = {name: option.get("default") for name, option in options.items() if not option.get("required")}
    assert optional == defaults(role)
    assert {name: type(value) for name, value in optional.items()} == {name: type(value) for name, value in defaults(role).items()}
    assert all("default" not in option for option in options.values() if option.get("required"))


@pytest.mark.parametrize("role", ROLES)
def test_defaults_have_the_types_of_their_options(role: str) -> None:
    """Ansible's validator must accept the defaults unchanged. It would convert a default of the wrong type."""
    options = specs(role)["main"]["options"]
    assert {option["type"] for option in options.values()} <= ALLOWED_TYPES
    values = {name: value for name, value in defaults(role).items() if value is not None}
    arguments = {**values, **{name: "/x" for name, option in options.items() if option.get("required")}}
    result = ArgumentSpecValidator(options).validate(arguments)
    assert result.error_messages == []
    assert {name: result.validated_parameters[name] for name in arguments} == arguments


@pytest.mark.parametrize("role", ROLES)
def test_every_option_has_the_role_prefix_and_a_description(role: str) -> None:
    for name, option in specs(role)["main"]["options"].items():
        assert name.startswith(role + "_")
        texts = [option["description"]] if isinstance(option["description"], str) else option["description"]
        assert all(text.endswith(".") for text in texts)
        if "default" not in option and not option.get("required"):
            assert texts[-1].startswith(("The default is", "Without it")), name


@pytest.mark.parametrize("role", ROLES)
def test_defaults_contain_no_expressions(role: str) -> None:
    """The model reads the file itself, without templating."""
    assert not [leaf for leaf in leaves(defaults(role)) if isinstance(leaf, str) and ("{{" in leaf or "{%" in leaf)]


@pytest.mark.parametrize("role", ROLES)
def test_main_and_restart_have_entry_points_with_the_same_options(role: str) -> None:
    entries = specs(role)
    restart = (ROOT / "roles" / role / "tasks" / "restart.yml").exists()
    assert set(entries) == ({"main", "restart"} if restart else {"main"})
    assert all(entry["options"] == entries["main"]["options"] for entry in entries.values())


@pytest.mark.parametrize("role", ROLES)
def test_every_option_is_used(role: str) -> None:
    """An option is used by the role, by the model that reads the inventory, or as the value of a configuration key."""
    files = [path for path in (ROOT / "roles" / role).rglob("*") if path.parent.name in ("tasks", "vars", "templates")]
    files.append(ROOT / "plugins" / "plugin_utils" / "inventory" / "cluster_model.py")
    files.append(ROOT / "plugins" / "plugin_utils" / "operation" / "run_state.py")
    # The schemas name the variables for optional features of a build. Every version is read as `<role>_version`.
    files += (ROOT / "plugins" / "plugin_utils" / "schema" / "versions").glob("*.yml")
    source_text = "\n".join(path.read_text(encoding="utf-8") for path in files)
    # Read as `<role>_group`.
    names = set(specs(role)["main"]["options"]) - {role + "_group", role + "_version"}
    if role in TABLE:
        names -= {row.name for row in variables(role).values() if row.key}
    assert [name for name in names if not re.search(r"\b%s\b" % name, source_text)] == []


@pytest.mark.parametrize("role", ROLES)
def test_the_readme_names_every_option(role: str) -> None:
    text = (ROOT / "roles" / role / "README.md").read_text(encoding="utf-8")
    assert [name for name in specs(role)["main"]["options"] if "`%s`" % name not in text] == []


def test_the_readmes_and_the_page_of_all_keys_are_up_to_date() -> None:
    result = subprocess.run(
        [sys.executable, str(ROOT / "generators" / "generate.py"), "--check"], capture_output=True, text=True, timeout=60, check=False
    )
    assert (result.returncode, result.stdout) == (0, ""), result.stdout + result.stderr


def test_the_action_group_has_every_module() -> None:
    """Otherwise `module_defaults` for the group would silently miss a module."""
    groups = load(ROOT / "meta" / "runtime.yml")["action_groups"]
    assert groups["horaedb"] == sorted(path.stem for path in (ROOT / "plugins" / "modules").glob("*.py"))


def test_every_filter_and_action_is_documented() -> None:
    assert {path.stem for path in (ROOT / "plugins" / "filter").glob("*.yml")} == {*cluster.FilterModule().filters(), *status.FilterModule().filters()}
    modules = {path.stem for path in (ROOT / "plugins" / "modules").glob("*.py")}
    assert {path.stem for path in (ROOT / "plugins" / "action").glob("*.py")} <= modules


@pytest.mark.parametrize("name", ["bundle", "config_adopt", "config_check", "host_check", "topology_check"])
def test_the_options_of_an_action_match_its_documentation(name: str) -> None:
    """The options are declared in the action plugin and documented in the module of the same name."""
    source = ast.parse((ROOT / "plugins" / "action" / (name + ".py")).read_text(encoding="utf-8"))
    calls = [node for node in ast.walk(source) if isinstance(node, ast.Call) and ast.unparse(node.func) == "self.validate_argument_spec"]
    constants = {ast.unparse(node.targets[0]): node.value for node in source.body if isinstance(node, ast.Assign)}
    spec = constants.get(ast.unparse(calls[0].args[0]), calls[0].args[0])
    assert isinstance(spec, ast.Dict)
    declared = {key.value: ast.literal_eval(value) for key, value in zip(spec.keys, spec.values, strict=True) if isinstance(key, ast.Constant)}
    shared = {"HOSTS": HOSTS}
    for key, value in zip(spec.keys, spec.values, strict=True):
        if key is None:
            declared.update(shared[ast.unparse(value)])
    for option in declared.values():
        # no_log is not part of the documentation.
        option.pop("no_log", None)
    module = ast.parse((ROOT / "plugins" / "modules" / (name + ".py")).read_text(encoding="utf-8"))
    texts = {ast.unparse(node.targets[0]): ast.literal_eval(node.value) for node in module.body if isinstance(node, ast.Assign)}
    documentation = yaml.safe_load(texts["DOCUMENTATION"])
    documented = dict(documentation["options"])
    for fragment in documentation.get("extends_documentation_fragment", ()):
        text = importlib.import_module("ansible_collections.horaedb.cluster.plugins.doc_fragments." + fragment.split(".")[2])
        documented.update(yaml.safe_load(text.ModuleDocFragment.DOCUMENTATION)["options"])
    prose_keys = ("description", "version_added")
    assert {option: {key: value for key, value in body.items() if key not in prose_keys} for option, body in documented.items()} == declared
    yaml.safe_load(texts["EXAMPLES"])
    yaml.safe_load(texts["RETURN"])
