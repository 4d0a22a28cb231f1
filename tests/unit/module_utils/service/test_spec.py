"""Converting options to the desired state: invalid options, and the inputs of a generation's name."""

from __future__ import annotations

from typing import Any, Dict

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import (
    Refused,
    environment_file,
    from_options,
    generation_of,
    sha256_of,
)

from tests.unit.helpers.daemon_fakes import UNIT, binary, options


@pytest.mark.parametrize(
    "change",
    [
        {"configs": [{"name": "tiny.toml", "content": "a = 2\n"}]},
        {"configs": [{"name": "other.toml", "content": "a = 1\n"}]},
        {"environment": {"GREETING": "bye"}},
        {"unit": UNIT + "# more\n"},
        {"binary": binary("program 2")},
        {"user": "other"},
        {"group": "other"},
        {"root": "/opt/other"},
    ],
)
def test_a_change_that_needs_a_restart_creates_a_new_generation(change: Dict[str, Any]) -> None:
    assert from_options(options()).generation != from_options(options(**change)).generation


@pytest.mark.parametrize(
    "change",
    [
        {"files": []},
        {"links": []},
        {"checks": []},
        {"ready": None},
        {"binary": dict(binary(), path=None, version_command=[])},
        {"keep": 9},
    ],
)
def test_a_change_that_needs_no_restart_keeps_the_generation(change: Dict[str, Any]) -> None:
    assert from_options(options()).generation == from_options(options(**change)).generation


def test_the_order_of_environment_variables_does_not_affect_the_generation() -> None:
    in_order, in_reverse = ({"A": "1", "B": "2"}, {"B": "2", "A": "1"})
    assert from_options(options(environment=in_order)).generation == from_options(options(environment=in_reverse)).generation


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"unit": "[Service]\n"}, "HORAE_GENERATION=@generation@"),
        ({"executable": "/bin/x"}, "exactly one of binary, executable and image"),
        ({"binary": None}, "exactly one of binary, executable and image"),
        ({"binary": {"name": "tinyd", "checksum": "md5:1"}}, "sha256sum"),
        ({"binary": {"name": "tinyd", "checksum": None}}, "checksum is missing"),
        ({"binary": dict(binary(), name="../tinyd")}, "plain name"),
        ({"name": "tiny/x"}, "plain name"),
        ({"configs": [{"name": "a/b", "content": ""}]}, "plain name"),
        ({"configs": [{"name": ".hidden", "content": ""}]}, "plain name"),
        ({"configs": [{"name": "tinyd", "content": ""}]}, "tinyd is already the name of another file"),
        ({"configs": [{"name": "environment", "content": ""}]}, "environment is already the name of another file"),
        ({"configs": [{"name": "manifest.json", "content": ""}]}, "manifest.json is already"),
        ({"root": "/opt"}, "directory of this daemon's own"),
        ({"root": "opt/tiny"}, "absolute path"),
        ({"root": "/opt/../etc"}, "absolute path"),
        ({"links": [{"path": "x", "target": "y"}]}, "absolute path"),
        ({"environment": {"AUTO-COMPACTION-MODE": "x"}}, "AUTO-COMPACTION-MODE"),
        ({"environment": {"A": "x\ny"}}, "line break"),
        ({"environment": {"A": None}}, "boolean"),
        ({"environment": {"A": ["x"]}}, "boolean"),
        ({"environment": {"HORAE_GENERATION": "x"}}, "set by the unit"),
    ],
)
def test_invalid_options_get_a_specific_error(change: Dict[str, Any], message: str) -> None:
    with pytest.raises(Refused, match=message):
        from_options(options(**change))


def test_placeholders_are_filled() -> None:
    desired = from_options(options())
    assert "ExecStart=%s/tinyd --config %s/tiny.toml\n" % (desired.directory, desired.directory) in desired.unit
    assert generation_of(desired.unit) == desired.generation
    assert "@" not in desired.unit


@pytest.mark.parametrize("unit", [None, "", "[Service]\nEnvironment=A=1\n", "# HORAE_GENERATION=x\n"])
def test_a_foreign_unit_has_no_generation(unit: Any) -> None:
    assert generation_of(unit) is None


def test_numbers_and_booleans_in_the_environment_become_strings() -> None:
    """Preflight accepts these values. HoraeDB must get `true` instead of `True`, and quoting a number must not cause a restart."""
    bare, quoted = {"LEASE_SEC": 10, "PICK": True, "RATIO": 0.5}, {"LEASE_SEC": "10", "PICK": "true", "RATIO": "0.5"}
    desired = from_options(options(environment=bare))
    assert desired.texts["environment"] == b'LEASE_SEC="10"\nPICK="true"\nRATIO="0.5"\n'
    assert desired.generation == from_options(options(environment=quoted)).generation


def test_redundant_slashes_in_paths_are_ignored() -> None:
    """A trailing slash in horaedb_config_dir or horaedb_install_dir must neither stop the deployment nor select another file."""
    links = [{"path": "/srv/etc/horaedb//horaedb.toml", "target": "@current@/horaedb.toml"}]
    desired = from_options(options(root="//opt//tiny/", links=links))
    assert desired.links == (("/srv/etc/horaedb/horaedb.toml", "@current@/horaedb.toml"),)
    assert desired.generation == from_options(options()).generation


def test_environment_is_quoted_as_systemd_reads_it() -> None:
    assert environment_file([("A", 'say "hi" $x \\ # `y`')]) == 'A="say \\"hi\\" $x \\\\ # `y`"\n'


def test_checksums_are_case_insensitive() -> None:
    assert sha256_of("SHA256:" + "AB" * 32, "x") == "ab" * 32
