"""One cluster for all tests of this scenario. Each test leaves it healthy, with the changes that it made."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from tests.support import programs
from tests.support.cluster import Cluster
from tests.support.playbook import Run
from tests.support.rows import Rows
from tests.support.services import Process, process
from tests.support.site import Site, Variables
from tests.support.traffic import Refused

MEMBER_UNITS = ("horaemeta", "horaedb-shard-keeper")
NODE_UNITS = ("horaedb", "horaedb-meta-proxy")

# Maps (inventory host, unit) to the unit's process.
Processes = Mapping[tuple[str, str], Process]


def secret_settings(secret: str = "canary-in-the-file") -> dict[str, object]:
    """Return horaedb_settings as in molecule.yml. Tests that change horaedb_settings add these."""
    return {"limiter": {"write_block_list": ["key_secret=%s" % secret]}}


class Operator:
    """Changes variables and runs site.yml. Successful changes stay in the inventory, failed ones are undone."""

    def __init__(self, site: Site) -> None:
        self._site = site
        self._kept: dict[str, object] = {}

    def run(self, *arguments: str, hosts: Mapping[str, Variables] | None = None, path: str = "site.yml", **changes: object) -> Run:
        run = self._site.run(*arguments, everywhere={**self._kept, **changes}, hosts=hosts, path=path)
        if run.rc == 0 and path == "site.yml" and "--check" not in arguments:
            self._kept.update(changes)
        return run

    def deploy(self, **changes: object) -> Run:
        run = self.run(**changes)
        assert run.rc == 0, run.output
        return run


@pytest.fixture(scope="session")
def operator(inventory: Path, tmp_path_factory: pytest.TempPathFactory) -> Operator:
    return Operator(Site(inventory, tmp_path_factory.mktemp("inventories")))


@pytest.fixture(scope="session")
def rows(cluster: Cluster) -> Rows:
    return Rows(cluster)


@pytest.fixture(scope="session")
def broken(tmp_path_factory: pytest.TempPathFactory) -> Callable[[str, str], str]:
    """Return a function that builds broken daemons, such as broken("crash", "horaedb-server"), and returns their path."""

    def path(flavour: str, program: str) -> str:
        return str(programs.broken(tmp_path_factory.mktemp(flavour), flavour)[program])

    return path


@pytest.fixture(scope="session")
def processes(cluster: Cluster, on: Callable[[str], Any]) -> Callable[[], Processes]:
    """Return a function that reads the current processes of all daemons."""
    places = [(host, unit) for host in cluster.members for unit in MEMBER_UNITS]
    places += [(host, unit) for host in cluster.nodes for unit in NODE_UNITS]

    def read() -> Processes:
        with ThreadPoolExecutor(len(places)) as pool:
            return dict(zip(places, pool.map(lambda place: process(on(place[0]), place[1]), places), strict=True))

    return read


# systemd's messages about a unit, and the daemons' last panics.
RECENT_LOGS = "journalctl --unit=%s --lines=6 --no-pager --output=short-precise; grep -ahE 'panic|SIGSEGV' /var/log/horaemeta/* /var/log/horaedb/* | tail -n 4"


@pytest.fixture(autouse=True)
def left_whole(cluster: Cluster, operator: Operator, failed: Callable[[], bool], on: Callable[[str], Any]) -> Iterator[None]:
    """Repair the cluster after a failed test, so that the next tests don't fail too. Print the daemons' messages, because a real daemon may have crashed."""
    yield
    if failed():
        for host, unit in [*((host, "horaemeta") for host in cluster.members), *((host, "horaedb") for host in cluster.nodes)]:
            print("%s, %s:\n%s" % (host, unit, on(host).run(RECENT_LOGS, unit).stdout))
    try:
        assert not failed(), "the test failed"
        cluster.assert_whole()
    except (AssertionError, Refused):
        operator.run()
        cluster.assert_whole(60)
        if not failed():
            raise
