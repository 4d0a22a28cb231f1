"""A large program, a small home, firewalld on all hosts, and a name that doesn't resolve. The tests run in the order of this file."""

from __future__ import annotations

import os

import pytest

from tests.simulator.build import SHEBANG
from tests.support import programs

GIB = 2**30


def add_names(host, addresses):
    """Append to /etc/hosts now and at each boot, because the container engine replaces the file."""
    line = "w+ /etc/hosts - - - - " + "".join("%s %s\\n" % (address, name) for name, address in addresses.items())
    host.check_output("printf '%%s\\n' %s > /etc/tmpfiles.d/names.conf && systemd-tmpfiles --create names.conf", line)


@pytest.fixture
def large_program(tmp_path):
    """HoraeDB with the size of upstream's build. A simulator is a zip archive, which is read from its end."""
    given, padded = programs.given()[programs.DB], tmp_path / programs.DB
    head, tail = (SHEBANG, given.read_bytes()) if programs.is_simulator(given) else (given.read_bytes(), b"\0")
    with padded.open("wb") as stream:
        stream.write(head)
        stream.seek(GIB, os.SEEK_SET)
        stream.write(tail)
    padded.chmod(0o755)
    return padded


def test_a_program_larger_than_the_home_of_the_ssh_user_is_deployed(operator, cluster, machines, large_program):
    gateway = machines.addresses["db1"].rpartition(".")[0] + ".1"
    for host in machines.addresses:
        machines.on(host).check_output("sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf")
        add_names(machines.on(host), cluster.members)
        machines.on(host).check_output("systemctl enable --now firewalld && firewall-cmd --state")
        machines.on(host).check_output("cp -a ~ops /run/ops && mount -t tmpfs -o size=100m small ~ops && cp -a /run/ops/. ~ops")
    operator.done(
        "site",
        ansible_user="ops",
        ansible_become=True,
        horaedb_binary=str(large_program),
        horaedb_cluster_firewall=True,
        horaedb_cluster_administrators=[gateway],
    )
    cluster.assert_whole()
    assert programs.running(machines.on("db1"), "horaedb") == programs.digest(large_program)


def test_new_clients_under_firewalld_interrupt_no_table(operator, cluster, load, machines):
    before = cluster.assert_whole()
    with load.phase("`site.yml` with new clients under firewalld") as phase:
        operator.done("site", horaedb_clients=["192.0.2.0/24"])
    assert [host for host in cluster.nodes if "192.0.2.0/24" not in machines.on(host).check_output("iptables-save; nft list ruleset")] == []
    assert phase.reads and not phase.failed_reads, phase.outages
    assert cluster.assert_whole() == before
    load.assert_kept()


def test_a_data_node_reboots_while_the_name_of_a_member_does_not_resolve(cluster, load, machines):
    before, node = cluster.assert_whole(), machines.on("db1")
    unknown = next(member for member in cluster.members if member != cluster.leader())
    add_names(node, {member: address for member, address in cluster.members.items() if member != unknown})
    with load.phase("reboot of a data node that can't resolve one member"):
        machines.kill_host("db1")
        machines.start_host("db1")
        assert cluster.assert_whole(90) == before
    assert [member for member in cluster.members if node.run("getent hosts %s", member).rc != 0] == [unknown]
    load.assert_kept()
