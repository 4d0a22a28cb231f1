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
PATIENCE = {"horaemeta_ready_timeout": 20, "horaedb_ready_timeout": 15}


def fail(operator: Operator, hosts: Mapping[str, Mapping[str, object]]) -> Run:
    run = operator.run(hosts=hosts)
    assert run.rc != 0, "what can't work was taken for good:\n" + run.output
    assert "Traceback" not in run.output
    return run


def failed_on(run: Run) -> list[str]:
    return [host for host, counts in run.recap.items() if counts["failed"]]


def assert_put_back(host: str, unit: str, before: Processes, after: Processes) -> None:
    """Check that only this process was replaced, and that it runs the previous generation."""
    assert {place for place in before if before[place].pid != after[place].pid} == {(host, unit)}
    assert after[host, unit].generation == before[host, unit].generation


def assert_the_good_configuration_is_green(operator: Operator, before: Processes, processes: Callable[[], Processes]) -> None:
    """Check that the good configuration deploys without restarting a process."""
    operator.deploy()
    assert processes() == before


def test_a_configuration_that_never_gets_ready(operator: Operator, cluster: Cluster, rows: Rows, processes: Callable[[], Processes]) -> None:
    """The first member returns to its old generation, the next member isn't changed, and no shard is lost."""
    # The file is valid, but etcd has only one millisecond to start, so HoraeMeta gives up each time.
    bad_settings = {"horaemeta_settings": {"etcd-start-timeout-ms": 1}}
    first = next(host for host in cluster.members if host != cluster.leader())
    assert_taken_back(operator, cluster, rows, processes, "horaemeta", first, dict.fromkeys(cluster.members, bad_settings), "start etcd server timeout")


def test_a_binary_that_never_gets_ready(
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
    mute, first = {"horaedb_binary": broken("mute", "horaedb-server")}, next(iter(cluster.nodes))
    run = assert_taken_back(operator, cluster, rows, processes, "horaedb", first, dict.fromkeys(cluster.nodes, mute), "Server is starting")
    assert re.search(r"^  data node %s " % first, run.output, re.MULTILINE), run.output


def assert_taken_back(
    operator: Operator,
    cluster: Cluster,
    rows: Rows,
    processes: Callable[[], Processes],
    unit: str,
    first: str,
    hosts: Mapping[str, Mapping[str, object]],
    last_words: str,
) -> Run:
    rows.write()
    view, before = cluster.assert_whole(), processes()
    run = fail(operator, {host: {**PATIENCE, **variables} for host, variables in hosts.items()})
    assert failed_on(run) == [first]
    assert last_words in run.output
    after = processes()
    assert_put_back(first, unit, before, after)
    assert cluster.assert_whole() == view
    rows.assert_kept()
    assert_the_good_configuration_is_green(operator, after, processes)
    return run
