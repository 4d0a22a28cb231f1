"""Full or empty disks, another member's data, and commands that would destroy data without consent. Running daemons aren't affected."""

from __future__ import annotations

from cases import EMPTIED_MEMBER, RESTORE_WHILE_RUNNING, SWAPPED_MEMBER
from conftest import Hosts
from refusal import assert_line, assert_refused
from testinfra.host import Host

from tests.support.cluster import Cluster
from tests.support.machines import Machines
from tests.support.services import Process, process
from tests.support.site import Site


def processes(hosts: Hosts, unit: str, names: object) -> dict[str, Process]:
    return {name: process(hosts[name], unit) for name in names}


def test_a_full_disk_stops_an_update_without_restarts(site: Site, hosts: Hosts, cluster: Cluster, machines: Machines) -> None:
    before = processes(hosts, "horaedb", cluster.nodes)
    with machines.full_disk("db1", "/opt/horaedb"):
        result = site.run(everywhere={"horaedb_settings": {"logger": {"level": "warn"}}})
    assert result.rc != 0
    assert_line(result, ["/opt/horaedb", "MiB free"])
    assert {host: counts["failed"] for host, counts in result.recap.items() if host in before} == {"db1": 1, "db2": 0, "db3": 0}
    site.deploy()
    assert processes(hosts, "horaedb", cluster.nodes) == before
    assert site.deploy().changed == 0
    cluster.assert_whole()


def test_a_member_only_starts_with_its_own_data(site: Site, hosts: Hosts, cluster: Cluster) -> None:
    """etcd isn't started with an empty directory or with another member's data under the name of an existing member."""
    cluster.move_leader("meta1")  # the stop of a leader causes an election, and a keeper restarts a new leader that hangs
    before = processes(hosts, "horaemeta", ("meta1", "meta2"))
    hosts["meta3"].check_output("systemctl stop horaemeta && mv /var/lib/horaemeta/etcd /var/lib/horaemeta/aside")
    try:
        emptied = site.run()
    finally:
        hosts["meta3"].check_output("mv /var/lib/horaemeta/aside /var/lib/horaemeta/etcd")
    change_identity(hosts["meta3"])
    try:
        swapped = site.run()
        started = hosts["meta3"].service("horaemeta").is_running
    finally:
        change_identity(hosts["meta3"])
    assert_refused(emptied, [EMPTIED_MEMBER], site)
    assert_refused(swapped, [SWAPPED_MEMBER], site)
    assert not started
    assert processes(hosts, "horaemeta", ("meta1", "meta2")) == before
    site.deploy()
    cluster.assert_whole()


def test_a_running_cluster_is_not_restored(site: Site) -> None:
    """A restore would undo the changes since the snapshot."""
    assert_refused(site.run("--extra-vars", "horaemeta_restore_from=meta1", path="playbooks/restore.yml"), [RESTORE_WHILE_RUNNING], site)


def test_destroying_part_of_a_cluster_is_refused(site: Site, hosts: Hosts, cluster: Cluster) -> None:
    """--limit must not remove a data node, which has the only copy of its tables."""
    before = processes(hosts, "horaedb", cluster.nodes), processes(hosts, "horaemeta", cluster.members)
    for limit, remaining_hosts in (("db1", "db2, db3, meta1, meta2, meta3"), ("horaemeta", "db1, db2, db3")):
        refused = site.run("--limit", limit, path="playbooks/destroy.yml")
        assert refused.rc != 0
        assert_line(refused, ["-e horaedb_cluster_destroy=defaultCluster"])
        refused = site.run("--limit", limit, "--extra-vars", "horaedb_cluster_destroy=defaultCluster", path="playbooks/destroy.yml")
        assert refused.rc != 0
        assert_line(refused, [remaining_hosts, "would keep running"])
    assert (processes(hosts, "horaedb", cluster.nodes), processes(hosts, "horaemeta", cluster.members)) == before


def change_identity(member: Host) -> None:
    """Flip one bit of the member ID at the start of etcd's log. A second call restores it."""
    change = "import glob; f = open(min(glob.glob('/var/lib/horaemeta/wal/*.wal')), 'r+b'); f.seek(36); b = f.read(1)[0] ^ 1; f.seek(36); f.write(bytes([b]))"
    member.check_output('python3 -c "%s"' % change)
