"""The documentation of the plugins: each is supported, internal or deprecated, and the docs, the reference and the warnings agree."""

from __future__ import annotations

import ast
import json
import pathlib
from collections.abc import Iterator
from typing import Any

import pytest
import yaml

from tests.unit.action.playbook_runner import ROOT, Play, ansible
from tests.unit.helpers.cluster_world import ok
from tests.unit.module_utils.scheduling.test_scheduling import SchedulerWorld
from tests.unit.modules import plugin_docs

MODULES = sorted((ROOT / "plugins" / "modules").glob("*.py"))
SUPPORTED_MODULES = [path for path in MODULES if ("module", path.stem) in plugin_docs.SUPPORTED]
ATTRIBUTES = {"check_mode", "diff_mode", "idempotent", "platform"}


@pytest.fixture(scope="module")
def documentation(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Any]:
    """The documentation by module name, including the fragments."""
    run = ansible(tmp_path_factory.mktemp("doc"), "doc", "--json", *("horaedb.cluster." + path.stem for path in MODULES))
    assert run.returncode == 0, run.stderr
    return {name.split(".")[-1]: entry["doc"] for name, entry in json.loads(run.stdout).items()}


@pytest.mark.parametrize("kind", ["module", "filter", "lookup"])
def test_every_plugin_is_supported_internal_or_deprecated(kind: str, tmp_path: pathlib.Path) -> None:
    run = ansible(tmp_path, "doc", "--json", "--list", "--type", kind, "horaedb.cluster")
    assert run.returncode == 0, run.stderr
    descriptions = {(kind, name.split(".")[-1]): text for name, text in json.loads(run.stdout).items()}
    deprecated = {plugin for plugin, text in descriptions.items() if text.startswith("Deprecated: ")}
    internal = {plugin for plugin, text in descriptions.items() if text.startswith("Internal: ")}
    assert internal
    assert set(descriptions) - internal - deprecated == {plugin for plugin in plugin_docs.SUPPORTED if plugin[0] == kind}
    assert deprecated == {plugin for plugin in plugin_docs.DEPRECATED if plugin[0] == kind}


@pytest.mark.parametrize(("kind", "name"), plugin_docs.SUPPORTED)
def test_every_supported_plugin_is_in_an_example(kind: str, name: str) -> None:
    """molecule/standalone/tests/test_plugin_examples.py runs these examples, except that of `shard`."""
    examples = plugin_docs.EXAMPLES[name] if kind == "module" else "".join(plugin_docs.EXAMPLES.values())
    assert "horaedb.cluster." + name in examples


@pytest.fixture
def scheduler() -> Iterator[SchedulerWorld]:
    world = SchedulerWorld()
    yield world
    world.stop()


def test_the_example_of_shard_runs(scheduler: SchedulerWorld, tmp_path: pathlib.Path) -> None:
    """The inventory has only the leader, because preflight refuses loopback addresses in a cluster of several hosts."""
    scheduler.frozen, scheduler.affinities = True, {0: 0}
    member, node = scheduler.members["meta1"], scheduler.nodes["db1"]
    member.etcd_name = "meta1"
    scheduler.broken["/debug/leader"] = ok(member.etcd.url)
    host = {
        "ansible_host": "127.0.0.1",
        "horaemeta_http_port": member.api.port,
        "horaemeta_client_port": member.etcd.port,
        "horaemeta_default_cluster_node_count": 1,
        "horaemeta_topology_type": "dynamic",
        # The example never connects to the storage.
        "horaedb_object_store": {"type": "S3", "endpoint": node.http.url, "region": "a", "bucket": "horaedb", "prefix": "a", "key_id": "a", "key_secret": "a"},
        "horaedb_wal": {"type": "Kafka", "kafka": {"client": {"boost_brokers": ["127.0.0.1:%d" % node.grpc_port]}}},
        "horaedb_http_port": node.http.port,
        "horaedb_grpc_port": node.grpc_port,
    }
    group = {"hosts": {"meta1": host}}
    run = Play(tmp_path)({"horaemeta": group, "horaedb": group}, yaml.safe_load(plugin_docs.EXAMPLES["shard"]))
    assert run.code == 0, run.text
    assert (scheduler.frozen, scheduler.affinities) == (False, {})


def test_deprecated_plugins_work_and_warn(scheduler: SchedulerWorld, tmp_path: pathlib.Path) -> None:
    tasks = [
        {"horaedb.cluster.cluster": {"topology": scheduler.topology.to_dict(), "name": "second", "node_count": 1, "shard_total": 2}},
        {"horaedb.cluster.data_move": {"user": "root", "root": str(tmp_path)}},
        {"ansible.builtin.assert": {"that": "['localhost'] | horaedb.cluster.roll_order(hostvars, [], true) == ['localhost']"}},
        {"ansible.builtin.assert": {"that": "['localhost'] | horaedb.cluster.daemons_in_use(hostvars) == {'before': {}, 'after': {}}"}},
        {"ansible.builtin.assert": {"that": "['localhost'] | horaedb.cluster.storage_hosts(hostvars) == []"}},
    ]
    run = Play(tmp_path)({}, [{"hosts": "localhost", "tasks": tasks}], "--check")
    assert run.code == 0, run.text
    assert [name for _kind, name in plugin_docs.DEPRECATED if not run.has_line("DEPRECATION WARNING", "horaedb.cluster." + name)] == []


@pytest.mark.parametrize("path", SUPPORTED_MODULES, ids=lambda path: path.stem)
def test_a_supported_module_documents_its_attributes(path: pathlib.Path, documentation: dict[str, Any]) -> None:
    """Users need to know whether a module supports check mode, whether it is idempotent, and on which platforms it runs."""
    attributes = documentation[path.stem]["attributes"]
    action = {"action"} if (path.parents[1] / "action" / path.name).exists() and "action" in attributes else set()
    assert set(attributes) == ATTRIBUTES | action
    assert {attribute["support"] for attribute in attributes.values()} <= {"full", "partial", "none", "N/A"}


@pytest.mark.parametrize("path", SUPPORTED_MODULES, ids=lambda path: path.stem)
def test_a_supported_module_refers_to_other_supported_modules(path: pathlib.Path, documentation: dict[str, Any]) -> None:
    referenced = [entry["module"] for entry in documentation[path.stem]["seealso"] if "module" in entry]
    other_modules = {"horaedb.cluster." + other.stem for other in SUPPORTED_MODULES if other != path}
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
