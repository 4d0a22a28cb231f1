"""The cost of a run: modules executed on hosts, and time compared with the minimum."""

from __future__ import annotations

import os
from collections import Counter
from pathlib import Path

import pytest
from conftest import MEMBER_UNITS, NODE_UNITS, Operator

from tests.support.cluster import Cluster
from tests.support.floor import FIRST, Floor

DAEMON = "horaedb.cluster.daemon"
# The module that locks the cluster and reads it, and the final check, which also writes the record and the journal.
CLUSTER_MODULES = {"horaedb.cluster.operation": 1, "horaedb.cluster.cluster_ready": 1}
# Tasks on all six hosts together, including skipped ones: each starts a process on the controller.
TASKS = 33
MAX_RATIO = 2.5
ROUNDS = 10


def daemons_on(cluster: Cluster) -> dict[str, int]:
    return dict.fromkeys(cluster.members, len(MEMBER_UNITS)) | dict.fromkeys(cluster.nodes, len(NODE_UNITS))


def assert_within_budget(executions: Counter[tuple[str, str]], minimum: int, maximum: int, cluster: Cluster) -> None:
    """Check the number of executions per daemon on each host, and that two ran for the whole cluster."""
    for host, daemons in daemons_on(cluster).items():
        assert minimum * daemons <= executions[host, DAEMON] <= maximum * daemons, (host, executions)
    others = Counter(module for (_host, module), count in executions.items() for _ in range(count) if module != DAEMON)
    assert others == CLUSTER_MODULES, executions


def test_the_first_deployment_is_within_its_budget(cluster: Cluster) -> None:
    """The budget is three modules per daemon and two for the cluster. The test counts the modules of converge."""
    logs = sorted(Path(os.environ["HORAE_COUNT"]).glob("executions-*"))
    runs = [Counter(tuple(line.split(" ", 1)) for line in log.read_text().splitlines()) for log in logs]
    first_run = next(run for run in runs if run["meta1", DAEMON])
    print(first_run)
    assert_within_budget(first_run, 1, 3, cluster)


def test_a_run_without_changes_is_within_its_budget(cluster: Cluster, operator: Operator) -> None:
    """The budget is no module for a daemon, two for the cluster, and TASKS tasks."""
    run = operator.deploy()
    assert run.changed == 0 and run.output.count("\nSuccess: ") == 1, run.output
    assert_within_budget(run.executions, 0, 0, cluster)
    tasks = {host: counts["ok"] + counts["skipped"] for host, counts in run.recap.items()}
    assert sum(tasks.values()) <= TASKS, tasks


def test_the_status_needs_no_module(operator: Operator) -> None:
    """Sending a module to a host would take half a second more."""
    run = operator.run(path="playbooks/status.yml", horaedb_cluster_status_fail="never")
    assert run.rc == 0 and not run.executions, (run.executions, run.output)


@pytest.mark.only_with("HORAE_SECONDS")
def test_a_run_without_changes_is_close_to_the_minimum_time(
    cluster: Cluster, inventory: Path, operator: Operator, tmp_path_factory: pytest.TempPathFactory
) -> None:
    """Without changes, site.yml takes at most 2.5 times the minimum."""
    floor = Floor(cluster, inventory, tmp_path_factory.mktemp("ssh"))
    floors, seconds = [], []
    for _number in range(ROUNDS):
        floors.append(floor.seconds())
        seconds.append(operator.deploy(FIRST).seconds)
    ratio = min(seconds) / min(floors)
    print("no-op of site.yml %.1f s, floor %.1f s: %.2f times" % (min(seconds), min(floors), ratio))
    assert ratio <= MAX_RATIO, "site.yml took %s s, the floor script %s s" % (seconds, floors)
