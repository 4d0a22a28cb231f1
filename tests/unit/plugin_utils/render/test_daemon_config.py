"""The configuration files of both daemons: values from the model, overridden by the operator's settings."""

from __future__ import annotations

import pathlib
from typing import Any

import pytest
import tomli_w
import tomllib
from ansible_collections.horaedb.cluster.plugins.filter.cluster import to_toml
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import (
    horaedb_config,
    horaemeta_config,
    shown_configurations,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.helpers.model_inventory import REMOTE, Case, good

GOLDEN = pathlib.Path(__file__).parent / "golden"
REMOTE_CONFIG = horaedb_config(Case("", {}, nodes={"*": REMOTE}).built().topology, "db1", None, *REMOTE.values())

# Characters that a TOML writer could get wrong.
texts = st.text(alphabet="ab.-_ '\"\\\n\t\x00\x7f#=[]{}é\u2028\U0001f600", max_size=12)
scalars = st.one_of(st.booleans(), st.integers(-(2**53), 2**53), st.floats(allow_nan=False), texts)
values = st.recursive(scalars, lambda inner: st.lists(inner, max_size=3) | st.dictionaries(texts, inner, max_size=4), max_leaves=12)


@given(st.dictionaries(texts, values, max_size=5))
def test_any_tree_survives_a_toml_round_trip(tree: dict[str, Any]) -> None:
    assert tomllib.loads(to_toml(tree)) == tree


@pytest.mark.parametrize(
    ("name", "tree"),
    [
        ("horaemeta-meta2.toml", horaemeta_config(good(), "meta2")),
        ("horaedb-db3.toml", horaedb_config(good(), "db3")),
        ("horaedb-dynamic.toml", {"analytic": REMOTE_CONFIG["analytic"]}),
    ],
)
def test_the_configuration_matches_the_golden_file(name: str, tree: dict[str, Any]) -> None:
    """A changed file restarts every process of every cluster at the next run, so each change must be deliberate."""
    assert tomli_w.dumps(tree) == (GOLDEN / name).read_text(encoding="utf-8")


def test_remote_storage_changes_only_its_own_tables() -> None:
    local = horaedb_config(good(), "db1")
    assert tomli_w.dumps(REMOTE_CONFIG) == tomli_w.dumps({**local, "analytic": REMOTE_CONFIG["analytic"]})


@pytest.mark.parametrize("render", [horaemeta_config, horaedb_config])
def test_a_host_of_the_other_group_is_refused(render: Any) -> None:
    host = "db1" if render is horaemeta_config else "meta1"
    with pytest.raises(ValueError, match=host):
        render(good(), host)


def test_the_archived_environment_matches_the_process_and_masks_passwords() -> None:
    """Numbers and booleans must be written as in the generation's environment file."""
    environment = {"RUST_BACKTRACE": 1, "HORAEDB_COMPACT_PICK_BY_SEQ": True, "HTTPS_PROXY": "http://horae:canary@proxy:3128"}
    archived = shown_configurations(good(), {}, {"db1": {"horaedb_environment": environment}})["db1"]["horaedb"]["environment"]
    assert archived == {"RUST_BACKTRACE": "1", "HORAEDB_COMPACT_PICK_BY_SEQ": "true", "HTTPS_PROXY": "http://********@proxy:3128"}


def test_operator_settings_reach_both_the_model_and_the_file() -> None:
    """The model validates the settings, so it must have the same values as the file."""
    settings = {
        "server": {"http_port": 6440, "auto_create_table": False},
        "cluster_deployment": {"meta_client": {"lease": "2s"}, "etcd_client": {"enable_shard_lock_fast_reacquire": None}},
        "logger": {"level": "debug"},
    }
    topology = Case("", {}, nodes={"db1": {"horaedb_settings": settings}}).built().topology
    tree = horaedb_config(topology, "db1", settings)
    assert topology.nodes[0].http_port == tree["server"]["http_port"] == 6440
    assert topology.nodes[0].lease == tree["cluster_deployment"]["meta_client"]["lease"] == "2s"
    assert tree["server"]["auto_create_table"] is False
    assert tree["logger"] == {"level": "debug"}
    assert "enable_shard_lock_fast_reacquire" not in tree["cluster_deployment"]["etcd_client"]
    assert tree["server"]["grpc_port"] == 8831


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        ({"type": "Local"}, {"type": "Local", "data_dir": "/var/lib/horaedb"}),
        ({"type": "RocksDB"}, {"type": "RocksDB", "data_dir": "/var/lib/horaedb"}),
        ({"type": "Local", "data_dir": "/fast/wal", "cache_size": 5}, {"type": "Local", "data_dir": "/fast/wal", "cache_size": 5}),
        (REMOTE["horaedb_wal"], REMOTE["horaedb_wal"]),
        ({}, {"type": "Local", "data_dir": "/var/lib/horaedb"}),
    ],
)
def test_a_local_wal_defaults_to_the_data_directory(value: dict[str, Any], expected: dict[str, Any]) -> None:
    assert horaedb_config(good(), "db1", None, None, value)["analytic"]["wal"] == expected
