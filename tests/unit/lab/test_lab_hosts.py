"""Lab hosts: the --host option, the flags for the container engine, and the inventory for Ansible."""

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
def test_an_invalid_host_option_is_refused(text: str) -> None:
    with pytest.raises(LabError, match="--host takes"):
        model.parse_host(text)


def test_hosts_that_contradict_each_other_are_refused() -> None:
    with pytest.raises(LabError, match="more than one --host: db1"):
        model.parse_hosts(["db1:horaedb", "db1:horaemeta"], [])
    with pytest.raises(LabError, match="--without-python names hosts that no --host has: db2"):
        model.parse_hosts(["db1"], ["db2"])
    with pytest.raises(LabError, match="no hosts"):
        model.parse_hosts([], [])


def test_an_invalid_lab_name_is_refused() -> None:
    with pytest.raises(LabError, match="a lab's name"):
        Lab("Demo!")


def test_modules_in_an_archive_are_compiled_once(tmp_path: pathlib.Path) -> None:
    """A changed module must be compiled again, and an incomplete cache file must be ignored."""
    folder = tmp_path / "kept"
    folder.mkdir()
    code = "import sys; sys.path[:0] = sys.argv[1:3]; import host_bytecode; host_bytecode.keep(sys.argv[3]); import sent; print(sent.WORD)"

    def import_and_print(word: str) -> str:
        archive = tmp_path / "sent.zip"
        with zipfile.ZipFile(archive, "w") as stream:
            stream.writestr("sent.py", "WORD = %r\n" % word)
        command = [sys.executable, "-c", code, str(archive), str(pathlib.Path(host_bytecode.__file__).parent), str(folder)]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()

    assert [import_and_print("one"), import_and_print("two")] == ["one", "two"]
    cache_files = sorted(folder.iterdir())
    assert len(cache_files) == 2
    cache_files[0].write_bytes(marshal.dumps(compile("WORD = 'kept'", "sent.py", "exec")))
    cache_files[1].write_bytes(b"")
    assert sorted([import_and_print("one"), import_and_print("two")]) in (["kept", "two"], ["kept", "one"])


@pytest.mark.parametrize("cgroups", [1, 2])
def test_systemd_gets_its_flags_without_privileged_mode(cgroups: int) -> None:
    flags = engine.systemd_flags(cgroups)
    assert "--privileged" not in flags
    assert {"--tmpfs=/run", "--cgroupns=host", "--volume=/sys/fs/cgroup:/sys/fs/cgroup:rw"} <= set(flags)
    assert any("LEGACY_FORCE" in flag for flag in flags) is (cgroups == 1)


@pytest.mark.parametrize(
    ("niceness", "driver", "flags"),
    [
        (0, "cgroupfs", ["--cgroup-parent=/"]),
        (5, "cgroupfs", ["--cgroup-parent=/", "--cpu-shares=336"]),
        (0, "systemd", []),
        (5, "systemd", ["--cpu-shares=336"]),
    ],
)
def test_each_host_has_the_weight_of_one_process(niceness: int, driver: str, flags: list[str]) -> None:
    """The driver systemd only accepts a slice as the parent."""
    assert engine.priority_flags(niceness, driver) == flags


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


def test_used_addresses_are_not_assigned_again() -> None:
    subnet = ipaddress.IPv4Network("192.0.2.0/24")
    free = model.free_addresses(subnet, {"192.0.2.12"})
    assert list(itertools.islice(free, 2)) == ["192.0.2.11", "192.0.2.13"]
    assert "192.0.2.255" not in model.free_addresses(subnet, set())


def inventory_variables(private_users: bool = True) -> dict[str, object]:
    lab_hosts = [Host("meta1", ("horaemeta",)), Host("both1", ("horaemeta", "horaedb")), Host("other1", ())]
    addresses = {"meta1": "192.0.2.11", "both1": "192.0.2.12", "other1": "192.0.2.13"}
    folder = pathlib.Path("/a b/lab")
    return yaml.safe_load(inventory.render(lab_hosts, addresses, folder / "key", folder / "known_hosts", private_users))["all"]["vars"]


def test_the_inventory_checks_host_keys_strictly_and_uses_the_labs_key() -> None:
    variables = inventory_variables()
    options = shlex.split(str(variables["ansible_ssh_common_args"]))
    assert "StrictHostKeyChecking=yes" in options
    assert "UserKnownHostsFile=/a b/lab/known_hosts" in options
    assert variables["ansible_ssh_private_key_file"] == "/a b/lab/key"


def test_private_users_is_disabled_only_without_user_namespaces() -> None:
    """Otherwise no daemon starts on such a machine, or all other machines test incomplete units."""
    assert "horaedb_private_users" not in inventory_variables(private_users=True)
    assert inventory_variables(private_users=False)["horaedb_private_users"] is False


def test_many_hosts_raise_the_inotify_limit(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    limit = tmp_path / "max_user_instances"
    limit.write_text("128\n")
    monkeypatch.setattr("os.geteuid", lambda: 0)
    hosts.allow_inotify(15, limit)
    assert limit.read_text() == "128\n"
    hosts.allow_inotify(20, limit)
    assert int(limit.read_text()) >= 20 * 8


def test_a_non_root_user_gets_the_command_to_raise_the_limit(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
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
    container = hosts._container(entry)
    assert (container.address, container.running, container.is_ours()) == ("192.0.2.11", False, False)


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
