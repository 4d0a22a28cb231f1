"""Collecting the hosts' results from Ansible's variables for the status."""

from __future__ import annotations

from datetime import datetime, timezone
from typing import Any

from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import output
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.document import document
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.host_answers import collect_answers
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.host_look import HostStatus

from tests.unit.helpers.model_inventory import Case, good
from tests.unit.plugin_utils.preflight.live_cluster import running_cluster

SERVICES = "12.3 45.6\r\n\r\nruns horaedb node.addr=\"192.0.2.21\"\r\nruns horaedb server.http_port=5439\r\nruns horaedb server.grpc_port=8831\r\n"
# The login prints a line that looks like a disk entry.
HOST_OUTPUT = "disk=/motd tmpfs 9 0 9 0%% /\r\n%s\r\n%s%s\r\n" % (output.BEGIN, SERVICES, output.END)
NOW = datetime(2026, 12, 18, 12, 0, tzinfo=timezone.utc)


def test_a_daemon_with_a_pending_port_change_keeps_its_running_port() -> None:
    """The status must not report a cluster as down because a port was changed in the inventory."""
    registered = {"db1": {"status_result": {"stdout": HOST_OUTPUT}}, "db2": {"status_result": {"unreachable": True}}}
    answers = collect_answers(good(), {**dict.fromkeys(good().hosts, {}), **registered}, ["db1", "db2"], "status_result")
    assert [node.former_http_port for node in answers.in_use.nodes] == [5439, 0, 0]
    assert [node.former_name for node in answers.in_use.nodes] == ["", "", ""]
    assert answers.looks == {"db1": HostStatus(), "db2": None} and answers.drift is None


def test_a_pending_grpc_port_change_adds_no_findings() -> None:
    """The status of a healthy cluster must not fail because a gRPC port was changed and move.yml hasn't run yet."""
    moving = Case("", {}, nodes={"db1": {"horaedb_grpc_port": 8832}}).built().topology
    hostvars = {**dict.fromkeys(moving.hosts, {}), "db1": {"status_result": {"stdout": HOST_OUTPUT}}}

    def findings(topology: Any) -> Any:
        answers = collect_answers(topology, hostvars, topology.hosts, "status_result")
        return document(answers.in_use, {"observation": running_cluster().to_dict()}, answers.looks, NOW)["findings"]

    assert findings(moving) == findings(good())


def test_changes_predicted_by_the_roles_are_reported_as_drift() -> None:
    """horaedb_cluster_status_drift depends on this."""
    predicted = {"horaedb_result": {"changed": True, "stale": True, "running": "g1", "before": {"version": "2.1.0"}}}
    answers = collect_answers(good(), {**dict.fromkeys(good().hosts, {}), "db1": predicted}, [], "status_result")
    assert [(change.host, change.daemon) for change in answers.drift or ()] == [("db1", "horaedb")]
