"""site.yml applies a new configuration to a running cluster while clients read from it."""

from __future__ import annotations

import json
import pathlib
import re
import time
from collections.abc import Callable, Sequence
from functools import partial
from itertools import pairwise
from typing import Any

from conftest import Operator, Processes, secret_settings

from tests.support.cluster import Cluster
from tests.support.load import LONGEST_OUTAGE
from tests.support.rows import Rows
from tests.support.services import Restart, assert_in_turn, restarts
from tests.support.traffic import Reader, Samples, get, too_long


def restarted_processes(before: Processes, after: Processes) -> set[tuple[str, str]]:
    assert {place for place in before if before[place].generation != after[place].generation} == {
        place for place in before if before[place].pid != after[place].pid
    }, "a process was restarted unnecessarily, or not restarted although its generation changed"
    return {place for place in before if before[place].pid != after[place].pid}


def assert_one_at_a_time(reader: Reader, host_restarts: Sequence[Restart]) -> None:
    """Check that each host could be read again before the next one stopped, and that no outage was too long.
    A move of the leadership may interrupt all hosts at once.
    """
    assert_in_turn(host_restarts)
    outages = {restart.host: reader.outages(restart.host) for restart in host_restarts}
    print("outages: %s" % {host: ["%.1f s" % outage.seconds for outage in host_outages] for host, host_outages in outages.items()})
    assert too_long([outage.seconds for host_outages in outages.values() for outage in host_outages], LONGEST_OUTAGE) == [], outages
    for before, after in pairwise(host_restarts):
        overlap = max((outage.ended for outage in outages[before.host] if outage.began <= before.started), default=before.started) - after.stopping
        assert overlap <= 0, "%s was stopped %.1f s before %s could be read again" % (after.host, overlap, before.host)


def test_members_restart_one_at_a_time_with_the_leader_last(
    operator: Operator, cluster: Cluster, rows: Rows, on: Callable[[str], Any], processes: Callable[[], Processes]
) -> None:
    """The leadership moves before the leader is stopped, and no data node is restarted."""
    rows.write()
    leader = next(iter(cluster.members))
    cluster.move_leader(leader)  # the first in the inventory, so that the order isn't a coincidence
    before, began = processes(), time.monotonic()
    health = {host: partial(get, "http://%s:2379/health" % address, timeout=1) for host, address in cluster.members.items()}
    with Reader({**rows.readers(), **health}) as reader, Samples(cluster.leader) as leaders:
        operator.deploy(horaemeta_settings={"log": {"level": "warn"}})
    host_restarts = restarts(on, cluster.members, "horaemeta", began)
    assert {restart.host for restart in host_restarts} == set(cluster.members)
    assert host_restarts[-1].host == leader
    assert leaders.at(host_restarts[-1].stopping) not in (leader, None), "the leader was stopped before another member became the leader"
    assert_one_at_a_time(reader, host_restarts)
    for host in cluster.nodes:
        assert all(outage.seconds <= LONGEST_OUTAGE for outage in reader.outages(host)), reader.outages(host)
    assert restarted_processes(before, processes()) == {(host, "horaemeta") for host in cluster.members}
    rows.write()
    rows.assert_kept()


def test_the_plan_lists_the_restarts(operator: Operator, cluster: Cluster, processes: Callable[[], Processes]) -> None:
    """plan.yml reports the changes that site.yml would make, and changes nothing."""
    before = processes()
    run = operator.run(path="playbooks/plan.yml", horaedb_settings={**secret_settings(), "logger": {"level": "debug"}})
    assert run.rc == 0, run.output
    nodes = ", ".join(cluster.nodes)
    assert re.search("the configuration of horaedb on %s\n" % nodes, run.output), run.output
    assert re.search("restart data nodes.*%s" % nodes, run.output) and "restart members" not in run.output
    assert processes() == before


def test_the_status_reports_drift(
    operator: Operator, cluster: Cluster, on: Callable[[str], Any], tmp_path: pathlib.Path
) -> None:
    """status.yml reports exactly the changes that weren't deployed, and changes no host.
    A host that can't be compared doesn't hide the results of the others.
    """
    options = {"horaedb_cluster_status_drift": True, "horaedb_cluster_status_fail": "never"}
    host_without_binary, *others = cluster.nodes
    missing_binary = {host_without_binary: {"horaedb_binary": "/nonexistent/horaedb-server"}}
    run = operator.run(path="playbooks/status.yml", hosts=missing_binary, **options, horaedb_settings={**secret_settings(), "logger": {"level": "debug"}})
    assert run.rc == 0, run.output
    assert re.search("warning  %s: horaedb .*compared" % host_without_binary, run.output), run.output
    for host in others:
        assert re.search("warning  %s: .*configuration .*horaedb" % host, run.output), run.output
        assert not on(host).file("/opt/horaedb/staged").exists
    # Check mode gives the same result, because status.yml changes nothing.
    check_run = operator.run("--check", path="playbooks/status.yml", **options, horaedb_cluster_status_file=str(tmp_path / "status.json"))
    assert check_run.rc == 0 and "differs from the inventory" not in check_run.output and "didn't run" not in check_run.output, check_run.output
    assert json.loads((tmp_path / "status.json").read_text())["drift"] == []


def test_data_nodes_restart_one_at_a_time_without_losing_a_table(
    operator: Operator, cluster: Cluster, rows: Rows, on: Callable[[str], Any], processes: Callable[[], Processes]
) -> None:
    """No data node is down for too long, no shard or row is lost, and no member is restarted."""
    rows.write()
    view, before, began = cluster.assert_whole(), processes(), time.monotonic()
    with Reader(rows.readers()) as reader:
        operator.deploy(horaedb_settings={**secret_settings(), "logger": {"level": "debug"}})
    host_restarts = restarts(on, cluster.nodes, "horaedb", began)
    assert {restart.host for restart in host_restarts} == set(cluster.nodes)
    assert_one_at_a_time(reader, host_restarts)
    assert restarted_processes(before, processes()) == {(host, "horaedb") for host in cluster.nodes}
    assert cluster.assert_whole() == view
    rows.write()
    rows.assert_kept()


def test_a_second_run_changes_nothing(operator: Operator, processes: Callable[[], Processes]) -> None:
    before = processes()
    assert operator.deploy().changed == 0
    assert processes() == before
