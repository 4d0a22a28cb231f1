"""Unplanned absences of data nodes: HoraeMeta forgets the node's shards only if no shard keeper runs.
HORAE_AWAY sets the length of the absence in seconds.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable

import pytest

from lab.reports import ONLY_SIMULATORS
from tests.support.cluster import Cluster, pass_time, until
from tests.support.keys import Keys
from tests.support.load import Load, daemons_of
from tests.support.machines import KEEPER, Machines
from tests.support.operator import Operator
from tests.support.traffic import Refused

Fault = Callable[[contextlib.ExitStack, Machines, Cluster], None]


def kill_node(stack: contextlib.ExitStack, machines: Machines, _cluster: Cluster) -> None:
    stack.enter_context(machines.killed("db1", "horaedb"))


def freeze_node(stack: contextlib.ExitStack, machines: Machines, _cluster: Cluster) -> None:
    stack.enter_context(machines.frozen("db2", "horaedb"))


def disconnect_node(stack: contextlib.ExitStack, machines: Machines, _cluster: Cluster) -> None:
    stack.enter_context(machines.cut_off("db3"))


def kill_host_of_node(stack: contextlib.ExitStack, machines: Machines, _cluster: Cluster) -> None:
    stack.enter_context(machines.host_killed("db1"))


def kill_two_nodes(stack: contextlib.ExitStack, machines: Machines, _cluster: Cluster) -> None:
    stack.enter_context(machines.killed("db2", "horaedb"))
    pass_time(3)
    stack.enter_context(machines.killed("db3", "horaedb"))


def kill_node_and_host_of_leader(stack: contextlib.ExitStack, machines: Machines, cluster: Cluster) -> None:
    leader = cluster.leader()
    stack.enter_context(machines.killed("db1", "horaedb"))
    stack.enter_context(machines.host_killed(leader))


def request_error(cluster: Cluster, hosts: Iterable[str]) -> str | None:
    try:
        for host in hosts:
            cluster.ready(host)
    except Refused as refused:
        return str(refused)
    return None


# Each fault, with the hosts that lose their shards if no keeper runs. If the leader dies together with a data node, the next leader
# has never received a heartbeat from that node and can't forget it.
FAULTS: dict[str, tuple[Fault, set[str]]] = {
    "SIGKILL of a data node": (kill_node, {"db1"}),
    "simultaneous failure of the leader's host and a data node": (kill_node_and_host_of_leader, set()),
    "SIGSTOP of a data node": (freeze_node, {"db2"}),
    "network outage of a data node": (disconnect_node, {"db3"}),
    "kill of a data node's host": (kill_host_of_node, {"db1"}),
    "SIGKILL of two data nodes within 3 s": (kill_two_nodes, {"db2", "db3"}),
}


@pytest.mark.parametrize("fault_name", FAULTS)
def test_an_absent_node_keeps_its_shards(
    cluster: Cluster, keys: Keys, load: Load, machines: Machines, away: float, fault_name: str
) -> None:
    """The keepers detect the fault in time, also after an election, and move the leadership to a reachable member."""
    view, (fault, _hosts) = cluster.assert_whole(30), FAULTS[fault_name]
    with load.phase("%s, for %g s" % (fault_name, away)):
        with contextlib.ExitStack() as stack:
            fault(stack, machines, cluster)
            pass_time(away)
            # If the leader is down too, its key in etcd remains for up to 10 s before the next election.
            until(lambda: keys.differs(view), 25)
        until(cluster.problem, 60)
    assert cluster.assert_whole() == view


@pytest.mark.parametrize("fault_name", [name for name, (_fault, hosts) in FAULTS.items() if hosts])
def test_without_keepers_an_absent_node_loses_its_shards(
    cluster: Cluster, keys: Keys, load: Load, machines: Machines, away: float, fault_name: str
) -> None:
    """Control case: if the shards survived without the keepers, the tests above would prove nothing. The keepers restore them afterwards."""
    view, (fault, hosts) = cluster.assert_whole(30), FAULTS[fault_name]
    lost = {shard for shard, host in view.items() if host in hosts}
    until(keys.missing_heartbeats, 20)
    with load.phase("%s, for %g s without keepers, which then start" % (fault_name, away)):
        with machines.stopped(KEEPER, *cluster.members):
            with contextlib.ExitStack() as stack:
                fault(stack, machines, cluster)
                pass_time(away)
                until(lambda: "shards are still mapped" if lost & set(keys.view()) else None, 6)
            until(lambda: request_error(cluster, hosts), 30)
            # Wait for a scheduler tick and heartbeats, to show that the shards don't return by themselves.
            pass_time(6)
            assert set(cluster.view()) == set(view) - lost
        until(cluster.problem, 60)
    assert cluster.assert_whole() == view


def disconnect_leader_temporarily(cluster: Cluster, keys: Keys, machines: Machines, view: dict[int, str], away: float) -> None:
    """Disconnect the leader, reconnect it, and wait until it follows the new leader.
    Then move the leadership again, so that a member reloads the shard map from etcd.
    """
    with machines.cut_off(cluster.leader()):
        pass_time(away)
        until(lambda: keys.differs(view), 25)
    # The disconnected etcd needs up to 10 s to find the others again, and HoraeMeta 2 s more to follow the new leader.
    until(lambda: leader_disagreement(cluster), 60)
    leader = cluster.leader()
    cluster.move_leader(next(host for host in cluster.members if host != leader))


def test_no_shard_is_closed_while_a_member_is_unreachable(cluster: Cluster, load: Load, machines: Machines) -> None:
    """HoraeDB must not renew its shard locks through an unreachable member: it would close and reopen shards during the whole absence."""
    view, closed = cluster.assert_whole(30), shards_closed(cluster, machines)
    with load.phase("network outage of the leader, until after the shard locks would expire"), machines.cut_off(cluster.leader()):
        pass_time(35)
    assert shards_closed(cluster, machines) == closed
    assert cluster.assert_whole(60) == view


def shards_closed(cluster: Cluster, machines: Machines) -> dict[str, int]:
    """Return how often each data node has released a shard because its lock expired."""
    return {host: int(machines.on(host).check_output("grep -c 'Shard lock is released' /var/log/horaedb/horaedb.log || test $? = 1")) for host in cluster.nodes}


def leader_disagreement(cluster: Cluster) -> str | None:
    try:
        cluster.leader()
    except Refused as refused:
        return str(refused)
    return None


def test_a_disconnected_leader_drops_no_shards(
    cluster: Cluster, keys: Keys, load: Load, machines: Machines, away: float
) -> None:
    """A leader without a network must not forget the data nodes and write this to etcd after its return."""
    view = cluster.assert_whole(30)
    with load.phase("network outage of the leader, for %g s" % away):
        disconnect_leader_temporarily(cluster, keys, machines, view, away)
        until(cluster.problem, 60)
    assert cluster.assert_whole() == view


def test_without_keepers_a_disconnected_leader_drops_shards(operator: Operator, cluster: Cluster, keys: Keys, load: Load, machines: Machines, away: float) -> None:
    """Control case: if the shards survived without the keepers, the test above would prove nothing."""
    if daemons_of(cluster) == "real":
        pytest.skip(ONLY_SIMULATORS + ": the real leader only sometimes continues after its etcd has lost the leadership")
    view = cluster.assert_whole(30)
    until(keys.missing_heartbeats, 20)
    with load.phase("network outage of the leader, for %g s without keepers, then `repair.yml`" % away), machines.stopped(KEEPER, *cluster.members):
        disconnect_leader_temporarily(cluster, keys, machines, view, away)
        assert set(cluster.view()) < set(view)
        operator.done("repair")
    assert cluster.assert_whole() == view
