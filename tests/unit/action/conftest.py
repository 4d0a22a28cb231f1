"""Fixtures for the tests of the action plugins."""

from __future__ import annotations

import pathlib

import pytest

from tests.unit.action.playbook_runner import Play


@pytest.fixture
def play(tmp_path: pathlib.Path) -> Play:
    return Play(tmp_path)
