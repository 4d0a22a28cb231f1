# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The program that tests connections between hosts before a cluster exists.

connections.py sends the source of this file to the hosts. Their Python runs it, 3.8 or newer, so it imports the standard library only.
"""

from __future__ import annotations

import errno
import glob
import json
import os
import selectors
import signal
import socket
import sys
import threading
import time
from typing import Any, Dict, List, Optional, Set, Tuple

# Seconds. TCP repeats an unanswered SYN after 1 s and after 3 s.
CONNECT_TIMEOUT = 2.5
ANSWER_TIMEOUT = 5.0
ATTEMPTS, PAUSE = 3, 0.2
# After a failed test some hosts never connect. Ansible starts the next hosts sooner than this.
IDLE = 10.0
# Several full packets: if the MTU is too large somewhere on the path, a connection opens but the first long answer never arrives.
LONG_ANSWER = 64 * 1024
GREETING = "horaedb.cluster connection test on "
# An abstract Unix socket: a new listener ends the previous one, which may still hold the ports after a failed test.
CONTROL = "\0horaedb.cluster.connection-test."

NO_ANSWER = "no answer"
SMALL_PACKETS = "only small packets arrive"
UNKNOWN_NAME = "the name can't be resolved"
NOT_LOCAL = "no interface of this host has this address"
OTHER_HOST = "the address belongs to "


def listen(host: str, ports: Dict[str, str], callers: Dict[str, List[str]], seconds: float) -> Dict[str, Any]:
    """Hold the free ports in a background process until every caller has connected. Return these ports, and the ports of other programs.

    ports: port -> systemd unit that may already use it. callers: port -> hosts that will connect. Without callers no port is held.
    """
    _end_previous_listener(host)
    taken, servers = {}, {}
    for port, unit in ports.items():
        try:
            server = socket.create_server(("0.0.0.0", int(port)), backlog=256)
        except OSError as error:
            # HoraeDB exits every second while HoraeMeta is down, so its unit may have become inactive just now. Its port is then free again.
            if error.errno == errno.EADDRINUSE and not _is_active(unit) and _is_in_use(int(port)):
                taken[port] = _process_on(int(port))
            continue
        if callers.get(port):
            servers[port] = server
        else:
            server.close()
    if servers:
        control = socket.socket(socket.AF_UNIX)
        control.bind(CONTROL + host)
        control.listen()
        # The terminal of an ssh session ends with the parent process.
        signal.signal(signal.SIGHUP, signal.SIG_IGN)
        if os.fork() == 0:
            _detach()
            _serve(host, servers, {(port, caller) for port in servers for caller in callers[port]}, control, seconds)
            # Before the control socket, because the next listener takes the ports as soon as that closes.
            for server in servers.values():
                server.close()
            os._exit(0)
    return {"held": [int(port) for port in servers], "taken": taken}


def _end_previous_listener(host: str) -> None:
    with socket.socket(socket.AF_UNIX) as control:
        try:
            control.connect(CONTROL + host)
            control.settimeout(ANSWER_TIMEOUT)
            # Returns when the process has ended.
            control.recv(1)
        except OSError:
            pass


def _process_on(port: int) -> str:
    """Return the number and name of the process that listens on a port, or an empty text if it can't be found."""
    sockets = set()
    for table in glob.glob("/proc/net/tcp*"):
        with open(table) as lines:
            for line in lines:
                words = line.split()
                if words[3] == "0A" and int(words[1].rpartition(":")[2], 16) == port:
                    sockets.add("socket:[%s]" % words[9])
    for descriptor in glob.glob("/proc/[0-9]*/fd/*"):
        try:
            if os.readlink(descriptor) in sockets:
                process = descriptor.split("/")[2]
                with open("/proc/%s/comm" % process) as name:
                    return "pid %s (%s)" % (process, name.read().strip())
        except OSError:
            pass
    return ""


def _is_in_use(port: int) -> bool:
    try:
        socket.create_server(("0.0.0.0", port)).close()
    except OSError:
        return True
    return False


def _is_active(unit: str) -> bool:
    return bool(unit) and os.spawnlp(os.P_WAIT, "systemctl", "systemctl", "is-active", "--quiet", unit) == 0


def _detach() -> None:
    """Let the ssh session end while this process continues."""
    os.setsid()
    null = os.open(os.devnull, os.O_RDWR)
    for descriptor in (0, 1, 2):
        os.dup2(null, descriptor)


def _serve(host: str, servers: Dict[str, socket.socket], missing: Set[Tuple[str, str]], control: socket.socket, seconds: float) -> None:
    selector = selectors.DefaultSelector()
    selector.register(control, selectors.EVENT_READ)
    for port, server in servers.items():
        selector.register(server, selectors.EVENT_READ, port)
    end = time.monotonic() + seconds
    while missing and time.monotonic() < end:
        for key, _events in selector.select(0.05):
            if key.fileobj is control:
                return
            connection, _address = key.fileobj.accept()  # type: ignore[union-attr]
            end = time.monotonic() + IDLE
            threading.Thread(target=_answer, args=(host, key.data, connection, missing), daemon=True).start()


def _answer(host: str, port: str, connection: socket.socket, missing: Set[Tuple[str, str]]) -> None:
    try:
        with connection:
            connection.settimeout(ANSWER_TIMEOUT)
            connection.sendall((GREETING + host + "\n").encode())
            caller = connection.makefile().readline().strip()
            connection.sendall(bytes(LONG_ANSWER))
            # The caller closes first: the port stays free of connections in TIME_WAIT.
            connection.recv(1)
            missing.discard((port, caller))
    except OSError:
        pass


def connect(host: str, targets: List[List[Any]]) -> List[str]:
    """Connect to all targets at once. Return for each the reason why it failed, or an empty text.

    targets: inventory host, address, port, and whether listen() holds the port. If it doesn't, a refused connection proves that packets arrive, because the
    daemon may be stopped. None: either a daemon or listen() holds the port.
    """
    reasons = [""] * len(targets)

    def test(number: int) -> None:
        reasons[number] = _test(host, *targets[number])

    threads = [threading.Thread(target=test, args=(number,)) for number in range(len(targets))]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return reasons


def _test(host: str, target: str, address: str, port: int, held: Optional[bool]) -> str:
    reason = ""
    for _attempt in range(ATTEMPTS):
        try:
            with socket.create_connection((address, port), CONNECT_TIMEOUT) as connection:
                return _exchange(host, target, connection) if held else ""
        except socket.timeout:
            reason = NO_ANSWER
            break
        except ConnectionRefusedError:
            if held is False:
                return ""
            reason = os.strerror(errno.ECONNREFUSED)
        except socket.gaierror:
            reason = UNKNOWN_NAME
        except OSError as error:
            reason = os.strerror(error.errno) if error.errno else str(error)
        time.sleep(PAUSE)
    return NOT_LOCAL if target == host and reason != UNKNOWN_NAME and not _is_local(address) else reason


def _exchange(host: str, target: str, connection: socket.socket) -> str:
    """Return the fault of a connection to a port that listen() holds."""
    connection.settimeout(ANSWER_TIMEOUT)
    stream = connection.makefile("rb")
    greeting = stream.readline(1024).decode(errors="replace").strip()
    if greeting != GREETING + target:
        return OTHER_HOST + (greeting[len(GREETING) :] if greeting.startswith(GREETING) else "another machine")
    connection.sendall((host + "\n").encode())
    try:
        if len(stream.read(LONG_ANSWER)) == LONG_ANSWER:
            return ""
    except socket.timeout:
        return SMALL_PACKETS
    raise ConnectionResetError(errno.ECONNRESET, "")


def _is_local(address: str) -> bool:
    try:
        with socket.socket() as probe:
            probe.bind((address, 0))
    except OSError:
        return False
    return True


def own_addresses(peers: List[str]) -> List[str]:
    """Return the addresses from which this host sends to its peers."""
    addresses = []
    for peer in peers:
        try:
            # Connecting a UDP socket sends nothing.
            with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
                probe.connect((peer, 9))
                addresses.append(str(probe.getsockname()[0]))
        except OSError:
            continue
    return list(dict.fromkeys(addresses))


def main(options: Dict[str, Any]) -> None:
    if "ports" in options:
        result: Dict[str, Any] = dict(listen(options["host"], options["ports"], options["callers"], options["seconds"]))
    else:
        result = {"reasons": connect(options["host"], options["targets"]), "addresses": own_addresses(options["peers"])}
    sys.stdout.write(json.dumps(result) + "\n")


if __name__ == "__main__":
    main(json.loads(sys.argv[1]))
