"""Two registries on loopback, one with a login, with images of the programs under test."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

import pytest

from lab.paths import TOOLS_BIN
from tests.support import programs, registry
from tests.support.oci import Layout
from tests.support.operator import Operator
from tests.support.registry import Registry
from tests.support.site import Site


@dataclass(frozen=True)
class Images:
    """The programs by name: the pushed image, its reference with tag and digest, and the binary."""

    layouts: Mapping[str, Layout]
    references: Mapping[str, str]
    binaries: Mapping[str, Path]


@pytest.fixture(scope="session", autouse=True)
def empty_cache(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """Use an empty cache, so that no earlier run has pulled the images already."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("XDG_CACHE_HOME", str(tmp_path_factory.mktemp("cache")))
        patch.setenv("PATH", str(TOOLS_BIN), prepend=os.pathsep)
        yield


@pytest.fixture(scope="session")
def public_registry(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Registry]:
    with registry.running(Registry(tmp_path_factory.mktemp("public") / "registry")) as running:
        yield running


@pytest.fixture(scope="session")
def private_registry(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Registry]:
    with registry.running(Registry(tmp_path_factory.mktemp("private") / "registry", login=True)) as running:
        yield running


def push_images(destination: Registry, folder: Path, tag: str, binaries: Mapping[str, Path]) -> Images:
    layouts = {name: registry.image(folder / name, name, path) for name, path in binaries.items()}
    return Images(layouts, {name: destination.push(layout, name, tag) for name, layout in layouts.items()}, binaries)


@pytest.fixture(scope="session")
def first_images(public_registry: Registry, tmp_path_factory: pytest.TempPathFactory) -> Images:
    return push_images(public_registry, tmp_path_factory.mktemp("first"), "v1", programs.given())


@pytest.fixture
def next_images(public_registry: Registry, tmp_path: Path) -> Images:
    """Images of the next version, which no test has pulled yet."""
    return push_images(public_registry, tmp_path, "v2", programs.later(tmp_path / "programs", 1))


@pytest.fixture(scope="session")
def operator(inventory: Path, tmp_path_factory: pytest.TempPathFactory) -> Operator:
    return Operator(Site(inventory, tmp_path_factory.mktemp("inventories")))
