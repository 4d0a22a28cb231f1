"""downtime.yml: a data node is down for as long as its operator needs, and all hosts are rebooted."""

from __future__ import annotations

import re
import signal
import time
from collections.abc import Callable

from tests.support import hangs
from tests.support.cluster import SHARDS, Cluster, pass_time, until
from tests.support.keys import Keys
from tests.support.load import Load
from tests.support.machines import KEEPER, Machines
from tests.support.operator import Operator, Processes
from tests.support.traffic import Refused

BEGIN = {"horaedb_downtime": "begin"}
END = {"horaedb_downtime": "end"}
VERIFICATION = "PLAY [Test the cluster"
STOP_TASK = "Take the data node out of service"
# A container is back within seconds of its reboot; Ansible needs some time to notice. A real host takes minutes.
LONGEST_REBOOT = 40.0


def test_a_node_keeps_its_shards_during_a_long_downtime(
    operator: Operator, cluster: Cluster, load: Load, keys: Keys, machines: Machines, running: Callable[[], Processes], away: float
) -> None:
    """The leadership moves after the stop, no second node can be stopped, and the end waits for the shards."""
    view, before = cluster.assert_whole(), running()
    # The keepers would hide a step that the playbook omits.
    with load.phase("`downtime.yml`, db1 down for %g s" % away), machines.stopped(KEEPER, *cluster.members):
        operator.done("downtime", "--limit", "db1", extra=BEGIN)
        began = time.monotonic()
        assert not machines.runs("db1", "horaedb")
        assert not machines.on("db1").service("horaedb").is_enabled, "a reboot during the downtime would start HoraeDB, possibly on the wrong disk"
        assert set(keys.downtimes()) == {"db1"}
        # These commands must be refused. Their duration counts as part of the node's downtime.
        operator.refused("downtime", "--limit", "db2", extra=BEGIN, expect=("db1", "downtime"))
        operator.refused("restart", "--limit", "db3", expect=("db1", "downtime"))
        operator.done("downtime", "--limit", "db1", extra=BEGIN)
        # Check mode reports the steps, but neither executes them nor waits for their results.
        assert operator.done("downtime", "--limit", "db1", "--check", extra=END).seconds < 30
        assert not machines.runs("db1", "horaedb") and set(keys.downtimes()) == {"db1"}
        pass_time(away, since=began)
        assert set(cluster.view()) == SHARDS
        # Without keepers, a new leader that hangs would never recover.
        if not hangs.CHANCE:
            cluster.move_leader(next(host for host in cluster.members if host != cluster.leader()))
        assert cluster.view() == view
        run = operator.done("downtime", "--limit", "db1", extra=END)
    assert machines.on("db1").service("horaedb").is_enabled
    seconds = [float(digits) for digits in re.findall(r"out of service for (\d+) s", run.output)]
    assert seconds and away - 2 <= seconds[0] <= away + 120, run.output
    after = running()
    assert {place for place in before if after[place].pid != before[place].pid and place[1] not in (KEEPER, hangs.CHANCE and "horaemeta")} == {("db1", "horaedb")}
    assert cluster.assert_whole() == view


def test_a_node_waits_for_a_missing_member_and_survives_a_dead_controller(
    operator: Operator, cluster: Cluster, load: Load, machines: Machines, keys: Keys
) -> None:
    """The node isn't stopped while the leadership may have no successor, and the command runs only while the node is down."""
    view, state_file = cluster.assert_whole(), "/root/seen-by-the-command"
    command = {"horaedb_downtime_command": "systemctl is-active horaedb > %s || :" % state_file}
    with machines.stopped("horaemeta", "meta2"):
        killed_run = operator.run("downtime", "--limit", "db2", extra=command, watch=lambda line: STOP_TASK in line, kill_after=8)
        assert killed_run.rc == -signal.SIGKILL and STOP_TASK in killed_run.output.splitlines()[-1]
        assert machines.runs("db2", "horaedb")
    assert keys.lock() is not None and keys.downtimes() == {}
    until(cluster.problem, 30)
    with load.phase("`downtime.yml` with a command, db2"):
        operator.done("downtime", "--limit", "db2", extra=command)
    assert machines.on("db2").file(state_file).content_string.strip() in ("inactive", "failed")
    assert [host for host in (*cluster.members, *cluster.nodes) if machines.on(host).file(state_file).exists] == ["db2"]
    assert cluster.assert_whole() == view


def test_a_node_returns_despite_other_failures(operator: Operator, cluster: Cluster, load: Load, keys: Keys, machines: Machines) -> None:
    """A downtime can be ended although a second node has failed, because every playbook that could repair it waits for the end."""
    view = cluster.assert_whole()
    with load.phase("`downtime.yml` ends while another node is down, then `site.yml`"):
        operator.done("downtime", "--limit", "db1", extra=BEGIN)
        with machines.killed("db2", "horaedb"):
            until(lambda: keys.differs(view), 15)
            # Kill the run here: it would wait for db2 until its timeout.
            run = operator.run("downtime", "--limit", "db1", extra=END, watch=lambda line: VERIFICATION in line)
            assert run.rc == -signal.SIGKILL, run.output
            assert machines.runs("db1", "horaedb") and keys.downtimes() == {}
        operator.done("site")
    assert cluster.assert_whole() == view


def test_ending_a_downtime_restores_forgotten_shards(
    operator: Operator, cluster: Cluster, load: Load, keys: Keys, machines: Machines
) -> None:
    """The end of a downtime must not wait for a repair, because the repair waits for the end."""
    view = cluster.assert_whole()
    with load.phase("`downtime.yml` while HoraeMeta forgets the node's shards"), machines.stopped(KEEPER, *cluster.members):
        operator.done("downtime", "--limit", "db1", extra=BEGIN)
        # The node is started by mistake, sends heartbeats, and fails again without protection.
        machines.on("db1").check_output("systemctl start horaedb")
        until(lambda: no_shards(cluster, "db1"), 30)
        machines.kill("db1", "horaedb")
        try:
            until(lambda: "the shards of db1 are still mapped" if {shard for shard, host in view.items() if host == "db1"} & set(keys.view()) else None, 25)
        finally:
            machines.on("db1").check_output("rm -r /run/systemd/system/horaedb.service.d && systemctl daemon-reload")
        operator.done("downtime", "--limit", "db1", extra=END)
    assert cluster.assert_whole() == view


def no_shards(cluster: Cluster, host: str) -> str | None:
    try:
        return None if cluster.ready(host) else "%s has no shards" % host
    except Refused as refused:
        return str(refused)


def test_wrong_downtime_options_are_refused(operator: Operator, keys: Keys, running: Callable[[], Processes]) -> None:
    """A run without a data node must fail, or the operator would assume that the member can be stopped."""
    before = running()
    operator.refused("downtime", "--limit", "meta1", extra=BEGIN, expect=("horaedb_downtime=begin or end",))
    operator.refused("downtime", "--limit", "db1", extra={"horaedb_downtime_reboot": True, "horaedb_downtime_timeout": "10m"}, expect=("number of seconds",))
    assert keys.lock() is None and running() == before


def test_the_whole_cluster_is_rebooted_host_by_host(
    operator: Operator, cluster: Cluster, load: Load, keys: Keys, machines: Machines, running: Callable[[], Processes]
) -> None:
    """One host is down at a time, shards stay protected during the reboot, and every daemon starts at boot."""
    view, hosts = cluster.assert_whole(), [*cluster.members, *cluster.nodes]
    before = {host: machines.boot_id(host) for host in hosts}
    with load.phase("`downtime.yml` with a reboot, all six hosts") as phase:
        operator.done("downtime", extra={"horaedb_downtime_reboot": True})
    assert [host for host in hosts if machines.boot_id(host) == before[host]] == []
    phase.assert_one_at_a_time(LONGEST_REBOOT)
    assert keys.downtimes() == {}
    running()  # fails if a daemon isn't running
    assert cluster.assert_whole() == view
