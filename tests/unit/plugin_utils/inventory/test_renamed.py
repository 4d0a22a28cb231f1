"""Inputs keep working under their former names."""

from __future__ import annotations

import pathlib
import re
from unittest import mock

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.renamed import FORMER_NAMES, daemon_options
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.inputs import INPUTS

from tests.unit.action.playbook_runner import Play

ROOT = pathlib.Path(__file__).resolve().parents[4]
# The inputs of release 0.4.0 that have other names today.
RELEASED = {
    *("horae_adopt_secrets", "horae_allow_downgrade", "horae_break_lock", "horae_bundle", "horae_bundle_python", "horae_image_architecture"),
    *("horae_registry_password", "horae_registry_tls_verify", "horae_registry_username", "horae_take_storage", "horae_unchecked_downloads"),
}


def test_released_names_are_in_the_table() -> None:
    """A former name must never be dropped, and renaming an input again requires updating its row."""
    assert set(FORMER_NAMES.values()) >= RELEASED
    assert set(FORMER_NAMES) <= set(INPUTS)


@pytest.mark.parametrize("on_command_line", [False, True])
def test_former_names_set_the_inputs(tmp_path: pathlib.Path, on_command_line: bool) -> None:
    """Preflight must accept a former name, and templates and actions must read it."""
    values = {former: "true" if INPUTS[current]["type"] == "bool" else "value-of-" + former for current, former in FORMER_NAMES.items()}
    templates = ["%s={{ lookup('horaedb.cluster.input', '%s') }}." % names for names in zip(FORMER_NAMES.values(), FORMER_NAMES)]
    validate = {"horaedb.cluster.topology_check": {"live": False, "variables": True}}
    groups = {
        "horaemeta": {"hosts": {"m1": {"ansible_host": "0.0.0.1", "horaemeta_binary": "m"}}},
        "horaedb": {"hosts": {"d1": {"ansible_host": "0.0.0.2", "horaedb_binary": "d"}}},
    }
    arguments = [word for pair in values.items() for word in ("-e", "%s=%s" % pair)] if on_command_line else []
    play = {"hosts": "m1", "tasks": [validate, {"ansible.builtin.debug": {"msg": templates}}]}
    run = Play(tmp_path)(groups, [play], *arguments, **({} if on_command_line else values))
    assert run.code == 0, run.text
    missing = [former for former, value in values.items() if "%s=%s." % (former, value) not in run.text]
    assert missing == []
    warnings = " ".join(run.text.split())
    assert [current for current in FORMER_NAMES if warnings.count("Use %s." % current) != 1] == []


@pytest.mark.parametrize(
    ("ready", "current"),
    [
        ({"kind": "tcp", "port": 1}, {"ready": {"kind": "tcp", "port": 1}}),
        ({"kind": "away", "topology": {}, "host": "d1"}, {"ready": None, "protection": {"topology": {}, "host": "d1"}}),
        (
            {"kind": "node_shards", "topology": {}, "host": "d1", "expect": [1], "protect_after": 4, "in_step": True},
            {
                "ready": {"kind": "node_shards", "topology": {}, "host": "d1", "expect": [1]},
                "protection": {"topology": {}, "host": "d1", "silent_after": 4, "in_step": True},
            },
        ),
    ],
)
def test_protection_options_are_still_accepted_inside_ready(ready: dict[str, object], current: dict[str, object]) -> None:
    """Otherwise a task written for release 0.4.0 stops a data node without protecting its shards."""
    assert daemon_options({"name": "horaedb", "ready": ready}) == {"name": "horaedb", **current}


def test_the_option_in_step_is_accepted_with_a_warning():
    options = {"name": "horaedb", "protection": {"topology": {}, "host": "d1", "in_step": True}}
    with mock.patch("ansible.utils.display.Display.deprecated") as deprecated:
        assert daemon_options(options) == options
    assert "in_step" in deprecated.call_args.args[0]


def test_templates_read_renamed_inputs_through_the_lookup() -> None:
    """Reading a renamed input as a plain variable would ignore its former name."""
    plain_reference = re.compile(r"(?:\{\{|when:)[^'}]*(?:'[^']*'[^'}]*)*\b(%s)\b" % "|".join(FORMER_NAMES))
    files = [*(ROOT / "playbooks").rglob("*.yml"), *(ROOT / "roles").rglob("*.yml")]
    assert [(path.name, match[1]) for path in files for match in plain_reference.finditer(path.read_text(encoding="utf-8"))] == []
