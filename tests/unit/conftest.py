"""Fixtures shared by the tests of several folders."""

from __future__ import annotations

import gc
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from hypothesis import HealthCheck, settings

from tests.support.brokers import Broker
from tests.support.objects import EVERYTHING, Keys, Objects, objects
from tests.unit.helpers.cluster_world import World

# Property tests give the same examples on every machine, however busy it is.
settings.register_profile("unit", derandomize=True, deadline=None, max_examples=60, suppress_health_check=[HealthCheck.too_slow])
settings.load_profile("unit")


def pytest_collection_finish() -> None:
    """Exempt the imported modules from garbage collection. Scanning them stops all threads, and so the fake daemons, for 0.2 s of processor time."""
    gc.freeze()


@pytest.fixture
def make_world() -> Iterator[Callable[..., World]]:
    worlds: list[World] = []

    def make(**options: Any) -> World:
        worlds.append(World(**options))
        return worlds[-1]

    yield make
    for world in worlds:
        world.stop()


@pytest.fixture
def world(make_world: Callable[..., World]) -> World:
    return make_world()


@pytest.fixture(scope="session")
def s3() -> Iterator[Objects]:
    with objects() as server:
        server.bucket("horaedb")
        yield server


@pytest.fixture(scope="session")
def keys(s3: Objects) -> Keys:
    return s3.user("horaedb", *EVERYTHING)


@pytest.fixture
def broker() -> Iterator[Broker]:
    with Broker() as server:
        yield server
