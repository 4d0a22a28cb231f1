"""The tested releases of ansible-core, and the Python for each."""

from __future__ import annotations

import pathlib
import re
import subprocess
import sys
import time
import types
from collections.abc import Iterator

import pytest
from packaging.requirements import Requirement

from lab import artifact, cores, venvs
from lab.context import Context
from lab.cores import Core
from lab.paths import ROOT

NO_PYTHON = Core("2.99.0", (3, venvs.NEWEST_MINOR + 1))


@pytest.fixture(autouse=True)
def distribution(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> Iterator[pathlib.Path]:
    """The path of the distribution's Python. The file doesn't exist until a test creates it."""
    path = tmp_path / "distribution" / "python3"
    monkeypatch.setattr(venvs, "DISTRIBUTION", path)
    venvs.find_python.cache_clear()
    yield path
    venvs.find_python.cache_clear()


@pytest.fixture
def old(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> pathlib.Path:
    """Fake a machine whose own Python is too old, and return the only folder in which programs are looked up."""
    monkeypatch.setattr(venvs, "sys", types.SimpleNamespace(version_info=(3, 9, 2), executable="/old/python3"))
    folder = tmp_path / "shims"
    folder.mkdir()
    monkeypatch.setattr("shutil.which", lambda name: str(folder / name) if (folder / name).exists() else None)
    return folder


def program(path: pathlib.Path, code: int) -> str:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\nexit {code}\n")
    path.chmod(0o755)
    return str(path)


def test_the_running_python_is_used_if_it_is_new_enough() -> None:
    assert venvs.find_python((3, 9)) == sys.executable


def test_the_distributions_python_is_preferred_if_it_works(distribution: pathlib.Path) -> None:
    """A Python compiled by a version manager is slower. The distribution's Python is skipped if it can't create environments."""
    program(distribution, 1)
    assert venvs.find_python((3, 9)) == sys.executable
    program(distribution, 0)
    venvs.find_python.cache_clear()
    assert venvs.find_python((3, 9)) == str(distribution)


def test_the_newest_python_that_can_create_environments_is_chosen(old: pathlib.Path) -> None:
    """Debian's python3.13 without python3-venv must not prevent a test with python3.12."""
    assert venvs.find_python((3, 12)) is None
    venvs.find_python.cache_clear()
    program(old / "python3.13", 1)
    usable = program(old / "python3.12", 0)
    program(old / "python3.11", 0)
    assert venvs.find_python((3, 12)) == usable


def test_an_inactive_pyenv_python_is_found_behind_its_shim(old: pathlib.Path) -> None:
    """A shim on PATH that fails to start is not a usable Python, but the version may still be installed."""
    program(old / "python3.12", 127)
    installed = program(old.parent / "versions" / "3.12.1" / "bin" / "python3.12", 0)
    assert venvs.find_python((3, 12)) == installed


def test_a_core_without_its_python_is_reported_as_not_tried(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], tmp_path: pathlib.Path
) -> None:
    """A run that tested one release must not look like a run that tested all."""
    monkeypatch.setattr(cores, "OTHERS", (NO_PYTHON,))
    context = Context(tmp_path, {}, tmp_path, time.monotonic() + 9)
    cores.ensure()
    assert list(cores.contexts(context)) == []
    needed_version = f"3.{venvs.NEWEST_MINOR + 1}"
    assert capsys.readouterr().out == f"ansible-core 2.99.0 is not tried: it needs Python {needed_version} or newer, and PATH has none\n"


def test_each_core_runs_from_its_own_environment(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    """Otherwise the ansible-playbook of the test environment would stand in for every release."""
    monkeypatch.setattr(cores, "CACHE", tmp_path)
    monkeypatch.setattr(cores, "OTHERS", (Core("2.99.0", (3, 9)),))
    calls: list[tuple[object, ...]] = []
    monkeypatch.setattr(venvs, "ensure", lambda *arguments: calls.append(arguments))
    cores.ensure()
    [[venv, python, requirements, pin]] = calls
    assert (python, requirements, pin) == (sys.executable, ROOT / "requirements.txt", "ansible-core==2.99.0")
    [core_context] = cores.contexts(Context(tmp_path / "bin", {"PATH": f"{tmp_path}/bin:/usr/bin"}, tmp_path, time.monotonic() + 9))
    assert core_context.bin_folder == pathlib.Path(str(venv)) / "bin"
    assert core_context.variables["PATH"] == f"{core_context.bin_folder}:/usr/bin"


def test_the_tests_run_with_versions_that_operators_get() -> None:
    pins = dict(re.findall(r"^([\w-]+)==(.+)$", (ROOT / "requirements-test.txt").read_text(), re.MULTILINE))
    requirements = [Requirement(line) for line in cores.REQUIREMENTS.read_text().splitlines() if not line.startswith("#")]
    assert [str(requirement) for requirement in requirements if not requirement.specifier.contains(pins[requirement.name])] == []


def test_ansible_starts_without_a_warning() -> None:
    command = [sys.executable, "-m", "ansible.cli.playbook", "--version"]
    assert subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=True).stderr == ""


def test_the_tested_core_releases_are_exactly_the_allowed_ones() -> None:
    [allowed] = [Requirement(line) for line in cores.REQUIREMENTS.read_text().splitlines() if line.startswith("ansible-core")]
    [pinned] = re.findall(r"^ansible-core==(.+)$", (ROOT / "requirements-test.txt").read_text(), re.MULTILINE)
    tested = [pinned, *(core.version for core in cores.OTHERS)]
    assert [version for version in tested if not allowed.specifier.contains(version)] == []
    releases = {f"2.{minor}" for minor in range(99) if allowed.specifier.contains(f"2.{minor}.99")}
    assert {version.rsplit(".", 1)[0] for version in tested} == releases
    assert min(releases) in (ROOT / "meta" / "runtime.yml").read_text()


def test_every_playbook_of_the_collection_is_loaded(tmp_path: pathlib.Path) -> None:
    folder = tmp_path / "ansible_collections" / "horaedb" / "cluster" / "playbooks"
    (folder / "steps").mkdir(parents=True)
    for name in ("site.yml", "status.yml", "steps/roll.yml"):
        (folder / name).touch()
    assert artifact.playbooks(tmp_path) == ["horaedb.cluster.site", "horaedb.cluster.status"]
