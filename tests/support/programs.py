"""The programs under test, simulated or real, and variants of them: later versions and broken builds.
Only one upstream version is available here, so a later real one is a modified copy with another version number.
A broken build is always a small program from tests/simulator that crashes or never answers, even in a real cluster.
"""

from __future__ import annotations

import hashlib
import os
import pathlib
import re
import subprocess
from collections.abc import Mapping
from typing import Any

from tests.simulator import build
from tests.support.playbook import ROOT
from tests.support.services import process

META, DB = "horaemeta-server", "horaedb-server"
_VARIABLES = {META: "HORAE_META_BIN", DB: "HORAE_DB_BIN"}
_OPTIONS = {META: ("horaemeta", "--version"), DB: ("horaedb", "-V")}
_NUMBER = re.compile(r"(?<![\d.])(\d+)\.(\d+)\.(\d+)(?![\d.])")


def given() -> dict[str, pathlib.Path]:
    """Return the programs that the scenarios deploy."""
    return {name: pathlib.Path(os.environ.get(variable) or ROOT / "build" / name) for name, variable in _VARIABLES.items()}


def is_simulator(path: pathlib.Path) -> bool:
    with path.open("rb") as stream:
        return stream.read(len(build.SHEBANG)) == build.SHEBANG


def number(path: pathlib.Path) -> str:
    """Return the version that the program reports, such as 2.1.0, or ""."""
    # HoraeMeta prints it to stderr.
    result = subprocess.run([path, _OPTIONS[path.name][1]], check=True, capture_output=True, text=True, timeout=20)
    match = _NUMBER.search(result.stdout + result.stderr)
    return match.group(0) if match else ""


def later(folder: pathlib.Path, step: int) -> dict[str, pathlib.Path]:
    """Build working programs that are `step` versions later than the given ones."""
    folder.mkdir(exist_ok=True)
    built = {}
    for name, path in given().items():
        target = folder / name
        if is_simulator(path):
            target.write_bytes(build.archive(build.sources(build.DAEMONS[name], _later("2.1.0", step), "good")))
        else:
            target.write_bytes(_copy(path, step))
        target.chmod(0o755)
        built[name] = target
        if version := number(path):
            assert number(target) == _later(version, step), "%s reports version %s" % (target, number(target))
    return built


def broken(folder: pathlib.Path, flavour: str) -> dict[str, pathlib.Path]:
    """Build broken programs with a later version than all others. For the kinds see FLAVOURS in tests/simulator/build.py."""
    return build.build(folder, version="9.9.9", flavour=flavour)


def variables(programs: Mapping[str, object]) -> dict[str, str]:
    """Return the inventory variables for these programs."""
    return {_OPTIONS[name][0] + "_binary": str(source) for name, source in programs.items()}


def digest(path: pathlib.Path) -> str:
    with path.open("rb") as stream:
        return hashlib.file_digest(stream, "sha256").hexdigest()


def running(host: Any, daemon: str) -> str:
    """Return the digest of the binary that the running process was started from. `daemon`: horaemeta or horaedb. `host` is a testinfra host."""
    path = "/opt/%s/generations/%s/%s-server" % (daemon, process(host, daemon).generation, daemon)
    return str(host.check_output("sha256sum %s", path).split()[0])


def _copy(path: pathlib.Path, step: int) -> bytes:
    """Append bytes after the end of the ELF file, where they have no effect. The new version number must have the same length, so that nothing moves."""
    content = path.read_bytes() + b"later by %d" % step
    if version := number(path):
        content = content.replace(version.encode(), _later(version, step).encode())
    return content


def _later(version: str, step: int) -> str:
    """Increase the second part of the version number, or the first if the second would get longer."""
    parts = [int(part) for part in version.split(".")]
    place = 1 if len(str(parts[1] + step)) == len(str(parts[1])) else 0
    parts[place] += step
    return ".".join(map(str, parts))
