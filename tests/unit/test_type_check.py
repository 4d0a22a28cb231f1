"""The modules that mypy doesn't check."""

from __future__ import annotations

import pathlib

import tomllib

ROOT = pathlib.Path(__file__).resolve().parents[2]


def test_each_exception_names_one_existing_file() -> None:
    """A wildcard, or the name of a deleted file, would exempt new source."""
    mypy = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["tool"]["mypy"]
    files = [name.replace(".", "/") + ".py" for override in mypy["overrides"] if override.get("ignore_errors") for name in override["module"]]
    assert [file for file in files if not any((ROOT / base / file).is_file() for base in (".", *mypy["mypy_path"]))] == []
