"""The conditions that a task can wait for."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import waits


@pytest.mark.parametrize(
    ("spec", "message"),
    [
        ({}, "no readiness of kind None"),
        ({"kind": "ping"}, "no readiness of kind ping"),
        ({"kind": "http"}, "url"),
        ({"kind": "http", "url": "http://x/", "port": 1}, "port"),
        ({"kind": "tcp", "host": "x", "port": "many"}, "many"),
        ({"kind": "member", "host": "meta1"}, "topology"),
        ({"kind": "member", "host": "meta1", "topology": {"cluster": "c"}}, "member"),
    ],
)
def test_an_invalid_readiness_option_gets_a_clear_error(spec, message):
    with pytest.raises(ValueError, match=message):
        waits.until_ready(spec)


def test_http_and_tcp_waits_pass_or_report_the_failure(world):
    node = world.topology.node("db1")
    working_url = {"kind": "http", "url": node.http.url + "/"}
    open_port = {"kind": "tcp", "host": node.address, "port": node.grpc_port}
    assert waits.until_ready(working_url).poll(0) is None
    assert waits.until_ready(open_port).poll(0) is None
    missing_url = {"kind": "http", "url": node.http.url + "/nope"}
    assert waits.until_ready(missing_url).poll(0).endswith("/nope answered HTTP 404")
    world.stop()
    assert "connection refused" in waits.until_ready(working_url).poll(0)
    assert waits.until_ready(open_port).poll(0).endswith(": connection refused")
