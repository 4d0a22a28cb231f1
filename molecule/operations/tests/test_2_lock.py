"""Only one playbook at a time can change the cluster, from any controller, and the journal records each operation."""

from __future__ import annotations

import contextlib
import getpass
import json
import os
import signal
import socket
from collections.abc import Callable
from typing import Any

import pytest

from tests.support.cluster import Cluster, until
from tests.support.keys import FOREIGN, Keys
from tests.support.machines import Machines
from tests.support.operator import Operator, Processes, once
from tests.support.playbook import Run

RESTART = "TASK [horaedb.cluster.horaedb : Restart the data node]"


def test_the_lock_of_another_controller_blocks_runs_until_it_is_broken(operator: Operator, keys: Keys, running: Callable[[], Processes]) -> None:
    """Other controllers respect the lock, and only its own ID breaks it."""
    before = running()
    keys.put_lock(FOREIGN, 300)
    expect = ("mallory", "elsewhere.example.com", "upgrade.yml", "2026-11-24T03:00:00Z", "horaedb_cluster_break_lock=0123456789ab")
    operator.refused("restart", expect=expect)
    operator.refused("site", expect=expect)
    operator.refused("repair", expect=expect, extra={"horaedb_cluster_break_lock": "ba9876543210"})
    assert running() == before
    assert keys.lock() == FOREIGN
    operator.done("repair", extra={"horaedb_cluster_break_lock": FOREIGN["id"]})
    assert keys.lock() is None
    assert running() == before


@pytest.mark.parametrize("ended_by", ["Ctrl-C", "an unreachable host", "a closed terminal"])
def test_an_aborted_run_does_not_block_the_next_run(
    operator: Operator, cluster: Cluster, keys: Keys, machines: Machines, ended_by: str
) -> None:
    """The lock and the journal's active entry end with their run, although fail.yml can't run in these cases.
    A second playbook is refused during a run, and the refusal names the lock's owner.
    """
    host, lock_ids = machines.on("db1"), []
    concurrent_runs: list[Run] = []

    def end_run() -> None:
        lock = keys.lock()
        lock_ids.append(lock["id"])
        if ended_by == "Ctrl-C":
            os.killpg(os.getpgid(lock["pid"]), signal.SIGINT)
        elif ended_by == "a closed terminal":
            os.kill(lock["pid"], signal.SIGHUP)
        else:
            host.run("systemctl stop ssh; pkill sshd")

    def start_concurrent_run() -> None:
        lock = keys.lock()
        expect = (getpass.getuser(), socket.gethostname(), "restart", lock["since"], lock["id"])
        concurrent_runs.append(operator.refused("downtime", "--limit", "db3", extra={"horaedb_downtime": "begin"}, expect=expect))

    restart, reached = ("restart", "--limit", "db1"), once(RESTART, do=end_run)

    def watch(line: str) -> bool:
        # Python sometimes misses the signal. Like an operator, send it again if the run continues.
        if lock_ids and ended_by == "Ctrl-C" and "TASK [" in line:
            with contextlib.suppress(ProcessLookupError):
                end_run()
        return reached(line)

    try:
        # After Ctrl-C, Ansible itself may end with a traceback.
        ended_run = operator.run(*restart, watch=watch)
    finally:
        host.check_output("systemctl start ssh")
    assert lock_ids and ended_run.rc != 0, ended_run.output
    operator.done(*restart, watch=once(RESTART, do=start_concurrent_run) if ended_by == "Ctrl-C" else None)
    assert len(concurrent_runs) == (ended_by == "Ctrl-C"), "the run ended too early"
    assert keys.lock() is None and keys.downtimes() == {}
    assert [entry["result"] for entry in keys.journal() if entry["operation"]["id"] == lock_ids[0]][0] in ("failed", "interrupted")
    cluster.assert_whole()


def test_check_mode_takes_no_lock_and_leaves_no_entry(operator: Operator, keys: Keys, running: Callable[[], Processes]) -> None:
    before, journal = running(), keys.journal()
    locks: list[Any] = []
    operator.done("restart", "--check", watch=lambda line: bool(line.startswith("TASK [") and locks.append(keys.lock())))
    assert len(locks) > 2 and set(map(str, locks)) == {"None"}
    assert keys.journal() == journal
    assert running() == before


def test_status_shows_the_journal(operator: Operator, cluster: Cluster, keys: Keys) -> None:
    output = operator.done("status").output
    assert "journal:" in output
    for entry in keys.journal()[-3:]:
        operation = entry["operation"]
        line = next(line for line in output.splitlines() if operation["since"] in line and operation["what"] in line)
        assert operation["who"] in line and operation["controller"] in line
        assert {"ok": " ok", "failed": "FAILED"}.get(entry["result"], entry["result"]) in line
    assert "mallory" not in output
    json_output = operator.done("status", extra={"horaedb_cluster_status_format": "json"}).output
    document = json.loads(json_output[json_output.index("{\n") : json_output.rindex("}\n", 0, json_output.index("PLAY RECAP")) + 1])
    assert {node["host"] for node in document["nodes"] if node["service"]["active"] and node["disk"]["free_bytes"]} == set(cluster.nodes)


def test_a_dead_host_is_reported_and_can_be_excluded(operator: Operator, cluster: Cluster, machines: Machines) -> None:
    """status.yml works although the host through which it reads the cluster is dead, and site.yml works without that host."""
    # If the leader died, status.yml could run during the election and correctly report no leader.
    cluster.move_leader("meta2")
    with machines.host_killed("meta1"):
        run = operator.run("status")
        operator.done("site", "--limit", "!meta1")
    assert run.rc != 0 and run.recap["meta1"]["unreachable"] == 1, run.output
    rows = [line.split() for line in run.output.splitlines()]
    assert any(words[:2] == ["member", "meta1"] and "healthy" not in words for words in rows), run.output
    for host in cluster.nodes:
        assert any(words[:2] == ["node", host] and "healthy" in words for words in rows), run.output
    until(cluster.problem, 60)
