"""What the hosts have answered, out of Ansible's variables, and what status makes of it."""

from __future__ import annotations

from datetime import datetime, timezone
from typing import Any

from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import output
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.document import document
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.host_answers import collect_answers
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.host_look import HostLook

from tests.unit.helpers.model_inventory import Case, good
from tests.unit.plugin_utils.preflight.live_cases import living

SERVICES = "12.3 45.6\r\n\r\nruns horaedb node.addr=\"192.0.2.21\"\r\nruns horaedb server.http_port=5439\r\nruns horaedb server.grpc_port=8831\r\n"
# The login prints a line that looks like a disk's.
ANSWER = "disk=/motd tmpfs 9 0 9 0%% /\r\n%s\r\n%s%s\r\n" % (output.BEGIN, SERVICES, output.END)
NOW = datetime(2026, 12, 18, 12, 0, tzinfo=timezone.utc)


def test_a_daemon_that_has_another_port_by_now_is_asked_where_it_runs() -> None:
    """Breaks when status calls a cluster dead because somebody has changed a port in the inventory."""
    told = {"db1": {"looked": {"stdout": ANSWER}}, "db2": {"looked": {"unreachable": True}}}
    said = collect_answers(good(), {**dict.fromkeys(good().hosts, {}), **told}, ["db1", "db2"], "looked")
    assert [node.former_http_port for node in said.in_use.nodes] == [5439, 0, 0]
    assert [node.former_name for node in said.in_use.nodes] == ["", "", ""]
    assert said.looks == {"db1": HostLook(), "db2": None} and said.drift is None


def test_a_data_node_that_is_to_move_has_its_shards_until_then() -> None:
    """Breaks when status ends red on a cluster that is well, because somebody has changed a gRPC port and not run move.yml yet."""
    moving = Case("", {}, nodes={"db1": {"horaedb_grpc_port": 8832}}).built().topology
    hostvars = {**dict.fromkeys(moving.hosts, {}), "db1": {"looked": {"stdout": ANSWER}}}

    def findings(topology: Any) -> Any:
        said = collect_answers(topology, hostvars, topology.hosts, "looked")
        return document(said.in_use, {"observation": living().to_dict()}, said.looks, NOW)["findings"]

    assert findings(moving) == findings(good())


def test_what_the_roles_have_foreseen_is_compared() -> None:
    """Breaks when horaedb_cluster_status_drift tells nothing."""
    foreseen = {"horaedb_result": {"changed": True, "stale": True, "running": "g1", "before": {"version": "2.1.0"}}}
    said = collect_answers(good(), {**dict.fromkeys(good().hosts, {}), "db1": foreseen}, [], "looked")
    assert [(one.host, one.daemon) for one in said.drift or ()] == [("db1", "horaedb")]
