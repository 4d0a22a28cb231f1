"""One lab for all tests of this scenario. The files run in the order of their names, starting with fresh hosts."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import pytest

from lab import hosts as lab_hosts
from lab.model import Lab
from tests.support import programs
from tests.support.machines import Machines
from tests.support.site import Site

# Maps inventory hosts to testinfra's hosts.
Hosts = Mapping[str, Any]


@pytest.fixture(scope="session")
def binaries(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A folder with a build for a newer glibc."""
    folder = tmp_path_factory.mktemp("binaries")
    programs.broken(folder / "badglibc", "badglibc")
    return folder


@pytest.fixture(scope="session")
def site(inventory: Path, tmp_path_factory: pytest.TempPathFactory) -> Site:
    return Site(inventory, tmp_path_factory.mktemp("inventories"))


@pytest.fixture(scope="session")
def hosts(site: Site, on: Callable[[str], Any]) -> Hosts:
    """All hosts, some of them with problems from the start."""
    all_hosts = {name: on(name) for name in site.addresses}
    # A user who can log in but can't become root, and a systemd from 2019.
    all_hosts["meta1"].check_output("id plain 2>&- || useradd --create-home --shell /bin/bash plain && echo plain:a-password | chpasswd")
    all_hosts["nopy"].check_output("printf '#!/bin/sh\\necho systemd 241\\n' > /usr/local/bin/systemctl && chmod +x /usr/local/bin/systemctl")
    all_hosts["db1"].check_output("mkdir -p /srv/theirs && touch /srv/theirs/file && chown -R games: /srv/theirs && ln -sfn /var/lib /srv/link")
    return all_hosts


@pytest.fixture(scope="session")
def machines(inventory: Path) -> Machines:
    return Machines(inventory)


@pytest.fixture(scope="session")
def container_of(site: Site) -> dict[str, str]:
    """Maps inventory hosts to their containers, so that tests can cut a host off its network."""
    return {
        container.host: Lab(container.lab).container(container.host)
        for container in lab_hosts.containers()
        if container.address == site.addresses.get(container.host)
    }
