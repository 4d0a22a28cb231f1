"""The module operation: the lock and the journal."""

from __future__ import annotations

import base64
import dataclasses
import functools

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api import etcd as api_etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client
from ansible_collections.horaedb.cluster.plugins.module_utils.health import read as health_read
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal, operation_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify
from ansible_collections.horaedb.cluster.plugins.modules import cluster_info, operation

from tests.unit.modules.module_calls import ANN, BOB, run_ready


def test_beginning_an_operation_returns_an_observation_and_locks_out_other_runs(run_module, etcd_world):
    begun = run_module(operation, etcd_world.topology, state="begun", operation=ANN)
    assert begun["operation"] == ANN and begun["changed"]
    assert begun["observation"]["leader"] == "meta1"
    refused = run_module(operation, etcd_world.topology, state="begun", operation=BOB)
    assert refused["failed"] and refused["holder"] == ANN
    assert "restart.yml by ann on laptop" in refused["msg"]
    assert run_module(operation, etcd_world.topology, state="begun", operation=BOB, take_over=["aaaa"])["operation"] == BOB
    lost = run_module(operation, etcd_world.topology, state="step", operation=ANN, name="restart db1")
    assert lost["failed"] and "taken over by site.yml by bob" in lost["msg"]


def test_check_mode_takes_no_lock_and_warns_of_a_held_lock(run_module, etcd_world, warnings):
    run_module(operation, etcd_world.topology, check=True, state="begun", operation=BOB)
    assert warnings == []
    run_module(operation, etcd_world.topology, state="begun", operation=ANN)
    assert not run_module(operation, etcd_world.topology, check=True, state="begun", operation=BOB).get("failed")
    assert "restart.yml by ann" in warnings[0]
    for state in ("step", "ended", "dropped"):
        assert not run_module(operation, etcd_world.topology, check=True, state=state, operation=ANN, name="x")["changed"]
    [entry] = journal.Journal(etcd_world.topology).entries()
    assert (entry.operation.id, entry.result, entry.steps) == ("aaaa", journal.RUNNING, ())


def test_ready_ends_the_operation_only_if_the_cluster_is_healthy(run_module, etcd_world):
    run_module(operation, etcd_world.topology, state="begun", operation=ANN)
    etcd_world.nodes["db1"].shards[3] = "Opening"
    assert run_ready(run_module, etcd_world, timeout=0.1, operation=ANN)["failed"]
    assert operation_lock.EtcdLock(etcd_world.topology, 2).holder().id == "aaaa"
    etcd_world.nodes["db1"].shards[3] = "Ready"
    after = {"db1": {"horaedb": {"version": "2.1.0", "generation": "g"}}}
    assert not run_ready(run_module, etcd_world, record=True, operation=ANN, after=after).get("failed")
    [entry] = journal.Journal(etcd_world.topology).entries()
    assert (entry.result, entry.after) == (journal.OK, after)
    assert operation_lock.EtcdLock(etcd_world.topology, 2).holder() is None
    info = run_module(cluster_info, etcd_world.topology, journal=5)
    assert info["operation"] is None
    assert info["journal"][0]["operation"] == ANN


def test_a_failure_is_reported_even_if_the_journal_cannot_be_written(run_module, world, monkeypatch):
    monkeypatch.setattr(api_etcd, "PATIENCE", 0.5)
    topology = world.topology
    world.stop()
    result = run_module(operation, topology, state="ended", result="failed", operation=ANN, reason="db1: it crashed")
    assert not result.get("failed") and not result["changed"]
    assert "restart.yml stopped: db1: it crashed" in result["msg"]
    assert "The journal couldn't be written" in result["msg"] and "lock is free" not in result["msg"]
    assert run_module(operation, topology, state="ended", operation=ANN)["failed"]


def test_a_failed_run_reports_whether_the_lock_is_free(run_module, etcd_world):
    """If the lock was taken over but reported as free, the operator would run the command again."""
    topology, bob = etcd_world.topology, {**ANN, "id": "bbbb", "who": "bob"}
    run_module(operation, topology, state="begun", operation=ANN)
    failed = run_module(operation, topology, state="ended", result="failed", operation=ANN, reason="db1: it crashed")
    assert "The cluster's lock is free." in failed["msg"]
    run_module(operation, topology, state="begun", operation=ANN)
    run_module(operation, topology, state="begun", operation=bob, take_over=["aaaa"])
    late = run_module(operation, topology, state="ended", result="failed", operation=ANN, reason="db1: it crashed")
    assert "taken over" in late["msg"] and "is free" not in late["msg"]
    assert operation_lock.EtcdLock(topology, 2).holder().id == "bbbb"


def test_beginning_an_operation_records_the_temporary_owners_of_a_dead_nodes_shards(run_module, etcd_world):
    """If a run starts the dead node and then fails or is killed, the next run must still know which nodes to restart."""
    topology = dataclasses.replace(etcd_world.topology, topology_type="dynamic")
    observation = health_read.observe(topology)
    verify.write_record(topology, observation, verify.assignment_of(topology, observation), 5.0)
    etcd_world.nodes["db1"].http.stop()

    def nodes_to_restart():
        return run_module(cluster_info, topology)["observation"]["cluster"]["record"]["to_restart"]

    run_module(operation, topology, check=True, state="begun", operation=ANN)
    assert nodes_to_restart() == []
    run_module(operation, topology, state="begun", operation=ANN)
    assert nodes_to_restart() == [etcd_world.nodes[host].name for host in ("db2", "db3")]


@pytest.mark.parametrize(("state", "message"), [("step", "missing: name"), ("ended", "option operation")])
def test_an_invalid_operation_option_gets_a_clear_error(run_module, world, state, message):
    result = run_module(operation, world.topology, state=state, **({} if state == "ended" else {"operation": ANN}))
    assert result["failed"] and message in result["msg"]


@pytest.mark.parametrize("check", [True, False])
def test_a_hung_leader_hands_over_as_soon_as_the_lock_is_held(run_module, etcd_world, monkeypatch, check):
    """Otherwise no table is reachable until the member is killed on its host. Check mode must not move the leadership."""
    monkeypatch.setattr(health_read, "ROUTED_TIMEOUT", 0.4)
    etcd_world.hangs = {"meta1"}
    begun = run_module(operation, etcd_world.topology, check=check, state="begun", operation=ANN)
    assert begun["observation"]["leader"] == "meta1" and etcd_world.leader == ("meta1" if check else "meta2")
    assert check or "meta1 hangs, and received a request to move its leadership to meta2" in begun["msg"]


def test_beginning_an_operation_without_a_leader_keeps_the_leader_key(run_module, etcd_world):
    """A run that may still be refused must not revoke the lease of the leader key."""
    post = functools.partial(Client(5).call, "POST")
    lease = post(etcd_world.real_etcd + "/v3/lease/grant", {"TTL": "60"}).json()["ID"]
    fields = {"key": b"/horaedb/members/leader", "value": b"\x16http://192.0.2.13:2379"}
    post(etcd_world.real_etcd + "/v3/kv/put", {"lease": lease, **{name: base64.b64encode(text).decode() for name, text in fields.items()}})
    etcd_world.leader, etcd_world.etcd_leader = "", "meta1"
    begun = run_module(operation, etcd_world.topology, state="begun", operation=ANN, settle=0)
    assert begun["observation"]["leader"] is None
    assert int(post(etcd_world.real_etcd + "/v3/lease/timetolive", {"ID": lease}).json()["TTL"]) > 0
