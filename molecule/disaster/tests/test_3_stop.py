"""A planned stop of the whole cluster."""

from __future__ import annotations

from tests.support.cluster import Cluster, until
from tests.support.load import Load
from tests.support.machines import Machines
from tests.support.operator import Operator


def test_the_whole_cluster_is_stopped_and_started(operator: Operator, cluster: Cluster, load: Load, machines: Machines) -> None:
    """No shard is forgotten between stopping its node and stopping the members, and an interrupted stop can be repeated."""
    view = cluster.assert_whole()
    # Data nodes lose their shard locks if all members are down.
    operator.refused("stop", "--limit", "horaemeta", expect=("db1, db2, db3 would keep running",))
    assert cluster.assert_whole() == view
    with load.phase("`stop.yml` and `start.yml`, each killed once"):
        operator.killed("stop", at={"before the members stop": ["PLAY [Stop the members"]})
        for _ in range(2):
            operator.done("stop")
            assert running_hosts(machines, cluster) == []
        operator.refused("move", hosts={"meta2": {"horaemeta_peer_port": 22380}}, expect=("meta1, meta2, meta3", "quorum", "horaedb.cluster.start", "No host has been touched"))
        operator.killed("start", at={"before the data nodes start": ["PLAY [Install and configure the data nodes"]})
        operator.done("start")
        assert cluster.assert_whole() == view
        until(load.writer.refused, 30)
    operator.refused("remove_node", expect=("keep at least one", "No host has been touched"))
    assert operator.done("site").changed == 0


def running_hosts(machines: Machines, cluster: Cluster) -> list[str]:
    daemons = [(host, "horaemeta") for host in cluster.members] + [(host, "horaedb") for host in cluster.nodes]
    return [host for host, daemon in daemons if machines.on(host).service(daemon).is_running]
