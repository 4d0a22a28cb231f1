"""The schemas contain exactly the known keys of the daemons, each with its default."""

from __future__ import annotations

import json
import pathlib
from collections.abc import Iterator
from typing import Any

import pytest
import tomllib
import yaml
from ansible_collections.horaedb.cluster.plugins.module_utils.common.units import seconds, size
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import horaedb_config, horaemeta_config
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import keys as schema_keys
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import rules, values
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.check import pick
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.keys import UNSET, Key, Table, load
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.helpers.guarded import judged
from tests.unit.helpers.model_inventory import MEMBERS, NODES, good
from tests.unit.plugin_utils.schema import known_defaults

ROOT = pathlib.Path(__file__).resolve().parents[4]
DAEMONS = ("horaedb", "horaemeta")


def nodes(table: Table, prefix: str = "") -> Iterator[tuple[str, Key | Table]]:
    """Yield paths in the notation of known_defaults: variants in parentheses, and a variant's tag as its first key."""
    for kind, variant in table.variants.items():
        yield from nodes(Table("", {table.variant: table.keys[table.variant], **variant.keys}), "%s(%s)." % (prefix.rstrip("."), kind))
    for node in table.keys.values() if not table.variants else ():
        yield prefix + node.name, node
        if isinstance(node, Table):
            yield from nodes(node, prefix + node.name + ("[]." if node.array else "."))


def default(node: Key | Table) -> str | None:
    if node.required:
        return known_defaults.REQUIRED if isinstance(node, Key) else None
    if node.default is UNSET:
        return known_defaults.UNSET if isinstance(node, Key) else None
    text = node.default if isinstance(node.default, str) else json.dumps(node.default)
    return text.replace('"', "") if isinstance(node.default, list) else text


@pytest.mark.parametrize("daemon", DAEMONS)
def test_schema_keys_and_defaults_match_the_known_defaults(daemon: str) -> None:
    schema_defaults = {path: value for path, node in nodes(load(daemon, "2.1.0").root) if (value := default(node)) is not None}
    assert schema_defaults == known_defaults.flat(getattr(known_defaults, daemon.upper()))


@pytest.mark.parametrize("daemon", DAEMONS)
def test_schema_environment_variables_match_the_known_ones(daemon: str) -> None:
    schema = load(daemon, "2.1.0")
    env_names = {path: key.env for path, key in schema.paths.items() if isinstance(key, Key) and key.env}
    if daemon == "horaedb":
        assert env_names == known_defaults.HORAEDB_ENVIRONMENT
    else:
        keys = [path for path, node in schema.paths.items() if isinstance(node, Key) and path not in known_defaults.NO_ENVIRONMENT]
        assert env_names == {path: known_defaults.HORAEMETA_ENVIRONMENT.get(path, path.upper().replace("-", "_")) for path in keys}
    assert {name: key.default for name, key in load("horaedb", "2.1.0").environment.items() if key.default is not UNSET} == {
        "HORAEDB_DEFAULT_CATALOG": "horaedb",
        "HORAEDB_MAX_INPUT_SSTABLE_SIZE": "1200MB",
        "HORAEDB_COMPACT_PICK_BY_SEQ": "true",
    }


@pytest.mark.parametrize("daemon", DAEMONS)
def test_every_key_is_documented_and_accepts_its_own_default(daemon: str) -> None:
    # Upstream's own defaults that no daemon can use.
    unusable = {"meta_addr", "cluster_name"}
    for path, node in load(daemon, "2.1.0").paths.items():
        assert node.doc.endswith("."), path
        assert node.change in (schema_keys.RESTART, schema_keys.CREATION, schema_keys.NEVER), path
        if isinstance(node, Key):
            assert values.describe_type(node)
            assert node.default is UNSET or node.name in unusable or values.fits(node, node.default), path


def test_exactly_the_credential_keys_are_marked_secret() -> None:
    secret = {path.rpartition(".")[2] for path, node in load("horaedb", "2.1.0").paths.items() if isinstance(node, Key) and node.secret}
    assert secret == {"key_id", "key_secret", "password", "sys_password"}


def test_only_the_obkv_client_table_is_open_and_states_why() -> None:
    open_tables = {path: node.open for path, node in load("horaedb", "2.1.0").paths.items() if isinstance(node, Table) and node.open}
    assert set(open_tables) == {"analytic.wal.obkv.client"}
    assert all(reason.endswith(".") for reason in open_tables.values())


def test_the_configuration_printed_by_the_real_daemon_is_valid() -> None:
    captures = json.loads((ROOT / "tests" / "captures" / "horaedb-2.1.0.json").read_text(encoding="utf-8"))
    [printed] = [tomllib.loads(capture["body"]) for capture in captures if capture["request"]["path"] == "/debug/config"]
    assert len(printed) > 7
    assert rules.problems(load("horaedb", "2.1.0"), printed) == []


@pytest.mark.parametrize(("daemon", "tree"), [("horaemeta", horaemeta_config(good(), "meta1")), ("horaedb", horaedb_config(good(), "db1"))])
def test_the_rendered_configuration_is_valid(daemon: str, tree: dict[str, Any]) -> None:
    assert rules.problems(load(daemon, "2.1.0"), tree) == []


@pytest.mark.parametrize("inventory", ["standalone", "cluster", "dynamic", "lab"])
def test_the_inventories_have_no_finding(inventory: str) -> None:
    [file] = (ROOT / "inventories" / inventory / "group_vars").rglob("*.yml")
    variables = yaml.safe_load(file.read_text(encoding="utf-8"))
    count = variables.get("horaemeta_default_cluster_node_count", len(NODES))
    start = tuple({name: {**hosts[name], **variables} for name in list(hosts)[:count]} for hosts in (MEMBERS, NODES))
    assert [finding.sentence() for finding in judged(start=start)] == []


@pytest.mark.parametrize(
    ("requested", "expected"),
    [("2.1.0", "2.1.0"), ("2.1", "2.1.0"), ("2.1.7", "2.1.0"), ("3.0", "2.1.0"), ("1.2.0", "2.1.0"), ("10.0.0", "2.1.0")],
)
def test_the_schema_of_the_nearest_version_is_picked(requested: str, expected: str) -> None:
    assert pick("horaedb", requested).version == expected


def test_a_later_version_needs_only_a_schema_file(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The file contains only the differences from the earlier version."""
    for file in schema_keys.SCHEMAS.glob("*.yml"):
        (tmp_path / file.name).write_text(file.read_text(encoding="utf-8"), encoding="utf-8")
    changes = {
        "extends": "2.1.0",
        "version": "2.2.0",
        "keys": {
            "node": {"keys": {"rack": {"type": "text", "doc": "Rack."}, "idc": None}},
            "runtime": {"keys": {"io_thread_num": {"default": 6}}},
        },
    }
    (tmp_path / "horaedb-2.2.0.yml").write_text(yaml.safe_dump(changes), encoding="utf-8")
    monkeypatch.setattr(schema_keys, "SCHEMAS", tmp_path)
    load.cache_clear()
    try:
        assert pick("horaedb", "2.1.9").version == "2.1.0"
        later = pick("horaedb", "2.2.0")
        assert (later.name, later.paths["runtime.io_thread_num"].default) == ("HoraeDB 2.2.0", 6)
        tree = {"node": {"rack": "a", "idc": "b"}, "analytic": {"wal": {"type": "Local"}}}
        assert [problem.path for problem in rules.problems(later, tree)] == [("node", "idc")]
        assert [problem.path for problem in rules.problems(pick("horaedb", "2.1.0"), tree)] == [("node", "rack")]
    finally:
        load.cache_clear()


def test_every_cross_key_rule_is_used_by_a_schema() -> None:
    assert {name for daemon in DAEMONS for name in load(daemon, "2.1.0").rules} == set(rules.RULES)


duration_parts = st.fixed_dictionaries({}, optional={unit: st.integers(0, 999) for unit in ("d", "h", "m", "s", "ms")})


@given(duration_parts.filter(bool))
def test_durations_are_parsed_only_with_units_in_descending_order(numbers: dict[str, int]) -> None:
    ordered = {unit: numbers[unit] for unit in ("d", "h", "m", "s", "ms") if unit in numbers}
    total = sum(count * {"d": 86400, "h": 3600, "m": 60, "s": 1, "ms": 0.001}[unit] for unit, count in ordered.items())
    assert seconds("".join("%d%s" % (count, unit) for unit, count in ordered.items())) == pytest.approx(total)
    if len(ordered) > 1:
        with pytest.raises(ValueError, match="duration"):
            seconds("".join("%d%s" % (count, unit) for unit, count in reversed(ordered.items())))


@given(st.integers(0, 2**20), st.sampled_from("KMGTP"), st.sampled_from(["", "B", "iB"]))
def test_sizes_use_binary_units_and_malformed_sizes_are_refused(count: int, letter: str, suffix: str) -> None:
    assert size("%d%s%s" % (count, letter, suffix)) == count * 1024 ** ("KMGTP".index(letter) + 1)
    assert size("%dB" % count) == size(count) == count
    for wrong in ("%d%s%s" % (count, letter.lower(), suffix), "%d %s" % (count, letter), "%s%d" % (letter, count), "-1K", "", "1KiB\n", "١K"):
        with pytest.raises(ValueError, match="size"):
            size(wrong)
