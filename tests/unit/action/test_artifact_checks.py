"""The checks of the daemons' programs and images by topology_check, run through ansible-playbook."""

from __future__ import annotations

import os
import pathlib

import pytest

from tests.unit.action.playbook_runner import Play, host_state, hosts, topology_check_task


def test_invalid_binary_sources_of_all_hosts_are_reported_together(play: Play) -> None:
    groups = {
        "horaemeta": hosts(11, "m1", "m2", horaemeta_binary="/usr/bin/python3", horaemeta_checksum="sha256:" + "0" * 64),
        "horaedb": hosts(21, "d1", "d2", horaedb_binary="artifacts/not-there"),
    }
    groups["horaedb"]["hosts"]["d2"]["horaedb_binary"] = "http://192.0.2.1/horaedb-server"
    groups["horaedb"]["hosts"]["d3"] = dict(groups["horaedb"]["hosts"]["d1"], ansible_host="0.0.0.23")
    groups["horaedb"]["hosts"]["d3"].update(horaedb_binary="http://127.0.0.1:1/horaedb-server", horaedb_checksum="sha256:" + "0" * 64)
    groups["horaedb"]["hosts"]["d4"] = dict(groups["horaedb"]["hosts"]["d1"], ansible_host="0.0.0.24", horaedb_binary={"path": "/usr/bin/python3"})
    run = play(groups, [{"hosts": "all", "tasks": [topology_check_task(deploy=True)]}])
    run.refused(("[artifact.binary] m1, m2: ", "0" * 64, "/usr/bin/python3"))
    run.refused(("[artifact.binary] d1: ", "artifacts/not-there"))
    assert not run.has_line("[artifact.binary] d1: ", "horaedb_checksum")
    run.refused(("[artifact.binary] d2: ", "URL", "sha256", "horaedb_checksum"))
    run.refused(("[artifact.binary] d3: ", "http://127.0.0.1:1/horaedb-server", "Connection refused", "when the source is available"))
    run.refused(("[artifact.binary] d4: ", "binary.src", "list"))


def test_a_file_that_is_not_the_daemon_program_is_refused(play: Play, tmp_path: pathlib.Path) -> None:
    contents = {"page": b"<!DOCTYPE html><title>Sign in</title>", "empty": b"", "meta": b"\x7fELF DEFAULT_CLUSTER_NODE_COUNT"}
    for name, content in contents.items():
        (tmp_path / name).write_bytes(content)
    groups = {"horaemeta": hosts(11, "m1", horaemeta_binary=str(tmp_path / "page")), "horaedb": hosts(21, "d1", "d2", horaedb_binary=str(tmp_path / "empty"))}
    groups["horaedb"]["hosts"]["d2"]["horaedb_binary"] = ["/nonexistent/db", str(tmp_path / "meta")]
    run = play(groups, [{"hosts": "all", "tasks": [topology_check_task(deploy=True)]}])
    run.refused(("[artifact.binary] m1: ", str(tmp_path / "page"), "HTML", "horaemeta_binary"))
    run.refused(("[artifact.binary] d1: ", "empty file", "horaedb_binary"))
    run.refused(("[artifact.binary] d2: ", "/nonexistent/db", str(tmp_path / "meta"), "horaemeta"))


def test_a_program_for_another_architecture_is_refused(play: Play, tmp_path: pathlib.Path) -> None:
    (tmp_path / "arm").write_bytes(b"\x7fELF" + bytes(14) + b"\xb7\0" + bytes(1 << 20))
    groups = {"horaemeta": hosts(11, "m1", horaemeta_binary="/usr/bin/python3"), "horaedb": hosts(21, "d1", "d2", "d3", horaedb_binary=str(tmp_path / "arm"))}
    states = {host: host_state(host, architecture=machine) for host, machine in (("d1", "x86_64"), ("d2", "aarch64"))}
    run = play(groups, [{"hosts": "all", "tasks": [topology_check_task(deploy=True, states=states)]}])
    run.refused(("[artifact.binary] d1: ", "aarch64", "x86_64", "horaedb_binary"))


def test_a_program_that_needs_a_newer_glibc_is_refused(play: Play) -> None:
    groups = {"horaemeta": hosts(11, "m1", horaemeta_binary="/usr/bin/python3"), "horaedb": hosts(21, "d1", "d2", "d3", horaedb_binary="/usr/bin/python3")}
    versions = {"d1": [2, 2], "d2": [9, 0], "d3": []}
    states = {host: host_state(host, architecture=os.uname().machine, glibc=version) for host, version in versions.items()}
    run = play(groups, [{"hosts": "all", "tasks": [topology_check_task(deploy=True, states=states)]}])
    run.refused(("[artifact.binary] d1: /usr/bin/python3", "glibc", "2.2", "horaedb_binary"))
    assert "d2: /usr/bin/python3" not in run.text and "d3: /usr/bin/python3" not in run.text


def test_an_invalid_image_or_container_engine_is_refused(play: Play) -> None:
    groups = {
        "horaemeta": hosts(11, "m1", horaemeta_install_method="podman", horaemeta_binary="/usr/bin/python3"),
        "horaedb": hosts(21, "d1", "d2", horaedb_install_method="docker", horaedb_binary="docker://apache/horaedb-server:v2.1.0"),
    }
    groups["horaedb"]["hosts"]["d2"]["horaedb_install_method"] = "lxc"
    run = play(groups, [{"hosts": "all", "tasks": [topology_check_task(deploy=True)]}])
    run.refused(("[artifact.binary] m1: ", "podman", "/usr/bin/python3"))
    run.refused("[artifact.binary] d1: docker://apache/horaedb-server:v2.1.0 has no digest.")
    run.refused(("[artifact.binary] d2: ", "'lxc'", "docker, podman"))


def test_an_unusable_cache_is_not_blamed_on_the_program(play: Play, monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    (tmp_path / "file").touch()
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "file"))
    groups = {"horaemeta": hosts(11, "m1", horaemeta_binary="/usr/bin/python3"), "horaedb": hosts(21, "d1", horaedb_binary="/usr/bin/python3")}
    run = play(groups, [{"hosts": "all", "tasks": [topology_check_task(deploy=True, live=False)]}])
    run.refused(("[artifact.binary] m1", "XDG_CACHE_HOME"))
    assert "Correct horaemeta_binary" not in run.text


def test_a_failing_mirror_is_reported_and_does_not_fail_the_run(play: Play, monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    groups = {
        "horaemeta": hosts(11, "m1", horaemeta_binary="/usr/bin/python3"),
        "horaedb": hosts(21, "d1", horaedb_binary=["/nonexistent/db", "/usr/bin/python3"]),
    }
    run = play(groups, [{"hosts": "all", "tasks": [topology_check_task(deploy=True, live=False)]}], horaemeta_default_cluster_node_count=1)
    assert run.code == 0, run.text
    assert run.has_line("[artifact.source] d1: ", "/nonexistent/db")
