"""One host for all tests of this scenario, and images with the programs under test."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from tests.support import container_image, programs, traffic
from tests.support.cluster import Cluster
from tests.support.operator import Operator
from tests.support.rows import Rows
from tests.support.site import Site


@pytest.fixture(scope="session", autouse=True)
def login() -> Iterator[None]:
    """The user in molecule.yml. HoraeDB only finds its file of users if the container has the right working directory."""
    with traffic.logged_in("tester", "canary-of-the-user"):
        yield


@pytest.fixture(scope="session")
def operator(inventory: Path, tmp_path_factory: pytest.TempPathFactory) -> Operator:
    return Operator(Site(inventory, tmp_path_factory.mktemp("inventories")))


@pytest.fixture(scope="session")
def binaries() -> dict[str, Path]:
    """The same programs as in the other scenarios."""
    return programs.given()


@pytest.fixture(scope="session")
def image(binaries: dict[str, Path], tmp_path_factory: pytest.TempPathFactory) -> str:
    """An image archive with both daemons, for horaemeta_binary and horaedb_binary."""
    return container_image.archive(tmp_path_factory.mktemp("image"), binaries, "good")


@pytest.fixture(scope="session")
def broken(tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], str]:
    """Return a function that builds an image with a broken HoraeDB, such as broken("crash")."""

    def build_image(flavour: str) -> str:
        folder = tmp_path_factory.mktemp(flavour)
        program = programs.broken(folder / "programs", flavour)[programs.DB]
        return container_image.archive(folder, {programs.DB: program}, flavour)

    return build_image


@pytest.fixture(scope="session")
def rows(cluster: Cluster) -> Rows:
    return Rows(cluster)
