"""The table of variables and keys is complete, agrees with the schemas and roles, and a new key needs no code besides its row."""

from __future__ import annotations

import json
import os
import pathlib
import shutil
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

import pytest
import yaml
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import defaults
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.argument_specs import options
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import horaedb_config, horaemeta_config
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.keys import DAEMONS, Key, load, versions
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import ADDED, Kind, tables, variables, written
from jinja2 import Template

from tests.unit.helpers.model_inventory import good

ROOT = pathlib.Path(__file__).resolve().parents[4]
# The kind for each schema type. For the other types, any text may be valid.
KINDS = {"port": Kind.PORT, "int": Kind.NUMBER, "uint": Kind.NUMBER, "u32": Kind.NUMBER}
TYPES = {Kind.PORT: ("int",), Kind.NUMBER: ("int",), Kind.TEXT: ("str",), Kind.PATH: ("path",), Kind.TABLE: ("dict",)}


@pytest.mark.parametrize("daemon", DAEMONS)
def test_the_table_has_exactly_the_options_of_the_role(daemon: str) -> None:
    """Without a row, the effect of changing an option is unknown."""
    assert sorted(variables(daemon)) == sorted(options(daemon))
    assert set(defaults(daemon)) <= set(variables(daemon))


@pytest.mark.parametrize("daemon", DAEMONS)
def test_a_variable_named_after_a_key_maps_to_a_key(daemon: str) -> None:
    """If a row omits its key, nothing reads the variable."""
    names = {path.rpartition(".")[2].replace("-", "_") for path in load(daemon, versions(daemon)[-1]).paths}
    without_key = [row.name for row in variables(daemon).values() if not row.key and row.name[len(daemon) + 1 :] in names]
    assert [name for name in without_key if name not in ADDED.values()] == []


@pytest.mark.parametrize(("daemon", "version"), [(daemon, version) for daemon in DAEMONS for version in versions(daemon)])
def test_the_table_agrees_with_the_schemas_and_the_roles(daemon: str, version: str) -> None:
    paths = load(daemon, version).paths
    assert set(written(daemon)) <= set(paths)
    for row in variables(daemon).values():
        node = paths.get(row.key)
        if isinstance(node, Key):
            assert (row.name, row.environment) == (row.name, node.env)
            assert row.kind in (KINDS.get(node.type, Kind.TEXT), Kind.PATH, Kind.OTHER) and (node.type == "port") == (row.kind is Kind.PORT), row.name
        assert row.kind not in TYPES or options(daemon)[row.name]["type"] in TYPES[row.kind], row.name


@pytest.mark.parametrize(("daemon", "tree"), [("horaemeta", horaemeta_config(good(), "meta1")), ("horaedb", horaedb_config(good(), "db1"))])
def test_the_table_lists_exactly_the_rendered_keys(daemon: str, tree: dict[str, Any]) -> None:
    whole = {".".join(path) for path in tables(daemon).values()}
    inside = {*ADDED, *(path + ".type" for path in whole)} if whole else set()
    assert set(_paths(tree)) == set(written(daemon)) - whole - {"analytic.table_opts.ttl"} | inside  # horaedb_retention has no default


def _paths(tree: Any, prefix: str = "") -> Iterator[str]:
    for name, value in tree.items():
        if isinstance(value, dict):
            yield from _paths(value, prefix + name + ".")
        else:
            yield prefix + name


@pytest.mark.parametrize(("daemon", "host"), [("horaemeta", "meta2"), ("horaedb", "db2")])
def test_a_role_passes_every_port_to_the_daemon_module(daemon: str, host: str) -> None:
    """The module checks which process holds each port before it stops anything. A handwritten list in the role would miss new ports."""
    *_keeper_tasks, task = yaml.safe_load((ROOT / "roles" / daemon / "tasks/converge.yml").read_text())
    topology = good().to_dict()
    [process] = [entry for entry in topology["members"] + topology["nodes"] if entry["host"] == host]
    process["ports"]["new"] = 1
    assert Template(task["horaedb.cluster.daemon"]["ports"]).render(lookup=lambda *_terms: process) == str(list(process["ports"].values()))
    assert {name for name in options(daemon) if name.endswith("_port")} == set(process["ports"]) - {"new"}


# Three keys that have no variable yet: a port, a number and a duration. Format: name: (row, type, default, another value).
NEW_VARIABLES = {
    "horaedb_console_port": ('ROLLS, "tracing.console.port", Kind.PORT', "int", 6669, 6670),
    "horaedb_read_thread_num": ('ROLLS, "runtime.read_thread_num", Kind.NUMBER', "int", 8, 16),
    "horaedb_request_timeout": ('ROLLS, "server.timeout"', "str", None, "30s"),
}
# This script runs in the copy of the collection and uses only the copy's plugins and roles.
REPORT_SCRIPT = """
import json, sys
import tomli_w
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt.installed_daemon import InstalledDaemon
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt.variables import adopted
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import defaults
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.inventory_rules import known_variables
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import horaedb_config
from tests.unit.helpers.guarded import judged
from tests.unit.helpers.model_inventory import Case

new_values = json.loads(sys.argv[1])
topology = Case("", {}, nodes={"db1": new_values}).built().topology
changed, default = (horaedb_config(topology, host) for host in ("db1", "db2"))
installed = InstalledDaemon(text=tomli_w.dumps(changed), hostname="db1")
invalid = {"horaedb_console_port": 5440, "horaedb_read_thread_num": "many", "horaedb_request_timeout": "soon"}
print(json.dumps({
    "known": sorted(set(new_values) & known_variables()),
    "changed": changed,
    "default": default,
    "ports": topology.to_dict()["nodes"][0]["ports"],
    "adopted": adopted("horaedb", installed, None, defaults("horaedb"), False).variables,
    "valid_findings": [finding.sentence() for finding in judged(nodes={"*": new_values})],
    "invalid_findings": {name: [finding.sentence() for finding in judged(nodes={"db1": {name: value}})] for name, value in invalid.items()},
}))
"""


@pytest.fixture(scope="module")
def report(tmp_path_factory: pytest.TempPathFactory) -> Any:
    """Run a copy of the collection with three more variables, each added to the table, the defaults and the argument specs."""
    top = tmp_path_factory.mktemp("copy")
    copy = top / "ansible_collections" / "horaedb" / "cluster"
    for name in ("plugins", "roles"):
        shutil.copytree(ROOT / name, copy / name, ignore=shutil.ignore_patterns("__pycache__"))
    table, default, specs = (
        copy / "plugins/plugin_utils/schema/variables.py",
        copy / "roles/horaedb/defaults/main.yml",
        copy / "roles/horaedb/meta/argument_specs.yml",
    )
    for name, (row, kind, value, _other) in NEW_VARIABLES.items():
        _insert(table, '        Variable("horaedb_service_options"', '        Variable("%s", %s),\n' % (name, row))
        _insert(default, "horaedb_service_options:", "%s: %s\n" % (name, json.dumps(value)))
        spec = {"type": kind, "description": "New."} if value is None else {"type": kind, "default": value, "description": "New."}
        _insert(specs, "      horaedb_service_options:", "      %s: %s\n" % (name, json.dumps(spec)))
    values_json = json.dumps({name: other for name, (_row, _kind, _value, other) in NEW_VARIABLES.items()})
    path = os.pathsep.join([str(top), str(ROOT)])
    process = subprocess.run(
        [sys.executable, "-c", REPORT_SCRIPT, values_json],
        env={**os.environ, "PYTHONPATH": path},
        cwd=top,
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )
    assert process.returncode == 0, process.stderr
    return json.loads(process.stdout)


def _insert(path: pathlib.Path, before: str, text: str) -> None:
    whole = path.read_text(encoding="utf-8")
    assert whole.count("\n" + before) == 1
    path.write_text(whole.replace("\n" + before, "\n" + text + before), encoding="utf-8")


def test_a_new_key_is_read_from_the_inventory_and_written(report: Any) -> None:
    assert report["known"] == sorted(NEW_VARIABLES) and report["valid_findings"] == []
    changed, default = report["changed"], report["default"]
    assert (changed["tracing"]["console"], changed["runtime"], changed["server"]["timeout"]) == ({"port": 6670}, {"read_thread_num": 16}, "30s")
    assert (default["tracing"]["console"], default["runtime"], "timeout" in default["server"]) == ({"port": 6669}, {"read_thread_num": 8}, False)


def test_a_new_key_is_adopted_from_a_configuration_file(report: Any) -> None:
    assert {name: value for name, value in report["adopted"].items() if name in NEW_VARIABLES} == {
        name: other for name, (*_row, other) in NEW_VARIABLES.items()
    }
    assert set(report["adopted"]["horaedb_settings"]) == {"cluster_deployment"}


def test_a_new_port_is_listed_and_checked_for_collisions(report: Any) -> None:
    assert report["ports"]["horaedb_console_port"] == 6670
    [sentence] = report["invalid_findings"]["horaedb_console_port"]
    assert "ports.collide" in sentence and "horaedb_console_port and horaedb_http_port" in sentence


def test_a_new_value_is_validated_by_its_type(report: Any) -> None:
    [number], [duration] = report["invalid_findings"]["horaedb_read_thread_num"], report["invalid_findings"]["horaedb_request_timeout"]
    assert "value.type" in number and "horaedb_read_thread_num is 'many'" in number
    assert "settings.value" in duration and duration.endswith("Correct horaedb_request_timeout.")
