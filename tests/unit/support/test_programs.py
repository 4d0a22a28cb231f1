"""Creating a later version of the programs that the scenarios use."""

from __future__ import annotations

import pathlib

import pytest

from tests.simulator import build
from tests.support import programs

WITH_VERSION = "#!/bin/sh\nprintf '\\nVersion: 2.1.0\\nGit commit: Unknown\\n'\nexit\n"
WITHOUT_VERSION = "#!/bin/sh\nprintf 'Git commit:\\n'\nexit\n"


def executable(path: pathlib.Path, text: str) -> pathlib.Path:
    path.write_text(text)
    path.chmod(0o755)
    return path


@pytest.fixture
def real(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    """Provide programs that aren't simulators: a data node that prints its version, and a member that doesn't."""
    monkeypatch.setenv("HORAE_DB_BIN", str(executable(tmp_path / programs.DB, WITH_VERSION)))
    monkeypatch.setenv("HORAE_META_BIN", str(executable(tmp_path / programs.META, WITHOUT_VERSION)))


@pytest.mark.usefixtures("real")
def test_a_later_real_program_is_a_copy_with_another_digest_and_version(tmp_path: pathlib.Path) -> None:
    """An upgrade of real daemons must install different bytes, and must not start a simulator on their data."""
    later_programs = programs.later(tmp_path / "made", 1)
    assert programs.number(later_programs[programs.DB]) == "2.2.0" and programs.number(later_programs[programs.META]) == ""
    for name, path in programs.given().items():
        assert programs.digest(path) != programs.digest(later_programs[name])
        assert later_programs[name].read_bytes().startswith(path.read_bytes().replace(b"2.1.0", b"2.2.0"))
    assert programs.variables(later_programs) == {
        "horaemeta_binary": str(later_programs[programs.META]),
        "horaedb_binary": str(later_programs[programs.DB]),
    }


def test_later_simulators_are_rebuilt(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    """A simulator is an archive, so it can't be patched like a binary."""
    first = build.build(tmp_path / "first")
    monkeypatch.setenv("HORAE_DB_BIN", str(first[programs.DB]))
    monkeypatch.setenv("HORAE_META_BIN", str(first[programs.META]))
    later_programs = programs.later(tmp_path / "made", 2)
    assert programs.number(later_programs[programs.DB]) == "2.3.0"
    assert all(programs.digest(later_programs[name]) != programs.digest(path) for name, path in first.items())


@pytest.mark.parametrize(("now", "step", "later"), [("2.1.0", 1, "2.2.0"), ("2.9.1", 1, "3.9.1"), ("2.10.0", 2, "2.12.0")])
def test_a_later_version_number_has_the_same_length(now: str, step: int, later: str) -> None:
    """The bytes after the number in the program must not move."""
    assert programs._later(now, step) == later
