"""upgrade.yml: a new version, a refused downgrade, and the rollback of a broken version."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from tests.support import hangs, programs
from tests.support.cluster import Cluster
from tests.support.keys import Keys
from tests.support.load import FAILED_READS_AT_A_MOVE, LONGEST_OUTAGE, Load
from tests.support.operator import Operator, Processes
from tests.support.services import assert_in_turn, restarts

# Three times the duration of a successful start, so that a failing one doesn't take the whole 60 s.
SHORT_TIMEOUT = {"horaedb_ready_timeout": 15}


@dataclass(frozen=True)
class Release:
    """The programs of one release. `number`: the version that its data node reports, such as 2.1.0."""

    programs: Mapping[str, Path]

    @property
    def number(self) -> str:
        return programs.number(self.programs[programs.DB])

    @property
    def variables(self) -> dict[str, str]:
        return programs.variables(self.programs)


@pytest.fixture(scope="module")
def original() -> Release:
    return Release(programs.given())


@pytest.fixture(scope="module")
def second(tmp_path_factory: pytest.TempPathFactory) -> Release:
    return Release(programs.later(tmp_path_factory.mktemp("second"), 1))


@pytest.fixture(scope="module")
def third(tmp_path_factory: pytest.TempPathFactory) -> Release:
    return Release(programs.later(tmp_path_factory.mktemp("third"), 2))


@pytest.fixture
def crashing_binary(tmp_path: Path) -> str:
    """The path of a data node binary that crashes."""
    return str(programs.broken(tmp_path, "crash")[programs.DB])


def assert_runs_release(on: Callable[[str], Any], hosts: Iterable[str], daemon: str, release: Release) -> None:
    """Check that the hosts run exactly the binaries of this release."""
    expected_digest = programs.digest(release.programs[daemon + "-server"])
    digests = {host: programs.running(on(host), daemon) for host in hosts}
    assert digests == dict.fromkeys(digests, expected_digest)


def restarted_hosts(before: Processes, after: Processes, units: Iterable[str] = ("horaemeta", "horaedb")) -> set[str]:
    return {host for host, unit in before if unit in units and before[host, unit].pid != after[host, unit].pid}


def test_a_new_version_reaches_every_host(
    operator: Operator, cluster: Cluster, load: Load, keys: Keys, on: Callable[[str], Any], original: Release, second: Release
) -> None:
    """The new binaries are started one host at a time, and the journal has the old and the new version."""
    view, began = cluster.assert_whole(), time.monotonic()
    with load.phase("`upgrade.yml`, all six hosts") as phase:
        operator.done("upgrade", **second.variables)
    assert_runs_release(on, cluster.members, "horaemeta", second)
    assert_runs_release(on, cluster.nodes, "horaedb", second)
    if not hangs.CHANCE:
        assert_in_turn([*restarts(on, cluster.members, "horaemeta", began), *restarts(on, cluster.nodes, "horaedb", began)])
    assert cluster.assert_whole() == view
    phase.assert_one_at_a_time(LONGEST_OUTAGE)
    phase.assert_moved(1, FAILED_READS_AT_A_MOVE)
    entry = keys.journal()[-1]
    assert entry["result"] == "ok" and entry["operation"]["what"].startswith("upgrade")
    assert original.number != second.number
    assert all(original.number in entry["before"][host]["horaedb"]["version"] for host in cluster.nodes), entry
    assert all(second.number in entry["after"][host]["horaedb"]["version"] for host in cluster.nodes), entry


def test_a_downgrade_needs_consent(
    operator: Operator, running: Callable[[], Processes], original: Release, second: Release
) -> None:
    """A wrong path in the inventory must not downgrade the cluster."""
    before = running()
    operator.refused("upgrade", expect=(original.number, second.number, "horaedb_cluster_allow_downgrade"), **original.variables)
    assert running() == before


def test_a_crashing_binary_is_rolled_back_and_stops_the_upgrade(
    operator: Operator,
    cluster: Cluster,
    load: Load,
    keys: Keys,
    on: Callable[[str], Any],
    running: Callable[[], Processes],
    second: Release,
    third: Release,
    crashing_binary: str,
) -> None:
    """The failed host is rolled back, no second host gets the broken binary, and the next run continues from there."""
    view, before = cluster.assert_whole(), running()
    with load.phase("`upgrade.yml` to a HoraeDB that crashes, with rollback"):
        operator.refused(
            "upgrade",
            expect=("simulated crash of this build",),
            extra=SHORT_TIMEOUT,
            horaemeta_binary=third.variables["horaemeta_binary"],
            horaedb_binary=crashing_binary,
        )
    assert_runs_release(on, cluster.members, "horaemeta", third)
    assert_runs_release(on, cluster.nodes, "horaedb", second)
    first = next(iter(cluster.nodes))
    after = running()
    assert restarted_hosts(before, after, ["horaedb"]) == {first}
    assert after[first, "horaedb"].generation == before[first, "horaedb"].generation
    assert cluster.assert_whole() == view
    assert keys.journal()[-1]["result"] == "failed"
    with load.phase("`upgrade.yml` again, to a working version"):
        operator.done("upgrade", **third.variables)
    assert_runs_release(on, cluster.nodes, "horaedb", third)
    assert hangs.CHANCE or restarted_hosts(after, running(), ["horaemeta"]) == set(), "members were restarted although they already had the new version"
    assert cluster.assert_whole() == view
