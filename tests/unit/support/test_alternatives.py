"""The `changes` scenario covers every variable."""

from __future__ import annotations

import yaml
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import OTHER_SERVICES, TABLE, variables

from tests.support.alternatives import ALTERNATIVES, Elsewhere
from tests.support.playbook import ROOT


def test_each_variable_has_an_alternative_value() -> None:
    """Otherwise a new variable is never changed on a running cluster."""
    beside = [yaml.safe_load((ROOT / "roles" / role / "meta" / "argument_specs.yml").read_text())["argument_specs"]["main"]["options"] for role in OTHER_SERVICES]
    assert set(ALTERNATIVES) == {name for daemon in TABLE for name in variables(daemon)} | {name for options in beside for name in options}


def test_the_files_named_for_variables_tested_elsewhere_exist() -> None:
    tests = {name: value.test for name, value in ALTERNATIVES.items() if isinstance(value, Elsewhere)}
    assert tests and [name for name, path in tests.items() if not (ROOT / path).is_file()] == []
