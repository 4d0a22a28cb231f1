"""A separate network for the tests, with addresses like those of real hosts, that isn't reachable from outside.
HoraeDB doesn't forward requests to a node with a loopback address. HoraeMeta's http-port listens on every interface and must be the same on all members of
a cluster, so each member has its own host. Data nodes listen on one address each and share the tests' namespace.
"""

from __future__ import annotations

import ctypes
import itertools
import os
import shutil
import subprocess
import threading
from typing import List

NODES, MEMBERS = "10.77", "10.78"
BRIDGE, BRIDGE_ADDRESS = "horae", "02:00:00:00:00:01"
# From sched.h.
CLONE_NEWNET = 0x40000000
ROOTLESS = "unshare --user --map-root-user python3 -m lab test contract"


class NetworkUnavailable(Exception):
    """The machine lacks something. The message contains the command to run."""


def _unshare_network() -> None:
    """Move the calling thread into a new network namespace. Python provides os.unshare only from 3.12 on."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        error_number = ctypes.get_errno()
        raise OSError(error_number, "unshare: " + os.strerror(error_number))


def _run(*command: str) -> None:
    result = subprocess.run(command, capture_output=True, text=True, timeout=20, check=False)
    if result.returncode != 0:
        raise NetworkUnavailable("the contract tests create their own network, and `%s` failed: %s" % (" ".join(command), result.stderr.strip()))


def enter() -> None:
    """Move the calling thread, and all threads and processes that it starts later, into the network. Only root could return."""
    missing = [tool for tool in ("ip", "nsenter") if shutil.which(tool) is None]
    if missing:
        raise NetworkUnavailable(
            "the contract tests create their own network and need %s: install iproute2 and util-linux" % " and ".join(missing)
        )
    try:
        _unshare_network()
    except PermissionError as error:
        raise NetworkUnavailable(
            "the contract tests create their own network, which requires root (%s). Without root, run: %s" % (error, ROOTLESS)
        ) from error
    _run("ip", "link", "set", "lo", "up")
    _run("ip", "route", "add", "local", NODES + ".0.0/16", "dev", "lo")
    # Set a fixed hardware address. By default a bridge uses the lowest address of its hosts, so it changes when hosts are added or removed.
    # Members then kept using the old one, and their requests to running data nodes hung for up to 90 s.
    _run("ip", "link", "add", BRIDGE, "address", BRIDGE_ADDRESS, "type", "bridge")
    _run("ip", "address", "add", MEMBERS + ".0.1/16", "dev", BRIDGE)
    _run("ip", "link", "set", BRIDGE, "up")


class Host:
    """A network namespace with one address, connected to the tests' namespace."""

    _numbers = itertools.count(1)

    def __init__(self, address: str) -> None:
        creator = threading.Thread(target=self._create_namespace)
        creator.start()
        creator.join()
        self._path = "/proc/%d/fd/%d" % (os.getpid(), self._namespace)
        link = "member%d" % next(self._numbers)
        _run("ip", "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", self._path)
        _run("ip", "link", "set", link, "master", BRIDGE, "up")
        _run(*self.command("ip", "link", "set", "lo", "up"))
        _run(*self.command("ip", "address", "add", address + "/16", "dev", "eth0"))
        _run(*self.command("ip", "link", "set", "eth0", "up"))
        _run(*self.command("ip", "route", "add", NODES + ".0.0/16", "dev", "eth0"))

    def _create_namespace(self) -> None:
        """Create the namespace. Only the current thread moves into it."""
        _unshare_network()
        self._namespace = os.open("/proc/thread-self/ns/net", os.O_RDONLY)

    def command(self, *argv: str) -> List[str]:
        """Return the command that runs `argv` on this host, without an additional process."""
        return ["nsenter", "--net=" + self._path, *argv]

    def close(self) -> None:
        """Close the namespace. It disappears with its last process."""
        os.close(self._namespace)
