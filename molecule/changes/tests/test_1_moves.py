"""move.yml applies changes that an ordinary restart can't, one host at a time, even if the controller dies."""

from __future__ import annotations

import signal
from collections.abc import Iterator, Mapping
from dataclasses import replace

import pytest

from tests.support.cluster import Cluster
from tests.support.kills import Sequences, inside_procedure
from tests.support.load import Load
from tests.support.machines import Machines
from tests.support.operator import Operator
from tests.support.site import Variables

DISK = "/srv/disk"
# The operator has created this user, as on disks shared by several hosts.
UID = 950
# The function before which the run is killed on each host: before the copy is marked as complete, after the other members have the new address,
# while the daemon is stopped, while its shards are unmapped, and after it has started without them.
KILL_POINTS = {
    "meta1": "_is_identical",
    "meta2": "take_member_out",
    "meta3": "copy_the_rest",
    "db1": "_is_identical",
    "db2": "return_data_node",
    "db3": "restore_shards",
}


@pytest.fixture
def second_addresses(cluster: Cluster, machines: Machines) -> Iterator[Mapping[str, str]]:
    """A second address for two of the hosts."""
    candidates = {
        host: "%s.%d" % (address.rpartition(".")[0], int(address.rpartition(".")[2]) + 100)
        for host, address in {**cluster.members, **cluster.nodes}.items()
    }
    addresses = {host: candidates[host] for host in ("meta3", "db3")}
    for host, address in addresses.items():
        machines.on(host).check_output("ip address add %s/24 dev eth0", address)
    yield addresses
    for host, address in addresses.items():
        machines.on(host).check_output("ip address del %s/24 dev eth0", address)


def test_every_host_is_moved_and_moved_back(operator: Operator, cluster: Cluster, load: Load, machines: Machines, second_addresses: Mapping[str, str]) -> None:
    """A partial copy doesn't count as complete, a renamed node keeps its shards, and the members find each other."""
    view = cluster.assert_whole()
    for host in ("meta1", "db1"):
        machines.on(host).check_output("mkdir -p %s && mount -t tmpfs -o size=2g disk %s", DISK, DISK)
        machines.on(host).check_output("useradd --system --uid %s tsdb", str(UID))
    changes: dict[str, Variables] = {
        "meta1": {"horaemeta_data_dir": DISK + "/horaemeta", "horaemeta_user": "tsdb"},
        "meta2": {"horaemeta_peer_port": 22380},
        "meta3": {"horaemeta_address": second_addresses["meta3"]},
        "db1": {"horaedb_data_dir": DISK + "/horaedb", "horaedb_user": "tsdb"},
        "db2": {"horaedb_grpc_port": 18831},
        "db3": {"horaedb_address": second_addresses["db3"]},
    }
    names = {"db2": "%s:18831" % cluster.nodes["db2"], "db3": "%s:8831" % second_addresses["db3"]}
    moved = replace(cluster, members={**cluster.members, "meta3": second_addresses["meta3"]}, names=names)
    with load.phase("`move.yml`, killed once on each host"):
        killer = Sequences({host: inside_procedure(machines.on(host), host, function) for host, function in KILL_POINTS.items()})
        while killer.left:
            assert operator.run("move", hosts=changes, watch=killer.watch()).rc == -signal.SIGKILL, "the run wasn't killed at %s" % list(killer.left)
        operator.done("move", hosts=changes)
    assert moved.assert_whole() == view
    assert operator.done("site", hosts=changes).changed == 0
    for host, daemon in (("meta1", "horaemeta"), ("db1", "horaedb")):
        assert machines.on(host).file("%s/%s" % (DISK, daemon)).uid == UID
        # The playbook leaves this step to the operator.
        machines.on(host).check_output("rm -r /var/lib/%s", daemon)
    with load.phase("`move.yml`"):
        operator.done("move")
    assert cluster.assert_whole() == view
    assert operator.done("site").changed == 0
    for host in ("meta1", "db1"):
        machines.on(host).check_output("umount %s", DISK)
