"""Reading the shard assignment file, in the encodings and with the mistakes that operators produce."""

from __future__ import annotations

import pathlib

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.assignment_rules import read_assignment, wrong_assignment

from tests.unit.helpers.model_inventory import good


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_a_file_is_read_from_the_home_directory_in_each_encoding(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, encoding: str) -> None:
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / "a.json").write_text('{"0": "db1",\r\n "1": "db2"}\r\n', encoding=encoding)
    assert read_assignment("~/a.json") == {"0": "db1", "1": "db2"}
    assert wrong_assignment(good(), "~/a.json") == []


@pytest.mark.parametrize("text", ['{"0": "db1", "0": "db2"}', '["db1"]', "0: db1", '{"0": "db1",}', "", '{"0": "db9"}', '{"8": "db1"}', '{"0": "d\xe9"}'])
def test_a_wrong_file_is_refused_with_its_name(tmp_path: pathlib.Path, text: str) -> None:
    (tmp_path / "a.json").write_text(text, encoding="latin-1")
    [finding] = wrong_assignment(good(), str(tmp_path / "a.json"))
    assert finding.rule == "repair.assignment" and str(tmp_path / "a.json") in finding.what
    [finding] = wrong_assignment(good(), str(tmp_path / "missing.json"))
    assert finding.rule == "repair.assignment" and str(tmp_path / "missing.json") in finding.what
