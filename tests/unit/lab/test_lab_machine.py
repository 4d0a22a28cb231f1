"""The lab leaves the machine's own processes, containers and networks alone, and explains what it can't install."""

from __future__ import annotations

import ipaddress
import os
import pathlib

import pytest

from lab import __main__ as command_line
from lab import dockerd, engine, hosts, keys, model, network, packages, recipe, watched
from lab.console import LabError
from lab.model import Lab

ROUTES = """\
Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
eth0\t00000000\t010000C0\t0003\t0\t0\t0\t00000000\t0\t0\t0
eth0\t000200C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
tun0\t0000D50A\t00000000\t0001\t0\t0\t0\t0080FFFF\t0\t0\t0
"""


def test_subnets_that_the_machine_routes_are_not_used() -> None:
    free = list(network.free_subnets(Lab("demo"), network.parse_routes(ROUTES)))
    assert len(free) == 128
    assert not any(subnet.overlaps(ipaddress.IPv4Network("10.213.0.0/17")) for subnet in free)


def test_a_host_is_reused_only_if_its_keys_exist(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    """Otherwise `make demo` waits for a host that accepts no login: it was never started, or its keys were deleted while the engine was down."""
    monkeypatch.setattr(model, "LABS", tmp_path)
    lab = Lab("demo")
    stopped, unfinished = (hosts.Container("demo", "db1", "/here", "image:1", status, "192.0.2.11") for status in ("exited", "created"))
    assert not hosts._has_our_keys(lab, stopped)
    keys.ensure_key(lab.folder / "id_ed25519", "lab")
    assert not hosts._has_our_keys(lab, stopped)
    keys.ensure_key(lab.folder / "db1", "db1")
    assert hosts._has_our_keys(lab, stopped) and not hosts._has_our_keys(lab, unfinished)


def test_up_starts_the_engine_before_it_creates_hosts(monkeypatch: pytest.MonkeyPatch) -> None:
    calls = []
    monkeypatch.setattr(dockerd, "ensure", lambda: calls.append("engine"))
    monkeypatch.setattr(hosts, "up", lambda *_: calls.append("hosts"))
    assert command_line.main(["up", "mine", "--host", "db1"]) == 0
    assert calls == ["engine", "hosts"]


def test_a_non_root_user_gets_the_command_to_raise_the_limit(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    limit = tmp_path / "max_user_instances"
    limit.write_text("128\n")
    monkeypatch.setattr("os.geteuid", lambda: 1000)
    with pytest.raises(LabError, match="type: sudo sysctl fs.inotify.max_user_instances=320"):
        hosts.allow_inotify(20, limit)
    assert limit.read_text() == "128\n"


def test_descendants_excludes_unrelated_processes() -> None:
    processes = {1: (0, "a"), 7: (1, "b"), 8: (7, "c"), 9: (8, "d"), 10: (1, "e")}
    assert watched.descendants(7, processes) == {7: "b", 8: "c", 9: "d"}
    assert watched.descendants(99, processes) == {}


def test_a_reused_pid_is_not_mistaken_for_our_engine(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    pid_file = tmp_path / "dockerd.pid"
    monkeypatch.setattr(dockerd, "PID_FILE", pid_file)
    assert dockerd._started_here() is None
    pid_file.write_text(dockerd._identity(os.getpid()) or "")
    assert dockerd._started_here() == os.getpid()
    pid_file.write_text(f"{os.getpid()} 1")
    assert dockerd._started_here() is None


@pytest.mark.parametrize(
    ("in_memory", "has", "others"),
    [
        (True, {}, ""),
        (True, {"image": recipe.REPOSITORY}, ""),
        (True, {"ps --all": "1a 2b", "image": f"{recipe.REPOSITORY} debian <none>", "volume": "v"}, "2 containers, 2 images, 1 volumes"),
        (False, {"ps --all": "1a 2b", "image": "debian", "volume": "v"}, ""),
        (False, {"ps --quiet": "1a"}, "1 containers"),
    ],
)
def test_foreign_objects_that_would_be_lost_with_the_engine_are_counted(
    monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path, in_memory: bool, has: dict[str, str], others: str
) -> None:
    """`make clean` must not delete containers, images or volumes that aren't the lab's. Objects stored on disk are no reason to keep the engine running."""
    monkeypatch.setattr(dockerd, "IN_MEMORY", tmp_path if in_memory else tmp_path / "none")
    monkeypatch.setattr(engine, "docker", lambda *words: next((names for command, names in has.items() if " ".join(words).startswith(command)), ""))
    assert dockerd._foreign_objects() == others


@pytest.mark.parametrize(
    ("programs", "user", "host", "lacks"),
    [
        ((), 1000, None, True),
        (("docker",), 0, None, True),
        (("docker",), 0, "tcp://192.0.2.1:2375", False),
        (("docker",), 1000, None, False),
        (("docker", "dockerd"), 0, None, False),
    ],
)
def test_an_engine_is_missing_only_if_none_can_be_used(
    monkeypatch: pytest.MonkeyPatch, programs: tuple[str, ...], user: int, host: str | None, lacks: bool
) -> None:
    """A machine with only the client needs an engine. A machine whose engine is elsewhere must not get a second one."""
    monkeypatch.setattr("shutil.which", lambda name: name if name in programs else None)
    monkeypatch.setattr("os.geteuid", lambda: user)
    monkeypatch.delenv("DOCKER_HOST", raising=False)
    if host:
        monkeypatch.setenv("DOCKER_HOST", host)
    assert dockerd._lacks_engine() is lacks


def test_a_user_who_cannot_install_packages_gets_instructions(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("shutil.which", lambda name: f"/usr/bin/{name}")
    monkeypatch.setattr("os.geteuid", lambda: 1000)
    with pytest.raises(LabError, match="mmdebstrap: makes the image\ntype: sudo apt-get install --yes --no-install-recommends mmdebstrap"):
        packages.install({"mmdebstrap": "makes the image"})
    monkeypatch.setattr("shutil.which", lambda _name: None)
    with pytest.raises(LabError, match="its own package manager"):
        packages.install({"mmdebstrap": "makes the image"})
    packages.install({})
