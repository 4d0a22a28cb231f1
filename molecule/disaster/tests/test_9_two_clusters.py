"""A majority of the old members returns after the cluster was restored without them. This file runs last, because the cluster can't be repaired if it fails."""

from __future__ import annotations

from typing import Any

from tests.support.cluster import Cluster, until
from tests.support.keys import leader as agreed_leader
from tests.support.load import Load
from tests.support.machines import Machines
from tests.support.operator import Operator


def test_two_members_that_return_after_a_restore_are_refused(
    operator: Operator, cluster: Cluster, load: Load, machines: Machines
) -> None:
    """Playbooks must not use the old quorum, which still has its disks and two of three votes, instead of the restored member."""
    view, dead_hosts = cluster.assert_whole(), ["meta1", "meta2"]
    survivors: dict[str, Any] = {"groups": {"horaemeta": ["meta3"]}}
    with load.phase("`restore.yml` on one member while two are down, then `replace_member.yml` after they return"):
        with machines.host_killed(dead_hosts[0]), machines.host_killed(dead_hosts[1]):
            operator.done("restore", extra={"horaemeta_restore_from": "meta3"}, **survivors)
            operator.done("site", **survivors)
        until(lambda: None if agreed_leader(cluster) in dead_hosts else "the old members have no leader", 60)
        refused = operator.refused("site", expect=("they are 2 clusters", "meta1 and meta2; meta3", "systemctl disable --now horaemeta"))
        assert refused.changed == 0
        for host in dead_hosts:
            machines.on(host).check_output("systemctl disable --now horaemeta")
        operator.done("replace_member", extra={"horaemeta_replace": ",".join(dead_hosts)})
        assert cluster.assert_whole(90) == view
        until(load.writer.refused, 30)
    assert operator.done("site").changed == 0
