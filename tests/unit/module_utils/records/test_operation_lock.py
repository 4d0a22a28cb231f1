"""The lock, the journal, the downtime records and the assignment record, in a real etcd."""

from __future__ import annotations

import contextlib
import json
import pathlib
import socket
import threading
import time
from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api import etcd as api_etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client, Unreachable
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment, downtime, journal, operation_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.records.assignment import Assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.records.journal import JournalEntry, Operation
from ansible_collections.horaedb.cluster.plugins.module_utils.records.operation_lock import OperationLock

from tests.support.brokers import free_port
from tests.unit.helpers.etcd_server import etcd, topology

ANN = Operation("aaaa", "restart.yml", "ann", "laptop", "2026-11-24T10:00:00Z", "laptop boot1", 100, "1")
BOB = Operation("bbbb", "site.yml --limit db1", "bob", "ci", "2026-11-24T10:05:00Z", "ci boot2", 200, "2")
# etcd's minimum lease; shorter leases are extended to it.
MIN_TTL = 2


@pytest.fixture(scope="module")
def port(tmp_path_factory: pytest.TempPathFactory) -> Iterator[int]:
    with etcd(tmp_path_factory.mktemp("etcd")) as client_port:
        yield client_port


@pytest.fixture
def cluster(port: int) -> Topology:
    """A topology whose first member is down. The keys of the previous test are deleted."""
    model = topology(free_port(), port)
    store = Etcd(model.members[1].etcd, Client(5))
    for key in store.range("/ansible/"):
        store.delete(key)
    return model


@pytest.fixture
def lock(cluster: Topology, tmp_path: pathlib.Path) -> OperationLock:
    return OperationLock(cluster, folder=str(tmp_path))


def entries_by_id(cluster: Topology) -> dict[str, JournalEntry]:
    return {entry.operation.id: entry for entry in journal.Journal(cluster).entries()}


def test_a_second_operation_is_refused_with_details_of_the_first(lock: OperationLock) -> None:
    """Two controllers must not work at once. The refusal names the playbook, user, host, start time and the option to break the lock."""
    lock.acquire_lock(ANN, has_leader=True)
    with pytest.raises(operation_lock.Held) as refused:
        lock.acquire_lock(BOB, has_leader=True)
    for word in ("restart.yml", "ann", "laptop", "2026-11-24T10:00:00Z", "horaedb_cluster_break_lock=aaaa", "10 minutes"):
        assert word in str(refused.value)
    assert refused.value.holder == ANN


def test_acquiring_the_lock_twice_keeps_the_first_journal_entry(lock: OperationLock, cluster: Topology) -> None:
    """A run must not be refused by its own lock, or add a second entry with another time."""
    lock.acquire_lock(ANN, has_leader=True)
    second_result = lock.acquire_lock(replace(ANN, since="2026-11-24T10:00:09Z"), has_leader=True)
    assert second_result == ANN
    assert len(journal.Journal(cluster).entries()) == 1


def test_a_lock_that_is_taken_over_stops_its_former_holder(lock: OperationLock, cluster: Topology) -> None:
    """A run must not continue to restart hosts after another run has taken over the cluster."""
    lock.acquire_lock(ANN, has_leader=True)
    lock.acquire_lock(BOB, has_leader=True, take_over=[ANN.id])
    with pytest.raises(operation_lock.Lost, match=r"site\.yml --limit db1 by bob on ci") as lost:
        lock.renew_lock(ANN, "restart db2")
    assert lost.value.holder == BOB
    lock.renew_lock(BOB, "restart db1")
    assert entries_by_id(cluster)[ANN.id].result == journal.INTERRUPTED
    assert entries_by_id(cluster)[ANN.id].steps == ()


def test_a_suspended_run_stops_if_another_run_has_finished_since(lock: OperationLock, cluster: Topology) -> None:
    """A laptop that wakes up must not roll the cluster back to yesterday's inventory."""
    lock.acquire_lock(ANN, has_leader=True)
    lock.acquire_lock(BOB, has_leader=True, take_over=[ANN.id])
    lock.release_lock(BOB, journal.OK, "", {}, {})
    with pytest.raises(operation_lock.Lost, match="another run has changed this cluster"):
        lock.renew_lock(ANN, "restart db2")
    with pytest.raises(operation_lock.Lost, match="another run has changed this cluster"):
        lock.release_lock(ANN, journal.OK, "", {}, {})
    assert operation_lock.EtcdLock(cluster, 5).holder() is None
    assert entries_by_id(cluster)[ANN.id].result == journal.INTERRUPTED


def test_a_takeover_with_another_id_is_refused(lock: OperationLock) -> None:
    """horaedb_cluster_break_lock must break only the lock that the operator has seen."""
    lock.acquire_lock(ANN, has_leader=True)
    with pytest.raises(operation_lock.Held):
        lock.acquire_lock(BOB, has_leader=True, take_over=["cccc"])


def test_the_lock_of_a_dead_controller_expires(lock: OperationLock, cluster: Topology) -> None:
    """Without a lease on the key, a dead controller would block the cluster permanently."""
    lock.acquire_lock(ANN, has_leader=True, ttl=MIN_TTL)
    deadline = time.monotonic() + 15
    while True:
        try:
            lock.acquire_lock(BOB, has_leader=True)
            break
        except operation_lock.Held:
            assert time.monotonic() < deadline, "the lock didn't expire"
            time.sleep(0.2)
    assert entries_by_id(cluster)[ANN.id].result == journal.INTERRUPTED


def test_a_step_renews_the_lock_and_can_extend_its_ttl(lock: OperationLock, cluster: Topology) -> None:
    """A long rolling restart must not lose its lock halfway, and a reboot needs a longer lease."""
    lock.acquire_lock(ANN, has_leader=True, ttl=MIN_TTL)
    began = time.monotonic()
    while time.monotonic() < began + 2 * MIN_TTL:
        lock.renew_lock(ANN, "restart meta1", ttl=MIN_TTL)
        time.sleep(0.3)
    lock.renew_lock(ANN, "reboot db1", ttl=60)
    store = Etcd(cluster.members[1].etcd, Client(5))
    assert store.time_to_live(store.get(operation_lock.key(cluster.cluster)).lease)[1] == 60
    with pytest.raises(operation_lock.Held):
        lock.acquire_lock(BOB, has_leader=True)


def test_an_expired_lock_is_reacquired_if_no_other_run_took_it(lock: OperationLock, cluster: Topology) -> None:
    """A slow step must not fail the rest of the run if no other run has used the cluster."""
    lock.acquire_lock(ANN, has_leader=True)
    operation_lock.EtcdLock(cluster, 5).release(ANN)
    lock.renew_lock(ANN, "restart db1")
    with pytest.raises(operation_lock.Held):
        lock.acquire_lock(BOB, has_leader=True)


def test_a_finished_operation_records_steps_and_versions_and_frees_the_lock(lock: OperationLock, cluster: Topology) -> None:
    lock.acquire_lock(ANN, has_leader=True)
    lock.renew_lock(ANN, "restart db1")
    lock.renew_lock(ANN, "restart db2")
    before = {"db1": {"horaedb": {"version": "2.1.0", "generation": "old"}}}
    after = {"db1": {"horaedb": {"version": "2.2.0", "generation": "new"}}}
    lock.release_lock(ANN, journal.OK, "", before, after)
    entry = entries_by_id(cluster)[ANN.id]
    assert (entry.result, entry.before, entry.after) == (journal.OK, before, after)
    assert [step.name for step in entry.steps] == ["restart db1", "restart db2"]
    assert all(step.seconds is not None for step in entry.steps)
    assert "    horaedb 2.1.0 -> 2.2.0 on db1" in entry.lines()
    lock.acquire_lock(BOB, has_leader=True)


def test_a_failed_operation_records_the_step_that_failed(lock: OperationLock, cluster: Topology) -> None:
    lock.acquire_lock(ANN, has_leader=True)
    lock.renew_lock(ANN, "restart db1")
    lock.release_lock(ANN, journal.FAILED, "db1: it crashed\nlast words", {}, {})
    entry = entries_by_id(cluster)[ANN.id]
    assert entry.steps[-1].seconds is None
    lines = entry.lines()
    assert "FAILED during: restart db1" in lines[0]
    assert lines[-1] == "    db1: it crashed"


def test_a_refused_operation_leaves_no_lock_and_no_journal_entry(lock: OperationLock, cluster: Topology) -> None:
    """A run that preflight refused has changed nothing, and must not block the next run."""
    lock.acquire_lock(ANN, has_leader=True)
    lock.release_unused_lock(ANN)
    assert journal.Journal(cluster).entries() == []
    lock.acquire_lock(BOB, has_leader=True)


def test_journal_times_come_from_the_clock_of_the_controller(lock: OperationLock, cluster: Topology, tmp_path: pathlib.Path) -> None:
    """A step may begin on one host and end on another, and their clocks may be minutes apart."""
    end_clock = journal.clock("2026-11-24T10:00:10Z")
    operation = lock.acquire_lock(ANN, has_leader=True)
    OperationLock(cluster, now=journal.clock("2026-11-24T10:00:07Z"), folder=str(tmp_path)).renew_lock(operation, "restart db1")
    OperationLock(cluster, now=end_clock, folder=str(tmp_path)).release_lock(operation, journal.OK, "", {}, {})
    entry = entries_by_id(cluster)["aaaa"]
    assert entry.steps[0].began == "2026-11-24T10:00:07Z" and 3 <= (entry.steps[0].seconds or 0) < 13
    assert "2026-11-24T10:00:00Z" < str(entry.ended) < "2026-11-24T10:01:00Z"
    with pytest.raises(ValueError, match="now .*yesterday"):
        journal.clock("yesterday")


def test_the_journal_drops_its_oldest_entries_at_the_size_limit(lock: OperationLock, cluster: Topology) -> None:
    store = Etcd(cluster.members[1].etcd, Client(5))
    first = journal.time_of("2026-01-01T00:00:00Z")
    for number in range(journal.KEPT + 10):
        old = replace(BOB, since=journal.text_of(first + timedelta(hours=number)), id="old%d" % number)
        store.put(journal.key(cluster.cluster, old), JournalEntry(old, journal.OK).to_json())
    lock.acquire_lock(ANN, has_leader=True)
    kept = journal.Journal(cluster).entries()
    assert len(kept) == journal.KEPT
    assert kept[-1].operation == ANN
    assert kept[0].operation.id == "old11"
    # Preflight may acquire the lock several times for one operation.
    lock.acquire_lock(ANN, has_leader=True)
    assert journal.Journal(cluster).entries() == kept


def test_status_reports_the_current_operation_and_the_journal(lock: OperationLock, cluster: Topology) -> None:
    lock.acquire_lock(BOB, has_leader=True)
    lock.release_lock(BOB, journal.OK, "", {}, {})
    lock.acquire_lock(replace(ANN, since="2026-11-24T11:00:00Z"), has_leader=True)
    status = operation_lock.status(cluster, 5, 10)
    assert (status["operation"]["what"], status["operation"]["who"]) == ("restart.yml", "ann")
    assert [(entry["operation"]["who"], entry["result"]) for entry in status["journal"]] == [("bob", "ok"), ("ann", "running")]


def test_status_is_empty_if_no_member_responds() -> None:
    """status.yml must not fail while the members are down, when it is needed most."""
    assert operation_lock.status(topology(free_port()), 1, 10) == {"operation": None, "journal": [], "snapshot": None}


@pytest.mark.parametrize(("known_unreachable", "expected_connections"), [(False, 1), (True, 0)])
def test_a_member_known_to_be_unreachable_is_queried_last(port: int, known_unreachable: bool, expected_connections: int) -> None:
    """Waiting for a silent member on every request made status.yml take 8 s longer, just when an operator is looking for a fault."""
    with socket.create_server(("127.0.0.1", 0)) as silent_server:
        cluster = topology(silent_server.getsockname()[1], port)
        operation_lock.status(cluster, 0.5, 10, [cluster.members[0].host] if known_unreachable else [])
        silent_server.setblocking(False)
        connections = 0
        with contextlib.suppress(BlockingIOError):
            while True:
                silent_server.accept()[0].close()
                connections += 1
    assert connections == expected_connections


# Until the cluster exists, the lock is a file on the host.


def test_without_a_cluster_a_file_is_the_lock(lock: OperationLock) -> None:
    """Two first deployments must not run on the same hosts at once."""
    lock.acquire_lock(ANN, has_leader=False)
    with pytest.raises(operation_lock.Held, match="restart.yml by ann on laptop"):
        lock.acquire_lock(BOB, has_leader=False)
    assert lock.acquire_lock(replace(ANN, since="later"), has_leader=False) == ANN
    lock.acquire_lock(BOB, has_leader=False, take_over=[ANN.id])


def test_the_run_that_creates_the_cluster_keeps_the_lock_until_it_ends(lock: OperationLock) -> None:
    """A second run must not start between the creation of the cluster and the end of the first run."""
    lock.acquire_lock(ANN, has_leader=False)
    with pytest.raises(operation_lock.Held):
        lock.acquire_lock(BOB, has_leader=True)
    lock.renew_lock(ANN, "prove")
    lock.release_lock(ANN, journal.OK, "", {}, {})
    lock.acquire_lock(BOB, has_leader=True)


def test_a_restore_has_one_journal_entry(lock: OperationLock, cluster: Topology) -> None:
    """If the lock in the restored etcd got a new start time, its journal entry would stay open forever."""
    lock.acquire_lock(ANN, has_leader=False)
    lock.acquire_lock(replace(ANN, since="2026-11-24T10:01:30Z"), has_leader=True)
    lock.release_lock(ANN, journal.OK, "", {}, {})
    assert [(entry.operation, entry.result) for entry in journal.Journal(cluster).entries()] == [(ANN, journal.OK)]


class RestartingMember:
    """A member's client port that refuses connections for a moment, as during a restart by systemd. The port stays bound, so that no other process takes it."""

    def __init__(self, etcd_port: int, seconds: float) -> None:
        bound_socket = socket.socket()
        bound_socket.bind(("127.0.0.1", 0))
        self.port = bound_socket.getsockname()[1]
        upstream = "http://127.0.0.1:%d" % etcd_port

        class Relay(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                answer = Client(5).call("POST", upstream + self.path, body)
                self.send_response(answer.status)
                self.end_headers()
                self.wfile.write(answer.body)

            def log_message(self, *_: object) -> None:
                pass

        def listen() -> None:
            time.sleep(seconds)
            self.server = ThreadingHTTPServer(bound_socket.getsockname(), Relay, bind_and_activate=False)
            self.server.socket.close()
            self.server.socket = bound_socket
            self.server.server_activate()
            self.server.serve_forever(0.02)

        self._thread = threading.Thread(target=listen, daemon=True)
        self._thread.start()

    def stop(self) -> None:
        self.server.shutdown()
        self.server.server_close()
        self._thread.join()


@pytest.mark.parametrize("action", ["begin", "step", "end", "drop", "downtime"])
def test_lock_and_downtime_calls_wait_for_a_restarting_member(cluster: Topology, port: int, tmp_path: pathlib.Path, action: str) -> None:
    """The restart of a single member, or the reboot of the only host, must not end an operation at its next step."""
    first_lock = OperationLock(cluster, folder=str(tmp_path))
    if action != "begin":
        first_lock.acquire_lock(ANN, has_leader=True)
    member = RestartingMember(port, 1.2)
    single_member = topology(member.port)
    lock = OperationLock(single_member, 2, folder=str(tmp_path))
    began = time.monotonic()
    if action == "begin":
        lock.acquire_lock(ANN, has_leader=True)
    elif action == "step":
        lock.renew_lock(ANN, "reboot db1")
    elif action == "end":
        assert lock.release_lock(ANN, journal.OK, "", {}, {})
    elif action == "drop":
        lock.release_unused_lock(ANN)
    else:
        downtime.change(single_member, "db1", downtime.Downtime("2026-11-24T10:00:00Z", "ann"), 2)
    assert 1 < time.monotonic() - began < 5
    member.stop()


@pytest.mark.parametrize("result", [journal.OK, journal.FAILED])
def test_the_wait_for_an_unreachable_etcd_is_limited(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path, result: str) -> None:
    monkeypatch.setattr(api_etcd, "PATIENCE", 1.5)
    lock = OperationLock(topology(free_port()), 1, folder=str(tmp_path))
    began = time.monotonic()
    with pytest.raises(CallFailed):
        lock.release_lock(ANN, result, "", {}, {})
    assert 0.9 < time.monotonic() - began < 4


def test_the_lock_file_is_released_if_no_cluster_responds(tmp_path: pathlib.Path) -> None:
    """A first deployment that failed before the cluster existed must not block other runs for ten minutes."""
    lock = OperationLock(topology(free_port()), 1, folder=str(tmp_path))
    lock.acquire_lock(ANN, has_leader=False)
    began = time.monotonic()
    with pytest.raises(CallFailed):
        lock.release_lock(ANN, journal.FAILED, "meta1: it crashed", {}, {})
    assert time.monotonic() - began < 2, "the release must not wait for a cluster that never existed"
    lock.acquire_lock(BOB, has_leader=False)


def test_an_expired_or_half_written_lock_file_can_be_taken(tmp_path: pathlib.Path) -> None:
    """A dead controller's file must not block a first deployment beyond its TTL, nor a truncated file permanently."""
    clock = [1000.0]
    lock = operation_lock.FileLock("default/cluster", str(tmp_path), lambda: clock[0])
    lock.take(ANN, 600)
    [path] = tmp_path.iterdir()
    clock[0] += 599
    with pytest.raises(operation_lock.Held):
        lock.take(BOB, 600)
    clock[0] += 2
    lock.take(BOB, 600)
    path.write_text('{"id": "bb')
    lock.take(ANN, 600)
    lock.release(BOB)
    with pytest.raises(operation_lock.Held):
        lock.take(BOB, 600)
    lock.release(ANN)
    assert not path.exists(), "a run that was refused leaves nothing on the host"
    lock.take(BOB, 600)


# Downtimes


def test_a_downtime_keeps_its_start_time_until_it_ends(cluster: Topology) -> None:
    """Beginning a downtime again must not make the outage look shorter, and ending it must remove the record."""
    first, later = downtime.Downtime("2026-11-24T10:00:00Z", "ann"), downtime.Downtime("2026-11-24T11:00:00Z", "bob")
    assert downtime.change(cluster, "db1", first) is None
    assert downtime.change(cluster, "db1", later) == first
    assert downtime.read_downtime(cluster, "db1") == first
    downtime.change(cluster, "db2", later)
    assert downtime.change(cluster, "db1", None) == first
    assert downtime.read_downtime(cluster, "db1") is None
    assert downtime.read_downtime(cluster, "db2") == later
    assert downtime.change(cluster, "db1", None) is None


def test_the_failure_epilogue_reports_the_versions_and_the_next_step() -> None:
    before = {host: {"horaedb": {"version": "2.1.0", "generation": "old"}} for host in ("db1", "db2")}
    after = {**before, "db1": {"horaedb": {"version": "2.2.0", "generation": "new"}}}
    text = journal.epilogue(ANN, "db2: not ready\nits last words", before, after)
    assert "restart.yml stopped: db2: not ready\n" in text
    assert "horaedb 2.1.0 -> 2.2.0 on db1" in text
    assert "horaedb 2.1.0 on db2" in text
    assert "horaedb.cluster.status" in text
    assert "run the playbook again" in text


def test_the_epilogue_prints_a_heading_with_its_first_detail() -> None:
    """The heading alone doesn't show what isn't ready."""
    text = journal.epilogue(ANN, "db2: cluster c isn't ready after waiting 60 s:\n  member meta2 doesn't answer\n  more", {}, {})
    assert "restart.yml stopped: db2: cluster c isn't ready after waiting 60 s: member meta2 doesn't answer\n" in text


def test_hosts_with_the_same_change_share_a_line() -> None:
    """A hundred hosts must not produce a hundred lines. A configuration change must be distinguishable from a new version."""

    def daemon(version: str, generation: str) -> dict[str, str]:
        return {"version": "HoraeDB Server\nHoraeDB version: horaedb-server %s (simulator)" % version, "generation": generation}

    before = {"db%d" % n: {"horaedb": daemon("2.1.0", "a%d" % n)} for n in (1, 2, 3)}
    after = {
        "db1": {"horaedb": daemon("2.2.0", "b1"), "meta_proxy": {"version": "", "generation": "p1"}},
        "db2": {"horaedb": daemon("2.2.0", "b2")},
        "db3": {"horaedb": daemon("2.1.0", "b3")},
    }
    assert journal.changes(before, after) == [
        "horaedb 2.1.0 -> 2.2.0 on db1, db2",
        "meta_proxy, new on db1",
        "horaedb 2.1.0, new configuration on db3",
    ]
    assert journal.changes(after, after) == []


def test_a_record_write_succeeds_although_its_response_was_lost(cluster: Topology, monkeypatch: pytest.MonkeyPatch) -> None:
    """A run must not mistake its own write for a change by another run."""
    original_replace, lost = Etcd.replace, []

    def replace_and_lose_response(self: Etcd, *arguments: object) -> bool:
        replaced = original_replace(self, *arguments)  # type: ignore[arg-type]
        if not lost:
            lost.append(replaced)
            raise Unreachable("etcd", "the answer was lost")
        return replaced

    monkeypatch.setattr(Etcd, "replace", replace_and_lose_response)
    ours, theirs = (Assignment(cluster.cluster, "static", {0: node}, (node,)) for node in ("db1:8831", "db2:8831"))
    assert assignment.write(cluster, ours, 0, 1) and lost == [True]
    assert not assignment.write(cluster, theirs, 0, 1)


def test_a_build_without_a_version_is_named_by_its_digest():
    after = {"m1": {"horaemeta": {"generation": "a", "version": "HoraeMeta Server, no version in the build (sha256 3fd3a1b2c4d5)"}}}
    assert journal.changes({}, after) == ["horaemeta (sha256 3fd3a1b2c4d5), new on m1"]
