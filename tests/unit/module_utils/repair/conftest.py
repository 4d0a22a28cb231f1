"""Fake clusters for the tests of repairs."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import opening
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import execute as repair_execute
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import left_dynamic, static

from tests.unit.helpers.repair_world import RepairWorld


@pytest.fixture
def make_world() -> Iterator[Callable[..., RepairWorld]]:
    created: list[RepairWorld] = []

    def make(**options: Any) -> RepairWorld:
        created.append(RepairWorld(**options))
        return created[-1]

    yield make
    for world in created:
        world.stop()


@pytest.fixture
def world(make_world: Callable[..., RepairWorld]) -> RepairWorld:
    """A static cluster with three members, three data nodes and an assignment record."""
    repair_world = make_world()
    repair_world.write_record()
    return repair_world


@pytest.fixture(autouse=True)
def short_waits(monkeypatch: pytest.MonkeyPatch) -> None:
    """Shorten the waits: the fake cluster reacts at once, while a real cluster takes seconds."""
    monkeypatch.setattr(repair_execute, "INTERVAL", 0.02)
    monkeypatch.setattr(repair_execute, "LOADING", 1.0)
    monkeypatch.setattr(static, "INTERVAL", 0.02)
    monkeypatch.setattr(opening, "RETRY", 0.05)
    monkeypatch.setattr(left_dynamic, "INTERVAL", 0.01)
    monkeypatch.setattr(left_dynamic, "TIMEOUT", 2.0)
