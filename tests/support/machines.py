"""Failures of hosts and daemons, caused without a playbook."""

from __future__ import annotations

import contextlib
import functools
import pathlib
import shlex
import socket
from collections.abc import Iterator, Mapping
from typing import Any

import testinfra

from lab import engine, network
from lab import hosts as lab_hosts
from lab.model import Lab
from tests.support.cluster import until
from tests.support.inventory import hostvars

KEEPER = "horaedb-shard-keeper"
# The file with the simulators' share of hanging elections: tests/support/hangs.py.
CHANCE = "/etc/horae-simulator/hang"
_DROP_IN = "/run/systemd/system/%s.service.d"

_ANOTHER_TIME = """
import datetime
import time

OFFSET = %d
right, right_ns = time.time, time.time_ns
time.time = lambda: right() + OFFSET
time.time_ns = lambda: right_ns() + OFFSET * 10**9


class Another(datetime.datetime):
    @classmethod
    def now(cls, tz=None):
        return super().now(tz) + datetime.timedelta(seconds=OFFSET)


datetime.datetime = Another
"""


class Machines:
    """The hosts of a lab, controlled through the container engine. This works without a network, and no connection becomes stale after a reboot."""

    def __init__(self, inventory: pathlib.Path) -> None:
        self.addresses: Mapping[str, str] = {name: values["ansible_host"] for name, values in hostvars(inventory).items()}
        self._containers = {
            entry.host: Lab(entry.lab).container(entry.host)
            for entry in lab_hosts.containers()
            if entry.is_ours() and entry.address == self.addresses.get(entry.host)
        }

    @functools.cached_property
    def _hosts(self) -> dict[str, Any]:
        return {name: testinfra.get_host("docker://" + container) for name, container in self._containers.items()}

    def on(self, host: str) -> Any:
        """Return testinfra's host with this name."""
        return self._hosts[host]

    def container(self, host: str) -> str:
        return self._containers[host]

    def boot_id(self, host: str) -> str:
        return str(self.on(host).check_output("cat /proc/sys/kernel/random/boot_id"))

    @contextlib.contextmanager
    def cut_off(self, host: str) -> Iterator[None]:
        """Drop all packets of the host: requests get neither an answer nor an error."""
        network.cut(self._containers[host])
        try:
            yield
        finally:
            network.heal(self._containers[host])

    @contextlib.contextmanager
    def host_killed(self, host: str) -> Iterator[None]:
        self.kill_host(host)
        try:
            yield
        finally:
            self.start_host(host)

    def kill_host(self, host: str) -> None:
        engine.docker("kill", self._containers[host])

    def start_host(self, host: str) -> None:
        engine.docker("start", self._containers[host])
        self.wait_for_boot(host)

    def wait_for_boot(self, host: str) -> None:
        until(lambda: self._no_ssh(host), 60)

    def _no_ssh(self, host: str) -> str | None:
        try:
            with socket.create_connection((self.addresses[host], 22), timeout=1) as connection:
                return None if connection.recv(4) == b"SSH-" else "%s has no ssh" % host
        except OSError as error:
            return "%s: %s" % (host, error)

    def kill(self, host: str, unit: str) -> None:
        """Kill a process with SIGKILL and prevent systemd from restarting it, as if its host had died."""
        folder = _DROP_IN % unit
        self.on(host).check_output("mkdir -p %s && printf '[Service]\\nRestart=no\\n' > %s/stay.conf && systemctl daemon-reload" % (folder, folder))
        self.crash(host, unit)
        until(lambda: "%s still runs on %s" % (unit, host) if self.runs(host, unit) else None, 10)

    def revive(self, host: str, unit: str) -> None:
        self.on(host).check_output("rm -r %s && systemctl daemon-reload && systemctl start %s" % (_DROP_IN % unit, unit))

    def reset(self, host: str, *units: str) -> None:
        """Undo everything that a failed test may have done to the host: start it, restore its network, and run its units without drop-ins."""
        engine.docker("start", self._containers[host])
        network.heal(self._containers[host])
        self.wait_for_boot(host)
        # A process stopped with SIGSTOP reacts to no other signal.
        commands = ["rm -rf %s; systemctl kill --signal=CONT %s || :" % (_DROP_IN % unit, unit) for unit in units]
        start = ["if systemctl cat %s > /dev/null 2>&1; then systemctl start %s; fi" % (unit, unit) for unit in units]
        self.on(host).check_output(" && ".join(["; ".join([*commands, "systemctl daemon-reload"]), *start]))

    def crash(self, host: str, unit: str) -> None:
        """Kill a process with SIGKILL. systemd then does what the unit specifies."""
        self.on(host).check_output("systemctl kill --signal=KILL %s" % unit)

    @contextlib.contextmanager
    def killed(self, host: str, unit: str) -> Iterator[None]:
        self.kill(host, unit)
        try:
            yield
        finally:
            self.revive(host, unit)

    @contextlib.contextmanager
    def frozen(self, host: str, unit: str) -> Iterator[None]:
        """Stop a process with SIGSTOP: its connections stay open, but it doesn't answer."""
        self.on(host).check_output("systemctl kill --signal=STOP %s" % unit)
        try:
            yield
        finally:
            self.on(host).check_output("systemctl kill --signal=CONT %s" % unit)

    @contextlib.contextmanager
    def stopped(self, unit: str, *hosts: str) -> Iterator[None]:
        # Without keepers, a leader that hangs at random (HORAE_HANGS) would never recover.
        disable_hangs = "mv %(file)s %(file)s.kept && printf 0 > %(file)s && " % {"file": CHANCE} if unit == KEEPER else ""
        restore_hangs = " && mv %(file)s.kept %(file)s" % {"file": CHANCE} if unit == KEEPER else ""
        for host in hosts:
            self.on(host).check_output("%ssystemctl stop %s" % (disable_hangs, unit))
        try:
            yield
        finally:
            for host in hosts:
                self.on(host).check_output("systemctl start %s%s" % (unit, restore_hangs))

    def runs(self, host: str, unit: str) -> bool:
        return bool(self.on(host).run("systemctl is-active --quiet %s" % unit).rc == 0)

    @contextlib.contextmanager
    def full_disk(self, host: str, folder: str, free_mib: int = 1) -> Iterator[None]:
        """Move `folder` with its contents to a small filesystem for the duration of the block."""
        place = shlex.quote(folder)
        aside = "/mnt/full-disk"
        used = int(self.on(host).check_output("du --summarize --block-size=1M %s | cut -f 1" % place))
        self.on(host).check_output(
            "mkdir -p %(aside)s && mount -t tmpfs -o size=%(size)dm,mode=0755 small %(aside)s && cp -a %(place)s/. %(aside)s/ "
            "&& mount --bind %(aside)s %(place)s && umount %(aside)s" % {"aside": aside, "place": place, "size": used + free_mib}
        )
        try:
            yield
        finally:
            self.on(host).check_output("umount %s" % place)

    @contextlib.contextmanager
    def another_time(self, host: str, seconds: int, *units: str) -> Iterator[None]:
        """Shift the time by `seconds` for Python programs in these units (from their next start) and in ssh sessions on the host.
        All containers share the kernel's clock, so only Python's functions are replaced: this affects the simulators, the keeper and
        the modules. etcd and real daemons keep the correct time, as do all monotonic clocks, just as on a host with a wrong clock.
        """
        assignment = "PYTHONPATH=/opt/another-time"
        self._write(host, "/opt/another-time/sitecustomize.py", _ANOTHER_TIME % seconds)
        host_time = int(self.on(host).check_output("%s python3 -c 'import time; print(int(time.time()))'" % assignment))
        assert abs(host_time - int(self.on(host).check_output("date +%s")) - seconds) <= 2, "the time of %s can't be changed" % host
        session = "/etc/ssh/sshd_config.d/another-time.conf"
        files = [_DROP_IN % unit + "/another-time.conf" for unit in units]
        self._write(host, session, "SetEnv %s\n" % assignment)
        for path in files:
            self._write(host, path, "[Service]\nEnvironment=%s\n" % assignment)
        # Ansible's open connections still have the old environment.
        renew = "systemctl daemon-reload && systemctl restart ssh && { pkill --full '^sshd: root' || :; }"
        self.on(host).check_output(renew)
        try:
            yield
        finally:
            self.on(host).check_output("rm -f %s %s && %s" % (session, " ".join(files), renew))

    def _write(self, host: str, path: str, content: str) -> None:
        self.on(host).check_output("mkdir -p $(dirname %s) && printf %%s %s > %s" % (path, shlex.quote(content), path))
