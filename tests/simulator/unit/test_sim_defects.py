"""Defects and faults that the contract doesn't compare. If a simulator lacked one, the tests of the collection's remedy would pass without it."""

from __future__ import annotations

import pathlib
import subprocess

import pytest
from common.knobs import Knobs
from horaedb.process import SHUTDOWN_RACE, races_at_shutdown
from horaemeta.dispatch import BackOff
from horaemeta.model import EMPTY, PREPARE, STABLE, ClusterInfo, ClusterModel, NodeReport, View

from tests.simulator.build import build


def cluster(kind: str, state: str, nodes: int = 3) -> ClusterModel:
    return ClusterModel(ClusterInfo(0, "c", nodes, 4, kind, 100, 0, 0), View(state, 1, ()))


def heartbeat(model: ClusterModel, name: str, now: float, *shards: int) -> None:
    model.view = model.register(NodeReport(name, now, dict.fromkeys(shards, "Ready")))


def test_a_node_that_changed_its_name_counts_twice() -> None:
    model = cluster("static", EMPTY, nodes=2)
    for name, now in (("wrong", 0), ("right", 0), ("right", 2)):
        heartbeat(model, name, now)
    assert model.view.state == PREPARE


def test_a_dynamic_shard_map_ignores_heartbeats_with_unchanged_shards() -> None:
    model = cluster("dynamic", STABLE)
    heartbeat(model, "a", 0, 0)
    model.view = model.without({(0, "a")})
    heartbeat(model, "a", 2, 0)
    assert model.view.entries == ()


def test_a_shard_reported_by_two_nodes_is_mapped_to_both() -> None:
    model = cluster("dynamic", STABLE)
    heartbeat(model, "a", 0, 0)
    heartbeat(model, "b", 0, 0)
    assert model.view.entries == ((0, "a"), (0, "b"))


def test_the_pause_before_a_reconnection_grows_with_the_downtime() -> None:
    backoff = BackOff()
    backoff.failed("n", 0)
    backoff.failed("n", 30)
    assert backoff.blocked("n", 40)


def test_about_eight_percent_of_stops_hit_the_shutdown_race() -> None:
    assert sum(races_at_shutdown(str(seed)) for seed in range(2000)) / 2000 == pytest.approx(SHUTDOWN_RACE, abs=0.02)


@pytest.mark.parametrize(("environment", "file", "expected"), [("1", None, [True, True]), (None, "1\n", [True, True]), (None, "next\n", [True, False])])
def test_a_requested_fault_happens(tmp_path: pathlib.Path, environment: str | None, file: str | None, expected: list[bool]) -> None:
    if file:
        (tmp_path / "hang").write_text(file)
    knobs = Knobs([str(tmp_path)], {"HORAE_SIM_HANG": environment} if environment else {})
    assert [knobs.happens("HANG", 0.0) for _attempt in expected] == expected


@pytest.mark.parametrize("daemon", ["horaemeta-server", "horaedb-server"])
def test_the_mute_flavour_keeps_running(tmp_path: pathlib.Path, daemon: str) -> None:
    """A crash causes a rollback too, and the wait for a daemon that never listens would go untested."""
    (tmp_path / "c.toml").write_text("")
    with subprocess.Popen([build(tmp_path, flavour="mute")[daemon], "--config", tmp_path / "c.toml"], stdout=subprocess.PIPE, text=True) as process:
        is_running = any("Server is starting" in line for line in process.stdout) and process.poll() is None
        process.kill()
    assert is_running
