"""Fixtures of the scenarios that operate a cluster under load. All tests of a scenario share one cluster, which is repaired after a failed test.
The conftest.py files import them by name, because pytest looks for fixtures there.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.support import hangs
from tests.support.cluster import Cluster, until
from tests.support.keys import Keys
from tests.support.kills import daemons
from tests.support.load import Load
from tests.support.machines import KEEPER, Machines
from tests.support.operator import Operator, Processes, processes
from tests.support.site import Site
from tests.support.traffic import Refused

# Seconds for which data nodes are away; the real daemons were tested with 40. HoraeMeta forgets a node after 10 s at the next tick of its scheduler,
# which comes every 5 s, so a shorter absence may succeed by luck.
AWAY = float(os.environ.get("HORAE_AWAY") or "16")
MEMBER_UNITS = ("horaemeta", KEEPER)
NODE_UNITS = ("horaedb", "horaedb-meta-proxy")


@pytest.fixture(scope="session")
def away() -> float:
    return AWAY


@pytest.fixture(scope="session")
def machines(inventory: Path) -> Machines:
    return Machines(inventory)


@pytest.fixture(scope="session")
def on(machines: Machines) -> Callable[[str], Any]:
    """Reach the hosts through the container engine, because they are rebooted here. The other scenarios use ssh."""
    return machines.on


@pytest.fixture(scope="session")
def operator(inventory: Path, tmp_path_factory: pytest.TempPathFactory, cluster: Cluster, on: Callable[[str], Any]) -> Operator:
    hangs.set_chance(on, cluster)
    operator = Operator(Site(inventory, tmp_path_factory.mktemp("inventories")))
    operator.done("site")
    return operator


@pytest.fixture(scope="session")
def load(operator: Operator, cluster: Cluster) -> Load:  # noqa: ARG001
    return Load(cluster)


@pytest.fixture(scope="session")
def keys(cluster: Cluster) -> Keys:
    return Keys(cluster)


@pytest.fixture(scope="session")
def places(cluster: Cluster) -> list[tuple[str, str]]:
    return daemons(cluster, MEMBER_UNITS, NODE_UNITS)


@pytest.fixture(scope="session")
def running(on: Callable[[str], Any], places: list[tuple[str, str]]) -> Callable[[], Processes]:
    """Return a function that reads the current processes of all daemons."""
    return lambda: processes(on, places)


@pytest.fixture(autouse=True)
def left_whole(
    operator: Operator, cluster: Cluster, keys: Keys, load: Load, machines: Machines, failed: Callable[[], bool]
) -> Iterator[None]:
    """Check after each test that every shard is on its recorded node, that no acknowledged row is lost, and that no operation has left anything behind."""
    yield
    try:
        assert not failed(), "the test failed"
        cluster.assert_whole(30)
        until(load.writer.refused, 30)
        load.assert_kept()
        until(keys.problem, 5)
    except (AssertionError, Refused):
        _make_whole(operator, cluster, keys, load, machines)
        # Don't report what a failed test has left behind as a second failure.
        if not failed():
            raise


def _make_whole(operator: Operator, cluster: Cluster, keys: Keys, load: Load, machines: Machines) -> None:
    """Repair the cluster, so that the tests after a failed one can still find errors of their own."""
    for hosts, units in ((cluster.members, MEMBER_UNITS), (cluster.nodes, NODE_UNITS)):
        for host in hosts:
            machines.reset(host, *units)
    until(lambda: _unanswered(keys), 60)
    lock = keys.lock()
    operator.run("repair", extra={"horaedb_cluster_break_lock": lock["id"]} if lock else {})
    for host in keys.downtimes():
        operator.run("downtime", "--limit", host, extra={"horaedb_downtime": "end"})
    operator.run("site", extra={"horaedb_cluster_allow_downgrade": True})
    cluster.assert_whole(30)
    load.start_again()


def _unanswered(keys: Keys) -> str | None:
    try:
        keys.topology_type()
    except (Refused, ValueError) as error:
        return str(error)
    return None
