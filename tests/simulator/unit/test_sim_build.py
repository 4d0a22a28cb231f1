from __future__ import annotations

import ast
import os
import pathlib
import subprocess
import sys
from typing import List

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[1]
SOURCES = sorted(path for part in ("common", "horaemeta", "horaedb") for path in (ROOT / part).glob("*.py"))


def build(outdir: pathlib.Path, *options: str) -> pathlib.Path:
    subprocess.run([sys.executable, str(ROOT / "build.py"), str(outdir), *options], check=True, stdout=subprocess.DEVNULL)
    return outdir


def run(*command: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, capture_output=True, text=True, timeout=20, check=False)


def test_the_same_source_gives_the_same_bytes(tmp_path: pathlib.Path) -> None:
    first, second = build(tmp_path / "one"), build(tmp_path / "other")
    for name in ("horaemeta-server", "horaedb-server"):
        assert (first / name).read_bytes() == (second / name).read_bytes()
        assert os.access(first / name, os.X_OK)


def test_both_simulators_report_the_version_they_were_built_with(tmp_path: pathlib.Path) -> None:
    outdir = build(tmp_path, "--version", "2.2.0")
    result = run(str(outdir / "horaemeta-server"), "--version")
    assert result.stdout == "" and result.stderr.splitlines()[0] == "HoraeMeta Server" and "2.2.0 (simulator)" in result.stderr
    assert len(result.stderr.splitlines()) == 4
    assert "2.2.0 (simulator)" in run(str(outdir / "horaedb-server"), "-V").stdout


@pytest.mark.parametrize(("daemon", "version"), [("horaemeta-server", "--version"), ("horaedb-server", "-V")])
class TestFlavours:
    def arguments(self, daemon: str, tmp_path: pathlib.Path) -> List[str]:
        config = tmp_path / "c.toml"
        config.write_text("")
        return ["--config" if daemon == "horaemeta-server" else "-c", str(config)]

    def test_the_crash_flavour_panics_only_at_startup(self, tmp_path: pathlib.Path, daemon: str, version: str) -> None:
        binary = str(build(tmp_path, "--flavour", "crash") / daemon)
        assert run(binary, version).returncode == 0
        result = run(binary, *self.arguments(daemon, tmp_path))
        assert result.returncode == 1 and "panicked" in result.stdout

    def test_the_mute_flavour_accepts_the_version_flag_and_keeps_running(self, tmp_path: pathlib.Path, daemon: str, version: str) -> None:
        binary = str(build(tmp_path, "--flavour", "mute") / daemon)
        assert run(binary, version).returncode == 0
        with subprocess.Popen([binary, *self.arguments(daemon, tmp_path)], stdout=subprocess.PIPE, text=True) as process:
            assert process.stdout is not None
            assert any("Server is starting" in line for line in process.stdout)
            assert process.poll() is None
            process.kill()

    def test_the_badglibc_flavour_fails_with_a_loader_error(self, tmp_path: pathlib.Path, daemon: str, version: str) -> None:
        result = run(str(build(tmp_path, "--flavour", "badglibc") / daemon), version)
        assert result.returncode == 1 and "version `GLIBC_2.35' not found" in result.stderr


@pytest.mark.parametrize("path", SOURCES, ids=lambda path: f"{path.parent.name}/{path.name}")
def test_the_source_is_valid_python_3_9_syntax(path: pathlib.Path) -> None:
    ast.parse(path.read_text(), feature_version=(3, 9))
