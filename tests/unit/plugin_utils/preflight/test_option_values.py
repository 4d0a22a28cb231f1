"""Values from YAML, INI files and `-e`: each is either usable or gets a finding that names its variable."""

from __future__ import annotations

import datetime
import random
from typing import Any

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.plugins.filter.core import to_bool
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import build
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import MEMBER_ROLES, NODE_ROLES
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import model_rules, settings_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.argument_specs import option_findings, options
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.inputs import INPUTS

from tests.unit.helpers.model_inventory import with_defaults

ROLE_BY_OPTION = {name: role for role in (*MEMBER_ROLES, *NODE_ROLES) for name in options(role)}
OPTIONS = {**{name: options(role)[name] for name, role in ROLE_BY_OPTION.items()}, **INPUTS}
ODD_VALUES = (
    *(None, "", "120", "120\n", "yes", "y", "30s", "nan", "infinity", "a b", "a # b", "a\nb", "\x00", "%d", "/srv//x/"),
    *(float("nan"), float("inf"), -1, 0, 1.5, 10**30, True, 202410, datetime.date(2024, 10, 1)),
    *(["a"], [None], {"a": None}, {"a": "b\n"}, {"a": float("nan")}, {"a": [{"b": None}]}),
)
# For each type: whether the roles can use an accepted value after applying their filter.
IS_USABLE = {
    "int": lambda value: 0 <= int(value) < 2**31,
    "float": lambda value: 0 <= float(value) < 2**31,
    "bool": lambda value: to_bool(value) in (True, False),
    "dict": lambda value: isinstance(value, dict),
    "list": lambda value: all(isinstance(item, str) for item in value),
    "raw": lambda value: isinstance(value, (str, list)),
}


def findings(name: str, value: Any) -> list[str]:
    return [finding.what for finding in option_findings(ROLE_BY_OPTION.get(name, ""), name, OPTIONS[name], {"one": value})]


@pytest.mark.parametrize("name", OPTIONS)
def test_every_odd_value_is_usable_or_refused(name: str) -> None:
    """A check must not raise an exception, or accept a value that fails later on a host."""
    for value in ODD_VALUES:
        messages = findings(name, value)
        assert all(name in message for message in messages), messages
        if not messages and value is not None:
            assert IS_USABLE.get(OPTIONS[name]["type"], lambda accepted_value: isinstance(accepted_value, (str, int)))(value), value


@pytest.mark.parametrize(
    ("name", "value", "refused"),
    [
        ("horaedb_ready_timeout", "120", False),
        ("horaedb_ready_timeout", "30s", True),
        ("horaedb_ready_timeout", 0, True),
        ("horaedb_keep_generations", 0, False),
        ("horaedb_limit_nofile", None, True),
        ("horaedb_limit_nofile", "infinity", True),
        ("horaedb_checksum", None, False),
        ("horaedb_settings", None, True),
        ("horaedb_engine_options", None, True),
        ("horaedb_cluster_hooks", None, False),
        ("horaedb_cluster_registry_username", None, False),
        ("horaedb_cluster_registry_tls_verify", None, True),
        ("horaedb_private_users", "no", False),
        # A module reads it as true, and the filter `bool` as false.
        ("shard_keeper_enabled", "y", True),
        ("horaedb_cluster_pause", 30, False),
        ("horaedb_cluster_pause", "30s", True),
        ("horaedb_cluster_hooks", {"after_hosts": "/x"}, True),
        ("horaedb_cluster_hooks", '{"after_host": "/x"}', True),
        ("horaedb_cluster_status_fail", "errors", True),
        ("horaemeta_default_cluster_name", 202410, True),
        ("horaemeta_default_cluster_name", "202410", False),
        ("horaemeta_default_cluster_name", "metrics  # never change", True),
        ("horaedb_downtime_command", "apt upgrade # all\n", False),
        ("horaedb_service_options", {"UMask": 63}, True),
        ("horaedb_service_options", {"UMask": "0077", "OOMScoreAdjust": -500}, False),
        ("horaedb_service_options", {"MemoryMax": None}, True),
        ("horaemeta_snapshot_dir", "/srv/my snapshots", True),
        ("horaemeta_snapshot_dir", "snapshots", True),
        ("horaedb_user", "horae db", True),
        ("horaemeta_replace", "meta1,meta2", False),
        ("horaemeta_replace", "meta1, meta2", True),
        ("horaedb_engine_options", "--cpus=2", True),
        ("horaedb_object_store", {"type": "S3", "key_secret": "s\n"}, True),
    ],
)
def test_a_value_is_accepted_or_refused(name: str, value: Any, refused: bool) -> None:
    assert bool(findings(name, value)) is refused


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("horaedb_cluster_registry_password", "canary\n"),
        ("horaedb_cluster_registry_password", 20241001),
        ("horaedb_object_store", {"key_secret": "canary\n"}),
        ("horaedb_object_store", "key_secret: canary"),
        ("horaedb_environment", {"TOKEN": ["canary\n"]}),
        ("horaedb_binary", "https://user:canary@example.com/a b # c"),
    ],
)
def test_a_finding_contains_no_secret(name: str, value: Any) -> None:
    [message] = findings(name, value)
    assert "canary" not in message and "2024" not in message


@pytest.mark.parametrize("name", ROLE_BY_OPTION)
def test_ansible_accepts_what_the_check_accepts(name: str) -> None:
    """Otherwise Ansible's role validation could refuse a value on the second host, after the first host was restarted."""
    accepted = [value for value in ODD_VALUES if not findings(name, value)]
    spec = {name: {key: value for key, value in OPTIONS[name].items() if key in ("type", "default", "elements")}}
    assert {str(value): errors for value in accepted if (errors := ArgumentSpecValidator(spec).validate({name: value}).error_messages)} == {}


def test_no_rule_raises_on_odd_values() -> None:
    """An exception would hide the findings about all other variables."""
    rng = random.Random(1)
    for _round in range(100):
        changes = {name: rng.choice(ODD_VALUES) for name in rng.sample(sorted(ROLE_BY_OPTION), 3)}
        members = with_defaults({"m1": {"ansible_host": "192.0.2.1"}}, {"*": changes}, MEMBER_ROLES)
        nodes = with_defaults({"d1": {"ansible_host": "192.0.2.2"}}, {"*": changes}, NODE_ROLES)
        built = build(members, nodes)
        model_findings = built.unreadable or model_rules.findings(model_rules.TOPOLOGY, built.topology)
        settings_rules.problems(built, members, nodes, built.explained(model_findings))


@pytest.mark.parametrize(("name", "value"), [("horaemeta_snapshot_keep", 0), ("horaedb_install_method", "Docker")])
def test_values_that_would_fail_later_are_refused_by_name(name, value):
    [finding] = findings(name, value)
    assert name in finding and str(value) in finding
