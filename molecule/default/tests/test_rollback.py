"""A failed change is rolled back on its host and doesn't reach the next one."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping

import pytest
from conftest import Operator, Processes

from tests.support.cluster import Cluster
from tests.support.playbook import Run
from tests.support.rows import Rows

# Three times the duration of a successful start, so that a failing one doesn't take the whole 60 or 90 s.
SHORT_TIMEOUTS = {"horaemeta_ready_timeout": 20, "horaedb_ready_timeout": 15}


def run_expecting_failure(operator: Operator, hosts: Mapping[str, Mapping[str, object]]) -> Run:
    run = operator.run(hosts=hosts)
    assert run.rc != 0, "the run succeeded despite the broken change:\n" + run.output
    assert "Traceback" not in run.output
    return run


def failed_hosts(run: Run) -> list[str]:
    return [host for host, counts in run.recap.items() if counts["failed"]]


def assert_previous_generation(host: str, unit: str, before: Processes, after: Processes) -> None:
    """Check that only this process was replaced, and that it runs the previous generation."""
    assert {place for place in before if before[place].pid != after[place].pid} == {(host, unit)}
    assert after[host, unit].generation == before[host, unit].generation


def assert_redeployment_restarts_nothing(operator: Operator, before: Processes, processes: Callable[[], Processes]) -> None:
    """Check that the good configuration deploys without restarting a process."""
    operator.deploy()
    assert processes() == before


def test_a_configuration_that_never_gets_ready_is_rolled_back(operator: Operator, cluster: Cluster, rows: Rows, processes: Callable[[], Processes]) -> None:
    """The first member returns to its old generation, the next member isn't changed, and no shard is lost."""
    # The file is valid, but etcd has only one millisecond to start, so HoraeMeta gives up each time.
    bad_settings = {"horaemeta_settings": {"etcd-start-timeout-ms": 1}}
    first = next(host for host in cluster.members if host != cluster.leader())
    assert_rolled_back(operator, cluster, rows, processes, "horaemeta", first, dict.fromkeys(cluster.members, bad_settings), "start etcd server timeout")


def test_a_binary_that_never_gets_ready_is_rolled_back(
    operator: Operator,
    cluster: Cluster,
    rows: Rows,
    processes: Callable[[], Processes],
    broken: Callable[[str, str], str],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """A daemon that runs but never answers is rolled back and reaches no second host. `operations` tests a daemon that crashes.
    The progress output names the data node that the run is waiting for.
    """
    for name, value in {"ANSIBLE_CALLBACKS_ENABLED": "horaedb.cluster.progress", "HORAEDB_PROGRESS_EVERY": "2", "HORAEDB_PROGRESS_MISSING": "3"}.items():
        monkeypatch.setenv(name, value)
    unresponsive_binary, first = {"horaedb_binary": broken("mute", "horaedb-server")}, next(iter(cluster.nodes))
    run = assert_rolled_back(operator, cluster, rows, processes, "horaedb", first, dict.fromkeys(cluster.nodes, unresponsive_binary), "Server is starting")
    assert re.search(r"^  data node %s " % first, run.output, re.MULTILINE), run.output


def assert_rolled_back(
    operator: Operator,
    cluster: Cluster,
    rows: Rows,
    processes: Callable[[], Processes],
    unit: str,
    first: str,
    hosts: Mapping[str, Mapping[str, object]],
    log_message: str,
) -> Run:
    rows.write()
    view, before = cluster.assert_whole(), processes()
    run = run_expecting_failure(operator, {host: {**SHORT_TIMEOUTS, **variables} for host, variables in hosts.items()})
    assert failed_hosts(run) == [first]
    assert log_message in run.output
    after = processes()
    assert_previous_generation(first, unit, before, after)
    assert cluster.assert_whole() == view
    rows.assert_kept()
    assert_redeployment_restarts_nothing(operator, after, processes)
    return run
