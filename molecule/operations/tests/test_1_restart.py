"""restart.yml: the whole cluster, single hosts, and cases in which it must be refused."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.support import hangs
from tests.support.cluster import Cluster, until
from tests.support.keys import Keys
from tests.support.load import FAILED_READS_AT_A_MOVE, LONGEST_OUTAGE, Load, Phase
from tests.support.machines import Machines
from tests.support.operator import Operator, Processes, once
from tests.support.services import assert_in_turn, restarts

UNITS = {"meta2": "horaemeta", "db2": "horaedb"}
CHANGE = {"horaedb_settings": {"query_engine": {"read_parallelism": 7}}}


def restarted_processes(before: Processes, after: Processes) -> set[tuple[str, str]]:
    """Return the restarted processes. With random hangs, members are ignored, because resolving a hang restarts them."""
    return {place for place in before if before[place].pid != after[place].pid and not (hangs.CHANCE and place[1] == "horaemeta")}


def test_all_six_hosts_are_restarted_one_at_a_time(
    operator: Operator, cluster: Cluster, load: Load, keys: Keys, on: Callable[[str], Any], running: Callable[[], Processes]
) -> None:
    """The leader is the last member and stops after the leadership has moved. No host is down for too long, and no shard is lost."""
    leader = next(iter(cluster.members))
    cluster.move_leader(leader)  # the first in the inventory, so that the order isn't a coincidence
    view, before, began = cluster.assert_whole(), running(), time.monotonic()
    with load.phase("`restart.yml`, all six hosts") as phase:
        operator.done("restart")
    assert_order(cluster, on, phase, leader, began)
    phase.assert_one_at_a_time(LONGEST_OUTAGE)
    # The leadership moves only before the leader stops.
    phase.assert_moved(1, FAILED_READS_AT_A_MOVE)
    assert {place for place in restarted_processes(before, running()) if place[1] in ("horaemeta", "horaedb")} == {
        *((host, "horaemeta") for host in cluster.members if not hangs.CHANCE),
        *((host, "horaedb") for host in cluster.nodes),
    }
    assert cluster.assert_whole() == view
    entry = keys.journal()[-1]
    assert entry["operation"]["what"].startswith("restart") and entry["result"] == "ok", entry
    assert len(entry["steps"]) >= len(cluster.members) + len(cluster.nodes) and all(step["seconds"] is not None for step in entry["steps"])


def assert_order(cluster: Cluster, on: Callable[[str], Any], phase: Phase, leader: str, began: float) -> None:
    """Check that hosts restart one at a time, the leader as the last member. With random hangs the order isn't fixed."""
    if hangs.CHANCE:
        return
    members, nodes = restarts(on, cluster.members, "horaemeta", began), restarts(on, cluster.nodes, "horaedb", began)
    assert {restart.host for restart in members} == set(cluster.members) and {restart.host for restart in nodes} == set(cluster.nodes)
    assert members[-1].host == leader
    assert max(restart.started for restart in members) < min(restart.stopping for restart in nodes), "a data node was stopped before all members had restarted"
    assert_in_turn([*members, *nodes])
    leading_times = [at for at, host in phase.leaders if host == leader and at < members[-1].stopping]
    assert leading_times and any(leading_times[-1] < at < members[-1].stopping and host for at, host in phase.leaders), (
        "the leader was stopped before another member became the leader"
    )


def test_only_the_selected_hosts_are_restarted(
    operator: Operator, cluster: Cluster, load: Load, machines: Machines, running: Callable[[], Processes], tmp_path: Path
) -> None:
    """Only the hosts in --limit are restarted, and the hooks run before and after each restart."""
    view, before = cluster.assert_whole(), running()
    hooks = {hook: str(tmp_path / hook) for hook in ("before_host", "after_host")}
    for hook, path in hooks.items():
        command = "systemctl show -P MainPID {{ unit[inventory_hostname] }} > /run/%s" % hook
        Path(path).write_text("- ansible.builtin.shell: %s\n  vars: {unit: %s}\n" % (command, UNITS))
    with load.phase("`restart.yml --limit meta2,db2`") as phase:
        run = operator.done("restart", "--limit", "meta2,db2", extra={"horaedb_cluster_hooks": hooks, "horaedb_cluster_pause": 1})
    assert run.output.count("Pausing for 1 seconds") == 1, "expected exactly one pause, between the two hosts"
    after = running()
    for host, unit in UNITS.items():
        pids = [int(machines.on(host).file("/run/" + hook).content_string) for hook in hooks]
        assert pids[0] == before[host, unit].pid != pids[1] == after[host, unit].pid
    assert restarted_processes(before, after) == {("db2", "horaedb"), *([] if hangs.CHANCE else [("meta2", "horaemeta")])}
    phase.assert_one_at_a_time(LONGEST_OUTAGE)
    assert cluster.assert_whole() == view


def test_a_failing_hook_prevents_the_restart(
    operator: Operator, cluster: Cluster, machines: Machines, running: Callable[[], Processes], tmp_path: Path
) -> None:
    """The host isn't restarted, and the failure hook runs."""
    before, drain, page = running(), tmp_path / "drain.yml", tmp_path / "page.yml"
    drain.write_text("- ansible.builtin.fail: {msg: still in use}\n")
    page.write_text("- ansible.builtin.copy: {content: '{{ horaedb_cluster_failure }}', dest: /run/paged, mode: '0600'}\n")
    hooks = {"horaedb_cluster_hooks": {"before_host": str(drain), "failure": str(page)}}
    operator.refused("restart", "--limit", "db1,db2", extra=hooks, expect=("still in use",))
    assert running() == before
    assert "still in use" in machines.on("db1").file("/run/paged").content_string
    cluster.assert_whole()


def test_restart_and_downtime_refuse_pending_changes(
    operator: Operator, cluster: Cluster, keys: Keys, running: Callable[[], Processes]
) -> None:
    view, before = cluster.assert_whole(), running()
    operator.refused("restart", expect=("differs from the inventory", "HoraeDB", "configuration"), **CHANGE)
    begin = {"horaedb_downtime": "begin"}
    operator.refused("downtime", "--limit", "db1", extra=begin, expect=("db1", "differs from the inventory", "configuration"), **CHANGE)
    assert restarted_processes(before, running()) == set() and keys.downtimes() == {}
    assert cluster.assert_whole() == view
    # After the refusal, nothing of the change is left on the hosts.
    assert operator.done("site").changed == 0


@pytest.mark.parametrize(
    ("host", "unit", "play", "expect"),
    [("meta3", "horaemeta", "Restart the members", "get meta3 healthy first"), ("db3", "horaedb", "Restart the data nodes", "data node db3")],
)
def test_nothing_is_restarted_while_another_daemon_is_down(
    operator: Operator, cluster: Cluster, keys: Keys, machines: Machines, running: Callable[[], Processes], host: str, unit: str, play: str, expect: str
) -> None:
    """A restart checks the rest of the cluster first, so that it neither loses the quorum nor stops a second node."""
    view, before = cluster.assert_whole(), running()
    with contextlib.ExitStack() as stack:
        # A daemon that is down earlier is refused for another reason.
        stop = once("PLAY [" + play, do=lambda: stack.enter_context(machines.stopped(unit, host)))
        operator.refused("restart", "--limit", unit, extra={"operation_timeout": 25}, watch=stop, expect=(expect,))
        until(lambda: keys.differs(view), 15)
    # A data node that starts with almost expired shard locks panics once, so its process is read after it serves again.
    assert cluster.assert_whole(30) == view
    assert restarted_processes(before, running()) == {(host, unit)} - ({(host, "horaemeta")} if hangs.CHANCE else set())
