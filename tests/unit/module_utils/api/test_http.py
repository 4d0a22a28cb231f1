"""The client reports precise errors within its time limit, and uses no proxy."""

from __future__ import annotations

import contextlib
import errno
import json
import socket
import threading
import time

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api import http
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import (
    Answer,
    BadAnswer,
    Client,
    Daemon,
    PolledPlace,
    TimedOut,
    Unreachable,
)
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Place

from tests.support.brokers import free_port
from tests.unit.helpers.cluster_world import SWALLOWED, Server


def closed_url():
    return "http://127.0.0.1:%d" % free_port()


@contextlib.contextmanager
def raw_server(respond):
    """Yield the URL of a server that reads one request and passes the connection to `respond`."""

    def accept():
        with listener.accept()[0] as connection, contextlib.suppress(ConnectionError):
            connection.recv(4096)
            respond(connection)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        thread = threading.Thread(target=accept, daemon=True)
        thread.start()
        yield "http://127.0.0.1:%d/" % listener.getsockname()[1]
        thread.join(2)


@pytest.fixture
def serve():
    servers = []

    def start(status, body):
        servers.append(Server(lambda *_: (status, body)))
        return servers[-1].url + "/x", servers[-1]

    yield start
    for server in servers:
        server.stop()


@pytest.mark.parametrize(
    ("url", "message"),
    [
        ("http://127.0.0.1:{closed}/", "connection refused"),
        ("https://127.0.0.1:1/", "not an http:// address"),
        ("http://127.0.0.1:notaport/", "notaport"),
        ("nonsense", "not an http:// address"),
    ],
)
def test_a_closed_port_or_invalid_url_is_unreachable(url, message):
    url = url.replace("{closed}", str(free_port()))
    with pytest.raises(Unreachable, match=message) as caught:
        Client(2).get(url)
    assert caught.value.url == url


def test_a_server_that_never_answers_times_out(serve):
    url, server = serve(200, {})
    server.hang = True
    began = time.monotonic()
    with pytest.raises(Unreachable, match=r"nothing within 0.3 s"):
        Client(0.3).get(url)
    assert time.monotonic() - began < 1


@pytest.mark.parametrize(
    ("response", "message"),
    [(b"HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n{", "closed before the end"), (b"SSH-2.0-OpenSSH_9.2\r\n", "isn't speaking HTTP")],
)
def test_a_truncated_response_or_another_protocol_counts_as_unreachable(response, message):
    """The daemon may have died while responding. Callers wait for an unreachable daemon, but not for a daemon with a wrong response."""
    with raw_server(lambda connection: connection.sendall(response)) as url, pytest.raises(Unreachable, match=message):
        Client(2).get(url)


def test_a_trickle_of_bytes_does_not_extend_the_timeout():
    def trickle(connection):
        connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n")
        for _byte in range(100):
            time.sleep(0.05)
            connection.sendall(b".")

    with raw_server(trickle) as url:
        began = time.monotonic()
        with pytest.raises(Unreachable):
            Client(0.4).get(url)
        assert time.monotonic() - began < 1


def test_all_requests_of_a_client_share_one_timeout(serve):
    url, server = serve(200, {})
    client = Client(0.3)
    server.hang = True
    with pytest.raises(Unreachable):
        client.get(url)
    began = time.monotonic()
    with pytest.raises(Unreachable):
        client.get(url)
    assert time.monotonic() - began < 0.25


def test_an_oversized_response_is_refused(serve, monkeypatch):
    monkeypatch.setattr(http, "MAX_BODY", 1000)
    url, _server = serve(200, b"x" * 100_000)
    with pytest.raises(Unreachable, match="longer than 1000 bytes"):
        Client(1).get(url)


def test_proxies_of_the_environment_are_ignored(serve, monkeypatch):
    monkeypatch.setenv("http_proxy", closed_url())
    url, _server = serve(200, {"a": 1})
    assert Client(1).get(url).json() == {"a": 1}


@pytest.mark.parametrize(
    ("status", "body", "message"),
    [
        (
            500,
            b'{"status":"error","error":"(#500)get cluster","msg":"cluster not found"}',
            r"HTTP 500: \(#500\)get cluster: cluster not found",
        ),
        (400, b'{"code":400,"message":"Table is not found"}', "HTTP 400: Table is not found"),
        (404, b"404 page not found\n", "HTTP 404: 404 page not found"),
        (200, b"<html>", "isn't JSON: <html>"),
        (200, b"", "isn't JSON"),
    ],
)
def test_the_error_text_of_a_daemon_is_reported(status, body, message):
    with pytest.raises(BadAnswer, match=message) as caught:
        Answer("http://192.0.2.11:8080/x", status, body).json()
    assert caught.value.status == status


TABLE_EXISTS_ERROR = (
    "Internal err:Rpc error, code:500, err:Query failed, err:Failed to execute plan. Caused by: Internal error, msg:Failed to execute interpreter, "
    "err:Failed to create table, msg:failed to create table by meta client, req:CreateTableRequest { "
    + "options: {}, " * 40
    + "}, err:Bad response, resp code:500, msg:table shard already exists: (#500)table already exists, cause:<nil>."
)


def test_the_cause_at_the_end_of_a_long_chain_is_kept():
    """HoraeDB puts the cause at the end of its error, so shortening must keep the end."""
    with pytest.raises(BadAnswer) as caught:
        Answer("http://192.0.2.21:5440/sql", 400, json.dumps({"code": 400, "message": TABLE_EXISTS_ERROR}).encode()).json()
    message = str(caught.value)
    assert message.endswith("msg:table shard already exists: (#500)table already exists, cause:<nil>.")
    assert "HTTP 400: Internal err:Rpc error, code:500, err:Query failed" in message
    assert len(message) < 600 < len(TABLE_EXISTS_ERROR)


def test_stack_traces_are_removed():
    """HoraeMeta's `msg` contains the cause in one line, followed by a stack trace."""
    stack = "\ngithub.com/apache/incubator-horaedb-meta/pkg/coderr.(*codeError).WithCausef\n\t/build/error.go:91\nnet/http.(*conn).serve\n\t/go/server.go:3311"
    body = {"status": "error", "error": "(#500)get cluster", "msg": "get cluster: (#404)cluster not found, cause:cluster name:nope" + stack}
    with pytest.raises(BadAnswer) as caught:
        Answer("http://192.0.2.11:8080/x", 500, json.dumps(body).encode()).json()
    assert str(caught.value).endswith(": (#500)get cluster: get cluster: (#404)cluster not found, cause:cluster name:nope")


def test_the_former_port_is_used_while_another_program_has_the_new_port(serve):
    """Otherwise a leader whose new port is held by node_exporter would appear hung and be killed."""
    former_url, _server = serve(200, {"it": "leads"})
    exporter, _server = serve(404, b"404 page not found")
    assert Daemon(Place(exporter, former_url), Client()).call("GET", "").json() == {"it": "leads"}


def test_the_new_port_is_used_after_a_restart(serve):
    """A restarted daemon must not appear dead, and another program on its former port must not be mistaken for it."""
    other_program, _server = serve(404, b"404 page not found")
    url, _server = serve(200, {})
    daemon = Daemon(Place(url, closed_url()), Client())
    assert daemon.call("GET", "").status == 200 and daemon.url == url
    daemon = Daemon(Place(closed_url(), url), Client())
    assert daemon.call("GET", "").status == 200 and daemon.url == url
    assert Daemon(Place(url, other_program), Client()).call("GET", "").status == 200
    with pytest.raises(Unreachable):
        Daemon(Place(closed_url(), other_program), Client()).call("GET", "")


@pytest.mark.parametrize(("error", "not_sent"), [(socket.gaierror(), True), (OSError(errno.EMFILE, ""), True), (OSError(errno.EHOSTUNREACH, ""), False)])
def test_a_failed_connection_is_classified_and_the_former_port_is_tried(serve, monkeypatch, error, not_sent):
    (url, server), (former, _server), connect = serve(200, {}), serve(200, {}), socket.create_connection

    def fail_at_new_port(address, *args):
        if address[1] == server.port:
            raise error
        return connect(address, *args)

    monkeypatch.setattr(socket, "create_connection", fail_at_new_port)
    assert pytest.raises(Unreachable, Client().get, url).value.not_sent is not_sent
    assert Daemon(PolledPlace(url, former), Client()).call("GET", "").url == former


@pytest.mark.parametrize(
    ("new", "former", "failure"),
    [
        ("daemon", "silent", None),
        ("daemon", "other", None),
        ("closed", "other", Unreachable),
        ("other", "closed", Unreachable),
        ("closed", "silent", TimedOut),
        ("other", "silent", TimedOut),
    ],
)
def test_a_poll_during_a_port_change_distinguishes_running_stopped_and_hung(serve, new, former, failure):
    """Another program must not count as the daemon, and a daemon that hangs on its former port must not count as stopped."""
    urls = {"daemon": serve(200, {})[0], "other": serve(200, "welcome")[0], "silent": serve(*SWALLOWED)[0], "closed": closed_url()}
    place = PolledPlace(urls[new], urls[former])
    with pytest.raises(failure) if failure else contextlib.nullcontext() as caught:
        Daemon(place, Client(1)).call("GET", "")
    assert not failure or caught.value.not_listening == (failure is Unreachable)
    assert place.former == (urls[former] if failure else "")


@pytest.mark.parametrize("body", [b"Content-Length: 2\r\n\r\n{}", b"Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n"])
def test_a_connection_is_reused_and_replaced_after_a_restart(body):
    listener = socket.create_server(("127.0.0.1", 0))
    daemon = Daemon(PolledPlace("http://127.0.0.1:%d" % listener.getsockname()[1], keep_alive=True), Client(10))

    def answer_twice_on_two_connections():
        with listener:
            for _connection in range(2):
                with listener.accept()[0] as connection:
                    for _request in range(2):
                        connection.recv(4096)
                        connection.sendall(b"HTTP/1.1 200 OK\r\n" + body)

    thread = threading.Thread(target=answer_twice_on_two_connections, daemon=True)
    thread.start()
    assert [daemon.call("GET", "/").json() for _request in range(4)] == [{}] * 4
    thread.join(5)
    assert pytest.raises(Unreachable, daemon.call, "GET", "/").value.not_listening


def test_run_parallel_does_not_wait_for_hung_jobs():
    release = threading.Event()
    began = time.monotonic()
    results = http.run_parallel({"slow": lambda: release.wait(20), "quick": lambda: True}, 0.1)
    assert results == {"quick": True}
    assert time.monotonic() - began < 1
    release.set()


def test_run_parallel_raises_the_exception_of_a_job():
    with pytest.raises(ZeroDivisionError):
        http.run_parallel({"a": lambda: 1 // 0}, 1)
