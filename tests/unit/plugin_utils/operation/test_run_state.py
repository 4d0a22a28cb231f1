"""Decisions that follow from the results of earlier tasks."""

from __future__ import annotations

import json

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.run_state import RunState

MEMBERS = [{"host": "meta1", "former_client_port": 0}, {"host": "meta2", "former_client_port": 2379}]
HOSTS = ["meta1", "meta2", "db1"]


def run_state(endpoint="proxy", hosts=HOSTS, **variables):
    topology = {"cluster": "one", "meta_endpoint": endpoint, "members": MEMBERS, "nodes": [{"host": "db1"}]}
    preflight = {"topology": topology, "topology_json": json.dumps(topology), "configurations": {}, "down": ["meta2"], "silent_nodes": []}
    play = {"ansible_play_hosts_all": hosts, "ansible_play_hosts": hosts, "ansible_check_mode": False, "inventory_hostname": "db1"}
    return RunState({"hostvars": {}, "groups": {"horaemeta": HOSTS[:2]}, "preflight_result": preflight, **play, **variables}, lambda value: value)


@pytest.mark.parametrize(
    ("variables", "restarted_hosts"),
    [
        ({}, ["meta2"]),
        ({"endpoint": "direct"}, ["meta2"]),
        ({"hosts": HOSTS[:2]}, []),
        ({"endpoint": "http://lb.example.com:2379"}, []),
        ({"endpoint": "http://lb.example.com:2379", "horaedb_cluster_close_former_ports": "true"}, ["meta2"]),
    ],
)
def test_a_former_port_stays_open_while_it_may_be_in_use(variables, restarted_hosts):
    assert [selected["host"] for selected in run_state(**variables).restarts()] == restarted_hosts


@pytest.mark.parametrize(
    ("difference", "before_restart", "before_downtime"),
    [({}, False, False), ({"generation": "b"}, True, True), ({"running": None}, True, False), ({"stale": True}, True, False), ({"damaged": True}, True, False)],
)
def test_only_changes_that_affect_the_process_are_pending(difference, before_restart, before_downtime):
    result = {"generation": "a", "current": "a", "running": "a", "steps": ["write /etc/logrotate.d/horaedb"], **difference}
    assert [bool(run_state(horaedb_result=result, operation_may_be_down=down).pending_changes()) for down in (False, True)] == [before_restart, before_downtime]


def test_only_hosts_that_are_down_may_be_excluded():
    assert run_state(hosts=["meta1"]).excluded_running_hosts() == ["db1"]


@pytest.mark.parametrize(("folder", "base"), [("backups", "/cwd"), ("~/backups", "/user")])
def test_the_newest_snapshot_is_saved_relative_to_the_operators_directories(monkeypatch, folder, base):
    monkeypatch.setenv("PWD", "/cwd")
    monkeypatch.setenv("HOME", "/user")
    hostvars = {host: {"horaemeta_snapshot": {"snapshot": "/a/1Z.snapshot", "revision": number, "size": 1, "keys": 1}} for number, host in enumerate(HOSTS[:2])}
    newest = run_state(hostvars=hostvars, horaedb_cluster_backup_dir=folder).newest_snapshot()
    assert (newest["host"], newest["dest"]) == ("meta2", base + "/backups/one-1Z")


def test_a_stopped_daemon_is_not_reported_as_a_list_of_steps():
    result = {"generation": "a", "current": "a", "running": None, "steps": ["start horaedb.service", "make a current"]}
    [change] = run_state(horaedb_result=result).pending_changes()
    assert "stopped" in change and "db1" in change and "differs" not in change and "current" not in change
