"""Failures during a playbook: the run either stops before it does damage and names the cause, or completes."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

from tests.support import programs
from tests.support.cluster import Cluster, pass_time, until
from tests.support.keys import Keys
from tests.support.load import Load
from tests.support.machines import KEEPER, Machines
from tests.support.operator import Operator, Processes, once

TEN_MINUTES = 600
RESTART = "TASK [horaedb.cluster.horaedb : Restart the data node]"
# Longer than a restart and the check after it.
OUTAGE_SECONDS = 20.0
# Three times the duration of a successful start, so that a failing one doesn't take the whole 60 s.
SHORT_TIMEOUT = {"horaedb_ready_timeout": 15}
# The killed member may have been the leader. Its successor needs up to 16 s.
ELECTION_TIMEOUT = {"horaedb_ready_timeout": 30}


def restarted_hosts(before: Processes, after: Processes, unit: str) -> set[str]:
    return {host for host, name in before if name == unit and before[host, name].pid != after[host, name].pid}


def test_a_rolling_restart_stops_when_another_daemon_fails(
    operator: Operator, cluster: Cluster, keys: Keys, load: Load, machines: Machines, running: Callable[[], Processes]
) -> None:
    """While a member or data node is down, the next stop would lose the quorum or the shards of a second node."""
    view, before = cluster.assert_whole(30), running()
    victims = (("meta2", "horaemeta"), ("db3", "horaedb"))

    def kill_victims() -> None:
        # `running` would fail in the moment in which db1 has no process.
        not_new = ("0", str(before["db1", "horaedb"].pid))
        until(lambda: "db1 has not restarted" if machines.on("db1").check_output("systemctl show -P MainPID horaedb") in not_new else None, 90)
        for place in victims:
            machines.kill(*place)

    with load.phase("`restart.yml` while a member and another data node are killed"):
        try:
            # The daemons fail after the health check for db1. So db1 is restarted, but db2 must not be.
            expect = ("member meta2", "doesn't answer")
            run = operator.refused("restart", "--limit", "db1,db2", extra=ELECTION_TIMEOUT, watch=once(RESTART, do=kill_victims), expect=expect)
            assert "data node db3" in run.output
            until(lambda: keys.differs(view), 15)
        finally:
            for place in victims:
                machines.revive(*place)
        until(cluster.problem, 60)
    assert restarted_hosts(before, running(), "horaedb") == {"db1", "db3"}
    assert cluster.assert_whole() == view
    assert keys.journal()[-1]["result"] == "failed"


def test_a_rolling_restart_waits_for_an_unreachable_member(
    operator: Operator, cluster: Cluster, load: Load, machines: Machines, running: Callable[[], Processes]
) -> None:
    """A member without a network doesn't count as healthy, and the run continues after its return."""
    view, before = cluster.assert_whole(30), running()
    restarted_during_outage: list[set[str]] = []

    def disconnect_member() -> None:
        with machines.cut_off("meta3"):
            pass_time(OUTAGE_SECONDS)
            restarted_during_outage.append(restarted_hosts(before, running(), "horaedb"))

    with load.phase("`restart.yml` while a member is disconnected for %g s" % OUTAGE_SECONDS):
        operator.done("restart", "--limit", "db1,db2", watch=once(RESTART, do=disconnect_member))
    assert restarted_during_outage[0] <= {"db1"}, "a second node went down while a member was missing"
    assert restarted_hosts(before, running(), "horaedb") == {"db1", "db2"}
    assert cluster.assert_whole() == view


def test_a_killed_proxy_and_wrong_clocks_are_harmless(
    operator: Operator, cluster: Cluster, keys: Keys, load: Load, machines: Machines
) -> None:
    """A rolling restart doesn't compare the clocks of two hosts, and a data node survives a restart of its proxy."""
    view = cluster.assert_whole(30)
    with machines.another_time("meta2", TEN_MINUTES, "horaemeta", KEEPER), machines.another_time("db2", -TEN_MINUTES, "horaedb"):
        machines.on("meta2").check_output("systemctl restart %s" % KEEPER)
        with load.phase("`restart.yml` with a killed proxy and two clocks that are 10 minutes off"):
            operator.done("restart", watch=once(RESTART, do=lambda: machines.crash("db3", "horaedb-meta-proxy")))
        assert cluster.assert_whole() == view
        # Make the member with the wrong clock responsible for the other hosts.
        cluster.move_leader("meta2")
        # Two ticks of its scheduler, and the 10 s after which it expires a data node.
        pass_time(12)
        assert cluster.assert_whole() == view
        entry = keys.journal()[-1]
        assert all(0 <= step["seconds"] < 120 for step in entry["steps"]), entry["steps"]
        operator.done("downtime", "--limit", "db2", extra={"horaedb_downtime": "begin"})
        run = operator.done("downtime", "--limit", "db2", extra={"horaedb_downtime": "end"})
        seconds = re.search(r"out of service for (\d+) s", run.output)
        assert seconds and 0 <= int(seconds[1]) < 300, run.output
    # Restart them with the correct time.
    machines.on("meta2").check_output("systemctl restart %s" % KEEPER)
    operator.done("restart", "--limit", "meta2,db2")


def test_a_full_disk_stops_an_upgrade_before_anything_is_restarted(
    operator: Operator, cluster: Cluster, machines: Machines, running: Callable[[], Processes], tmp_path: Path
) -> None:
    before = running()
    with machines.full_disk("db2", "/opt/horaedb"):
        operator.refused("upgrade", expect=("db2", "/opt/horaedb", "MiB free"), **programs.variables(programs.later(tmp_path, 1)))
    assert running() == before
    cluster.assert_whole()


def test_a_node_with_a_wrong_configuration_is_rolled_back(
    operator: Operator, cluster: Cluster, load: Load, running: Callable[[], Processes]
) -> None:
    """The first node is rolled back before its shards are forgotten, and no other node gets the bad configuration."""
    view, before = cluster.assert_whole(30), running()
    # No etcd listens there: HoraeDB starts and answers, but never gets a shard lock.
    bad_settings = {"horaedb_settings": {"cluster_deployment": {"etcd_client": {"server_addrs": ["127.0.0.1:9"]}}}}
    with load.phase("`upgrade.yml` with a configuration that never gets ready"):
        operator.refused("upgrade", hosts={host: {**SHORT_TIMEOUT, **bad_settings} for host in cluster.nodes}, expect=("Failed to grant lease",))
    after = running()
    first = next(iter(cluster.nodes))
    assert restarted_hosts(before, after, "horaedb") == {first}
    assert after[first, "horaedb"].generation == before[first, "horaedb"].generation
    assert cluster.assert_whole() == view


def test_a_configuration_edited_by_hand_is_restored(
    operator: Operator, cluster: Cluster, keys: Keys, load: Load, machines: Machines, on: Callable[[str], Any], away: float
) -> None:
    """The keepers protect a node that restarts repeatedly, and site.yml corrects the edited file."""
    view = cluster.assert_whole(30)
    with load.phase("a data node with a broken configuration, then `site.yml`"):
        on("db3").check_output("printf '[nonsense\\n' >> $(readlink -f /etc/horaedb/horaedb.toml)")
        machines.crash("db3", "horaedb")
        # Without a keeper, HoraeMeta would have forgotten the node's shards after this time.
        pass_time(away)
        until(lambda: keys.differs(view), 15)
        operator.done("site")
    assert cluster.assert_whole() == view
