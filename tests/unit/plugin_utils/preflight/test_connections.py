"""The connection test between hosts: the commands on loopback, and the rules for their results."""

from __future__ import annotations

import os
import pathlib
import random
import re
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from dataclasses import replace
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import connection_probe, connection_rules, connections
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.connections import Connection, required_connections

from tests.unit.helpers.model_inventory import good


def free_port() -> int:
    """Return a free port below the range from which the kernel assigns ports to the connections of other tests."""
    while True:
        port = random.randrange(20000, 32000)
        if is_free(port):
            return port


def run_command(command: str) -> dict[str, Any]:
    return dict(connections.parse(subprocess.run(command, shell=True, check=True, capture_output=True, text=True).stdout))


@pytest.fixture
def topology() -> Topology:
    """One data node on free ports of this machine. The inventory name is unique, because a listener ends the previous one of its host."""
    http, grpc = free_port(), free_port()
    ports = {"horaedb_http_port": http, "horaedb_grpc_port": grpc}
    host, node = "db-%d" % http, good().nodes[0]
    local = replace(node, host=host, address="127.0.0.1", server_addr="127.0.0.1", http_port=http, grpc_port=grpc, ports=ports)
    return replace(good(), members=(), nodes=(local,))


def connect(topology: Topology, host: str, held: dict[str, list[int]], listening: tuple[str, ...] = ()) -> list[str]:
    return list(run_command(connections.connect_command(sys.executable, topology, host, held, listening))["reasons"])


def is_free(port: int) -> bool:
    try:
        socket.create_server(("0.0.0.0", port)).close()
    except OSError:
        return False
    return True


def wait_until_free(ports: list[int], seconds: float = 5) -> bool:
    end = time.monotonic() + seconds
    while time.monotonic() < end and not all(map(is_free, ports)):
        time.sleep(0.05)
    return all(map(is_free, ports))


def test_each_host_tests_the_daemon_ports_that_it_uses() -> None:
    """Data nodes don't test the members' peer ports."""
    cluster = good()
    node_ports = [(node.host, port) for node in cluster.nodes for port in (5440, 8831)]
    for host, member_ports in (("meta1", (2379, 2380, 8080)), ("db1", (2379, 8080))):
        expected = [(member.host, port) for member in cluster.members for port in member_ports] + node_ports
        assert sorted((connection.host, connection.port) for connection in required_connections(cluster, host)) == sorted(expected)


def test_ports_are_held_until_every_caller_has_connected(topology: Topology) -> None:
    """The hosts don't have to run at the same time. After a successful test, the ports must be free for the daemons."""
    [node] = topology.nodes
    listening = run_command(connections.listen_command(sys.executable, topology, node.host, ["meta1", node.host]))
    ports = sorted([node.grpc_port, node.http_port])
    assert sorted(listening["held"]) == ports and listening["taken"] == {}
    assert connect(topology, "meta1", {node.host: ports}) == ["", ""]
    assert not any(map(is_free, ports))
    assert connect(topology, node.host, {node.host: ports}) == ["", ""]
    assert wait_until_free(ports)


def test_a_closed_port_fails_if_its_host_should_be_listening(topology: Topology) -> None:
    """Playbooks for 0.5.0 listen and connect at the same time. They must still detect a host on whose ports nothing listens."""
    [node] = topology.nodes
    with socket.create_server(("0.0.0.0", node.grpc_port)):
        assert [bool(reason) for reason in connect(topology, "meta1", {}, topology.hosts)] == [False, True]


@pytest.mark.parametrize("code", [socket.EAI_NONAME, socket.EAI_AGAIN])
@pytest.mark.parametrize("caller", ["db1", "meta1"])
def test_an_unknown_name_and_a_silent_name_server_are_not_blamed_on_the_firewall(monkeypatch: pytest.MonkeyPatch, code: int, caller: str) -> None:
    monkeypatch.setattr(socket, "getaddrinfo", Mock(side_effect=socket.gaierror(code, "the resolver's text")))
    monkeypatch.setattr(connection_probe, "_is_local", Mock(return_value=False))
    assert connection_probe.connect(caller, [["meta1", "meta1.invalid", 2379, True]]) == [connection_probe.UNKNOWN_NAME]


def test_a_new_listener_replaces_the_previous_one(topology: Topology) -> None:
    """Otherwise the next run finds the ports in use after a failed test."""
    [node] = topology.nodes
    for _run in range(2):
        assert run_command(connections.listen_command(sys.executable, topology, node.host, ["meta1"]))["taken"] == {}
    connect(topology, "meta1", {node.host: [node.grpc_port, node.http_port]})
    assert wait_until_free([node.grpc_port, node.http_port])


def test_ports_are_free_soon_after_a_failed_test(topology: Topology, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A blocked host never connects, but the next command needs the daemons' ports."""
    # The command contains the probe's source, so only a changed copy can shorten the wait.
    (tmp_path / "connection_probe.py").write_text(re.sub("(?m)^IDLE = .*", "IDLE = 1.0", pathlib.Path(connection_probe.__file__).read_text()))
    monkeypatch.setattr(connections, "__file__", str(tmp_path / "connections.py"))
    [node] = topology.nodes
    ports = [node.grpc_port, node.http_port]
    run_command(connections.listen_command(sys.executable, topology, node.host, ["meta1", "blocked"]))
    connect(topology, "meta1", {node.host: ports})
    assert wait_until_free(ports, connection_probe.IDLE + 10)


def test_a_port_in_use_is_reported_with_its_process(topology: Topology) -> None:
    [node] = topology.nodes
    with socket.create_server(("0.0.0.0", node.grpc_port)):
        listening = run_command(connections.listen_command(sys.executable, topology, node.host, []))
    assert listening == {"held": [], "taken": {str(node.grpc_port): "pid %d (%s)" % (os.getpid(), pathlib.Path("/proc/self/comm").read_text().strip())}}


def test_a_stopped_daemon_does_not_count_as_a_blocked_connection(topology: Topology) -> None:
    """site.yml must not refuse a new host because a daemon on another host is down."""
    [node] = topology.nodes
    assert connect(topology, "meta1", {}) == ["", ""]
    assert all(connect(topology, "meta1", {node.host: [node.grpc_port, node.http_port]}))


@pytest.fixture
def greeting_server(request: pytest.FixtureRequest) -> Iterator[int]:
    """A server that sends the greeting of the host in `request.param`, and no long answer."""
    with socket.create_server(("127.0.0.1", 0)) as server:

        def answer() -> None:
            connection, _address = server.accept()
            with connection:
                connection.sendall((connection_probe.GREETING + request.param + "\n").encode())
                while connection.recv(100):
                    pass

        threading.Thread(target=answer, daemon=True).start()
        yield int(server.getsockname()[1])


@pytest.mark.parametrize(
    ("greeting_server", "reason"), [("db1", connection_probe.SMALL_PACKETS), ("db2", connection_probe.OTHER_HOST + "db2")], indirect=["greeting_server"]
)
def test_a_missing_long_answer_or_a_wrong_host_is_reported(greeting_server: int, reason: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(connection_probe, "ANSWER_TIMEOUT", 1.0)
    assert connection_probe.connect("meta1", [["db1", "127.0.0.1", greeting_server, True]]) == [reason]


def test_a_timeout_on_the_hosts_own_address_is_reported_as_not_local(monkeypatch: pytest.MonkeyPatch) -> None:
    """A typo in an address must not be reported as a firewall problem."""

    def time_out(*_arguments: object) -> None:
        raise socket.timeout

    monkeypatch.setattr(socket, "create_connection", time_out)
    targets = [[host, "192.0.2.99", 8831, True] for host in ("db1", "db2")]
    assert connection_probe.connect("db1", targets) == [connection_probe.NOT_LOCAL, connection_probe.NO_ANSWER]


GRPC = Connection("db2", "192.0.2.99", 8831, "HoraeDB's gRPC", "horaedb_server_addr")
HTTP = Connection("db2", "192.0.2.22", 5440, "HoraeDB's HTTP API", "horaedb_address")


def probe_result(*failed: tuple[Connection, str], taken: dict[str, str] | None = None) -> dict[str, Any]:
    return {"tried": 15, "unreached": [dict(vars(connection), why=reason) for connection, reason in failed], "taken": taken or {}, "address": "192.0.2.22"}


@pytest.mark.parametrize(
    ("results", "expected"),
    [
        ({"db1": probe_result(), "db2": probe_result()}, []),
        # All hosts fail, and the host itself doesn't have the address.
        (
            {"db1": probe_result((GRPC, connection_probe.NO_ANSWER)), "db2": probe_result((GRPC, connection_probe.NOT_LOCAL))},
            [("connection.address", ("db2",), ["horaedb_server_addr", "192.0.2.99", "192.0.2.22"])],
        ),
        ({"db1": probe_result((GRPC, connection_probe.OTHER_HOST + "db3"))}, [("connection.address", ("db2",), ["horaedb_server_addr", "db3"])]),
        (
            {"db1": probe_result((HTTP, connection_probe.NO_ANSWER)), "db2": probe_result()},
            [("connection.blocked", ("db2",), ["db1", "5440", "firewall-cmd", "ufw"])],
        ),
        ({"db1": probe_result((HTTP, connection_probe.SMALL_PACKETS))}, [("connection.blocked", ("db2",), ["MTU"])]),
        ({"db1": probe_result((HTTP, connection_probe.UNKNOWN_NAME))}, [("connection.blocked", ("db2",), ["DNS"])]),
        ({"db1": probe_result(taken={"8831": "pid 7 (nc)"})}, [("connection.port", ("db1",), ["8831", "pid 7 (nc)"])]),
    ],
)
def test_connection_results_get_the_expected_findings(results: dict[str, Any], expected: list[tuple[str, tuple[str, ...], list[str]]]) -> None:
    findings = connection_rules.problems(results)
    assert [(actual.rule, actual.hosts) for actual in findings] == [(rule, hosts) for rule, hosts, _values in expected]
    for finding, (_rule, _hosts, values) in zip(findings, expected):
        assert [value for value in values if value not in finding.what + finding.change] == []


def test_hosts_with_the_same_blocked_ports_share_one_finding() -> None:
    """Otherwise a firewall on a hundred hosts produces a hundred lines."""
    others = [replace(HTTP, host=host) for host in ("db3", "db4")]
    results = {"db1": probe_result(*((connection, connection_probe.NO_ANSWER) for connection in (HTTP, *others)))}
    [finding] = connection_rules.problems(results)
    assert finding.hosts == ("db2", "db3", "db4")


@pytest.mark.parametrize(("down", "in_run", "refused"), [(["meta3"], [], False), (["meta3"], ["meta3"], True), ([], [], True)])
def test_a_dead_host_can_be_excluded(down, in_run, refused):
    failed = {"host": "meta3", "address": "192.0.2.13", "port": 2379, "variable": "horaemeta_address", "why": "no answer"}
    results = {"meta1": {"unreached": [failed]}, **{host: {"unreached": []} for host in in_run}}
    assert bool(connection_rules.problems(results, down)) is refused


def test_a_daemon_that_just_exited_is_not_a_port_conflict(monkeypatch: pytest.MonkeyPatch) -> None:
    """HoraeDB keeps restarting without HoraeMeta, and restore.yml must not be refused because of that."""
    with socket.create_server(("0.0.0.0", 0)) as daemon:
        monkeypatch.setattr(connection_probe, "_is_active", lambda _unit: daemon.close())
        assert connection_probe.listen("exited-%d" % os.getpid(), {str(daemon.getsockname()[1]): "horaedb"}, {}, 1)["taken"] == {}
