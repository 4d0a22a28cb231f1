"""Hosts: what is asked for, what the engine is told, what Ansible is told."""

from __future__ import annotations

import ipaddress
import itertools
import marshal
import pathlib
import shlex
import subprocess
import sys
import zipfile

import pytest
import yaml

from lab import engine, host_bytecode, hosts, inventory, keys, model, network
from lab.console import LabError
from lab.model import Host, Lab


@pytest.mark.parametrize("text", ["", ":horaedb", "Meta1:horaemeta", "a_b:horaedb", "db1:hora edb", "-db:horaedb", "db1:a-b", "x" * 33])
def test_what_is_no_host_is_refused(text: str) -> None:
    with pytest.raises(LabError, match="--host takes"):
        model.parse_host(text)


def test_hosts_that_contradict_each_other_are_refused() -> None:
    with pytest.raises(LabError, match="more than one --host: db1"):
        model.parse_hosts(["db1:horaedb", "db1:horaemeta"], [])
    with pytest.raises(LabError, match="--without-python names hosts that no --host has: db2"):
        model.parse_hosts(["db1"], ["db2"])
    with pytest.raises(LabError, match="no hosts"):
        model.parse_hosts([], [])


def test_a_lab_name_that_the_engine_would_refuse_is_refused_first() -> None:
    with pytest.raises(LabError, match="a lab's name"):
        Lab("Demo!")


def test_what_an_archive_has_is_compiled_once(tmp_path: pathlib.Path) -> None:
    """Breaks when a changed module runs as it was, or when what was kept half is believed."""
    folder = tmp_path / "kept"
    folder.mkdir()
    code = "import sys; sys.path[:0] = sys.argv[1:3]; import host_bytecode; host_bytecode.keep(sys.argv[3]); import sent; print(sent.WORD)"

    def said(word: str) -> str:
        archive = tmp_path / "sent.zip"
        with zipfile.ZipFile(archive, "w") as stream:
            stream.writestr("sent.py", "WORD = %r\n" % word)
        command = [sys.executable, "-c", code, str(archive), str(pathlib.Path(host_bytecode.__file__).parent), str(folder)]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()

    assert [said("one"), said("two")] == ["one", "two"]
    kept = sorted(folder.iterdir())
    assert len(kept) == 2
    kept[0].write_bytes(marshal.dumps(compile("WORD = 'kept'", "sent.py", "exec")))
    kept[1].write_bytes(b"")
    assert sorted([said("one"), said("two")]) in (["kept", "two"], ["kept", "one"])


@pytest.mark.parametrize("cgroups", [1, 2])
def test_systemd_gets_what_it_needs_and_never_everything(cgroups: int) -> None:
    flags = engine.systemd_flags(cgroups)
    assert "--privileged" not in flags
    assert {"--tmpfs=/run", "--cgroupns=host", "--volume=/sys/fs/cgroup:/sys/fs/cgroup:rw"} <= set(flags)


def test_only_cgroup_v1_is_told_to_boot_on_cgroup_v1() -> None:
    legacy = [any("LEGACY_FORCE" in flag for flag in engine.systemd_flags(version)) for version in (1, 2)]
    assert legacy == [True, False]


ROUTES = """\
Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
eth0\t00000000\t010000C0\t0003\t0\t0\t0\t00000000\t0\t0\t0
eth0\t000200C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
tun0\t0000D50A\t00000000\t0001\t0\t0\t0\t0080FFFF\t0\t0\t0
"""


def test_networks_that_the_machine_reaches_are_left_alone() -> None:
    free = list(network.free_subnets(Lab("demo"), network.parse_routes(ROUTES)))
    assert len(free) == 128
    assert not any(subnet.overlaps(ipaddress.IPv4Network("10.213.0.0/17")) for subnet in free)


def test_addresses_that_are_taken_are_not_given_again() -> None:
    subnet = ipaddress.IPv4Network("192.0.2.0/24")
    free = model.free_addresses(subnet, {"192.0.2.12"})
    assert list(itertools.islice(free, 2)) == ["192.0.2.11", "192.0.2.13"]
    assert "192.0.2.255" not in model.free_addresses(subnet, set())


def rendered(folder: pathlib.Path) -> dict[str, dict[str, dict[str, object]]]:
    wanted = [Host("meta1", ("horaemeta",)), Host("both1", ("horaemeta", "horaedb")), Host("other1", ())]
    addresses = {"meta1": "192.0.2.11", "both1": "192.0.2.12", "other1": "192.0.2.13"}
    content: dict[str, dict[str, dict[str, object]]] = yaml.safe_load(inventory.render(wanted, addresses, folder / "key", folder / "known_hosts"))
    return content


def test_the_inventory_checks_host_keys_and_asks_nobody() -> None:
    variables = rendered(pathlib.Path("/a b/lab"))["all"]["vars"]
    options = shlex.split(str(variables["ansible_ssh_common_args"]))
    assert "StrictHostKeyChecking=yes" in options
    assert "UserKnownHostsFile=/a b/lab/known_hosts" in options
    assert variables["ansible_ssh_private_key_file"] == "/a b/lab/key"


def test_a_machine_without_namespaces_of_users_is_told_to_the_roles() -> None:
    """Breaks when no daemon starts on it, or when all others are tried without a part of the units."""
    folder = pathlib.Path("/lab")
    found = [yaml.safe_load(inventory.render([Host("db1", ())], {"db1": "192.0.2.21"}, folder, folder, able))["all"]["vars"] for able in (True, False)]
    assert [one.get("horaedb_private_users") for one in found] == [None, False]


def test_many_hosts_raise_the_machines_limit(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    limit = tmp_path / "max_user_instances"
    limit.write_text("128\n")
    monkeypatch.setattr("os.geteuid", lambda: 0)
    hosts.allow_inotify(15, limit)
    assert limit.read_text() == "128\n"
    hosts.allow_inotify(20, limit)
    assert int(limit.read_text()) >= 20 * 8


def test_who_may_not_raise_the_limit_is_told_what_to_type(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    limit = tmp_path / "max_user_instances"
    limit.write_text("128\n")
    monkeypatch.setattr("os.geteuid", lambda: 1000)
    with pytest.raises(LabError, match="type: sudo sysctl fs.inotify.max_user_instances=320"):
        hosts.allow_inotify(20, limit)
    assert limit.read_text() == "128\n"


def test_a_stopped_host_keeps_its_address() -> None:
    labels = {"horaedb.lab": "demo", "horaedb.lab.host": "db1", "horaedb.lab.checkout": "/elsewhere", "horaedb.lab.kind": "image:1"}
    entry = {
        "Config": {"Labels": labels},
        "State": {"Status": "exited"},
        "NetworkSettings": {"Networks": {"horaedb-demo": {"IPAMConfig": {"IPv4Address": "192.0.2.11"}, "IPAddress": ""}}},
    }
    found = hosts._container(entry)
    assert (found.address, found.running, found.is_ours()) == ("192.0.2.11", False, False)


def test_a_host_is_kept_only_with_the_keys_that_it_has(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    """Breaks when `make demo` waits for a host that nobody can log into: never started, or its keys deleted while no engine answered."""
    monkeypatch.setattr(model, "LABS", tmp_path)
    lab = Lab("demo")
    stopped, unfinished = (hosts.Container("demo", "db1", "/here", "image:1", status, "192.0.2.11") for status in ("exited", "created"))
    assert not hosts._has_our_keys(lab, stopped)
    keys.ensure_key(lab.folder / "id_ed25519", "lab")
    assert not hosts._has_our_keys(lab, stopped)
    keys.ensure_key(lab.folder / "db1", "db1")
    assert hosts._has_our_keys(lab, stopped) and not hosts._has_our_keys(lab, unfinished)
