"""Create, reuse and remove the hosts of a lab."""

from __future__ import annotations

import ipaddress
import json
import os
import shutil
import socket
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Optional

from lab import engine, image, inventory, keys, network
from lab.console import LabError, announce, run, wait_until
from lab.model import Host, Lab, free_addresses
from lab.paths import CHECKOUT_TAG, LABS, ROOT, locked, write_atomically

LABEL = "horaedb.lab"
CHECKOUT_LABEL = "horaedb.lab.checkout"
BOOT_TIMEOUT = 60
WORKERS = 8
# systemd uses about 7 inotify instances per container. With the usual limit of 128, the 18th host hangs while booting.
INOTIFY_PER_HOST = 8
INOTIFY_LIMIT = Path("/proc/sys/fs/inotify/max_user_instances")


@dataclass(frozen=True)
class Container:
    lab: str
    host: str
    checkout: str
    kind: str
    # The engine's name for the state: created, running, exited...
    status: str
    address: str

    @property
    def running(self) -> bool:
        return self.status == "running"

    def is_ours(self) -> bool:
        return self.checkout == str(ROOT)


def containers(lab: Optional[Lab] = None) -> list[Container]:
    """Return all hosts of all labs on this machine, or the hosts of one lab of this checkout."""
    ids = engine.docker("ps", "--all", "--quiet", "--filter", f"label={LABEL}").split()
    if not ids:
        return []
    # Another lab may remove a container between the two commands, so ignore the exit code.
    answer = run(["docker", "inspect", *ids], check=False).stdout
    all_containers = [_container(entry) for entry in json.loads(answer)]
    return sorted(
        (container for container in all_containers if lab is None or (container.is_ours() and container.lab == lab.name)),
        key=lambda container: (container.checkout, container.lab, container.host),
    )


def _container(entry: Mapping[str, Any]) -> Container:
    labels = entry["Config"]["Labels"]
    # IPAMConfig has the requested address. A stopped container has no other address, and gets this one again when it starts.
    configs = [settings["IPAMConfig"] for settings in entry["NetworkSettings"]["Networks"].values() if settings["IPAMConfig"]]
    return Container(
        lab=labels[LABEL],
        host=labels[f"{LABEL}.host"],
        checkout=labels[CHECKOUT_LABEL],
        kind=labels[f"{LABEL}.kind"],
        status=entry["State"]["Status"],
        address=configs[0].get("IPv4Address", "") if configs else "",
    )


def _labels(lab: Lab) -> list[str]:
    return [f"--label={LABEL}={lab.name}", f"--label={CHECKOUT_LABEL}={ROOT}"]


def _kind(host: Host, image_tag: str) -> str:
    """Return the properties that can't be changed on an existing container. If they differ, the host is replaced."""
    return image_tag + (" without python" if host.without_python else "")


def _create(lab: Lab, host: Host, image_tag: str, address: str, authorized: str) -> None:
    name = lab.container(host.name)
    flags = [*engine.systemd_flags(engine.cgroup_version()), *engine.weight_flags(engine.cgroup_driver()), *engine.bytecode_flags()]
    labels = [*_labels(lab), f"--label={LABEL}.host={host.name}", f"--label={LABEL}.kind={_kind(host, image_tag)}"]
    place = [f"--name={name}", f"--hostname={host.name}", f"--network={lab.network}", f"--ip={address}", f"--network-alias={host.name}"]
    engine.docker("create", *place, *labels, *flags, image_tag)
    engine.docker("cp", "-", f"{name}:/", stdin=keys.identity_archive(lab.folder / host.name, authorized))
    engine.docker("start", name)
    if host.without_python:
        engine.docker("exec", name, "sh", "-c", "rm /usr/bin/python3*")


def _still_booting(container: str, address: str) -> Optional[str]:
    state = run(["docker", "exec", container, "systemctl", "is-system-running"], check=False)
    if state.stdout.strip() not in ("running", "degraded"):
        return f"{container}: systemd reports {(state.stdout or state.stderr).strip()!r}"
    try:
        with socket.create_connection((address, 22), timeout=2) as connection:
            if connection.recv(4) == b"SSH-":
                return None
    except OSError as error:
        return f"{container}: sshd at {address}: {error}"
    return f"{container}: no sshd at {address}"


def _wait_for_boot(lab: Lab, host: Host, address: str) -> None:
    container = lab.container(host.name)
    try:
        wait_until(lambda: _still_booting(container, address), BOOT_TIMEOUT)
    except LabError as error:
        logs = run(["docker", "logs", "--tail", "15", container], check=False)
        raise LabError(f"{error}\nits console:\n{logs.stdout}{logs.stderr}") from error


def _has_private_users(container: str) -> bool:
    """Return True if a service can have its own user namespace, as on a real host. Some machines don't allow this inside a container."""
    return run(["docker", "exec", container, "systemd-run", "--quiet", "--wait", "--property=PrivateUsers=yes", "true"], check=False).returncode == 0


def allow_inotify(hosts: int, limit_file: Path = INOTIFY_LIMIT) -> None:
    """Raise the limit of inotify instances if necessary. It applies to all containers of the machine together."""
    needed_instances = hosts * INOTIFY_PER_HOST
    if not limit_file.exists() or int(limit_file.read_text()) >= needed_instances:
        return
    if os.geteuid() != 0:
        raise LabError(f"{hosts} hosts need more inotify instances; type: sudo sysctl fs.inotify.max_user_instances={needed_instances * 2}")
    announce(f"raising fs.inotify.max_user_instances from {limit_file.read_text().strip()} to {needed_instances * 2}, for {hosts} hosts")
    limit_file.write_text(str(needed_instances * 2))


def _addresses(hosts: Sequence[Host], kept: Mapping[str, str], subnet: ipaddress.IPv4Network) -> dict[str, str]:
    free = free_addresses(subnet, set(kept.values()))
    try:
        return {host.name: kept.get(host.name) or next(free) for host in hosts}
    except StopIteration:
        raise LabError(f"a lab's network holds fewer than {len(hosts)} hosts") from None


def _lock_name(lab: Lab) -> str:
    return f"lab-{lab.name}-{CHECKOUT_TAG}"


def _has_our_keys(lab: Lab, container: Container) -> bool:
    """Return False if the container was never started, or if `make clean` deleted its keys while no engine answered: new keys don't match it."""
    return container.status != "created" and keys.exists(lab.folder / "id_ed25519") and keys.exists(lab.folder / container.host)


def up(lab: Lab, hosts: Sequence[Host], distro: str, inventory_path: Optional[Path] = None) -> Path:
    """Make the lab consist of exactly these hosts: keep matching ones, create missing ones, remove the rest."""
    image_tag = image.ensure(distro)
    with locked(_lock_name(lab)):
        return _up(lab, hosts, image_tag, inventory_path)


def _up(lab: Lab, hosts: Sequence[Host], image_tag: str, inventory_path: Optional[Path]) -> Path:
    started = time.monotonic()
    lab.folder.mkdir(parents=True, exist_ok=True, mode=0o700)
    subnet = network.ensure(lab, _labels(lab))
    kinds = {host.name: _kind(host, image_tag) for host in hosts}
    existing = containers(lab)
    kept = {
        container.host: container
        for container in existing
        if kinds.get(container.host) == container.kind and container.address and _has_our_keys(lab, container)
    }
    _remove([lab.container(container.host) for container in existing if container.host not in kept])
    allow_inotify(len(containers()) - len(kept) + len(hosts))
    addresses = _addresses(hosts, {name: container.address for name, container in kept.items()}, subnet)

    authorized = keys.ensure_key(lab.folder / "id_ed25519", f"lab {lab.name}")
    public_keys = {host.name: keys.ensure_key(lab.folder / host.name, host.name) for host in hosts}

    def start_host(host: Host) -> None:
        if host.name not in kept:
            _create(lab, host, image_tag, addresses[host.name], authorized)
        elif not kept[host.name].running:
            engine.docker("start", lab.container(host.name))
        _wait_for_boot(lab, host, addresses[host.name])

    with ThreadPoolExecutor(WORKERS) as pool:
        list(pool.map(start_host, hosts))

    known_hosts = lab.folder / "known_hosts"
    write_atomically(known_hosts, keys.known_hosts(addresses, public_keys))
    target = (inventory_path or lab.folder / "hosts.yml").absolute()
    private_users = _has_private_users(lab.container(hosts[0].name))
    write_atomically(target, inventory.render(hosts, addresses, lab.folder / "id_ed25519", known_hosts, private_users))
    write_atomically(lab.folder / "lab.json", json.dumps({"inventory": str(target)}))
    created_count = len(hosts) - len(kept)
    announce(f"lab {lab.name}: {len(hosts)} hosts up in {time.monotonic() - started:.1f} s ({created_count} created), inventory {target}")
    return target


def _remove(names: Sequence[str]) -> None:
    if names:
        engine.docker("rm", "--force", "--volumes", *names)


def labs_here() -> list[Lab]:
    """Return the labs of this checkout, including those with only a folder or only containers left."""
    names = {container.lab for container in containers() if container.is_ours()}
    ending = f"-{CHECKOUT_TAG}"
    if LABS.is_dir():
        names |= {path.name[: -len(ending)] for path in LABS.iterdir() if path.name.endswith(ending)}
    return [Lab(name) for name in sorted(names)]


def down(lab: Lab) -> None:
    with locked(_lock_name(lab)):
        hosts = containers(lab)
        _remove([lab.container(container.host) for container in hosts])
        if network.subnet_of(lab) is not None:
            engine.docker("network", "rm", lab.network)
        state_file = lab.folder / "lab.json"
        if state_file.exists():
            # Its addresses may soon belong to other hosts.
            Path(json.loads(state_file.read_text())["inventory"]).unlink(missing_ok=True)
        if lab.folder.exists():
            shutil.rmtree(lab.folder)
    announce(f"lab {lab.name}: removed, {len(hosts)} hosts")


def find(lab: Lab, host: str) -> Container:
    by_host = {container.host: container for container in containers(lab)}
    if host not in by_host:
        raise LabError(f"lab {lab.name} has no host {host}; it has: {', '.join(by_host) or 'none'}")
    return by_host[host]


def ssh_command(lab: Lab, host: str, user: str, command: Sequence[str]) -> list[str]:
    options = ["-i", str(lab.folder / "id_ed25519"), *inventory.ssh_options(lab.folder / "known_hosts")]
    return ["ssh", *options, f"{user}@{find(lab, host).address}", *command]
