"""Preflight and the module `daemon` accept the same environment variables."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service import spec
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.check import UNKNOWN, VALUE, environment_problems
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.keys import load
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.values import environment_text

from tests.unit.helpers.daemon_fakes import options


@pytest.mark.parametrize(
    ("name", "value", "kind"),
    [
        ("A-B", "x", UNKNOWN),
        ("1A", "x", UNKNOWN),
        ("", "x", UNKNOWN),
        ("A\n", "x", UNKNOWN),
        (spec.MARK, "x", UNKNOWN),
        ("GREETING", "canary\nB=1", VALUE),
        ("GREETING", "canary\0", VALUE),
        ("GREETING", None, VALUE),
        ("GREETING", ["canary"], VALUE),
        # A known variable that accepts any text.
        ("CLUSTER_NAME", "canary\n", VALUE),
    ],
)
def test_an_invalid_environment_variable_is_refused_before_the_deployment(name: str, value: Any, kind: str) -> None:
    """The module would refuse it only after some hosts are deployed. The value may be a secret, so the message must omit it."""
    [problem] = environment_problems(load("horaedb", "2.1.0"), {name: value})
    assert (problem.path, problem.kind) == ((name,), kind) and "canary" not in problem.what
    with pytest.raises(spec.Refused):
        spec.from_options(options(environment={name: value}))


@pytest.mark.parametrize("value", ["x", "", "a\tb", 1, 0.5, 1e30, True, False])
def test_the_process_gets_the_value_that_preflight_validated(value: Any) -> None:
    assert environment_problems(load("horaedb", "2.1.0"), {"GREETING": value}) == []
    assert spec.from_options(options(environment={"GREETING": value})).environment == (("GREETING", environment_text(value)),)
