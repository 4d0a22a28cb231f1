"""A takeover that is killed or fails loses no row, and the same command completes it."""

import pytest

from lab.reports import ONLY_SIMULATORS
from tests.support import programs
from tests.support.by_hand import on_one_host
from tests.support.cluster import until
from tests.support.hangs import CURES
from tests.support.keys import Keys
from tests.support.kills import inside_procedure
from tests.support.operator import once

# The functions of a switch, in their order.
STEPS = ("disable", "protect_shards", "put_away", "change_owner", "activate", "finish")


def test_the_module_and_its_controller_are_killed_at_each_step(by_hand, cluster, machines):
    site = by_hand().start("shell")
    site.plan()
    site.killed("Restore forgotten shards]")
    assert "[host.takeover]" in site.run("site").output
    with site.under_load():
        for group in (cluster.members, cluster.nodes):
            for step in STEPS:
                # The order of the members depends on the leader, so the trap is on every host.
                for host in group:
                    inside_procedure(machines.on(host), host, step)
                run = site.killed("fatal: [")
                # A trap removes itself when it kills a module.
                assert [host for host in group if not site.output(host, "ls /usr/lib/python3/dist-packages/trap_*.pth")], run.output
                for host in group:
                    machines.on(host).check_output("rm -f /usr/lib/python3/dist-packages/trap_*")
            site.killed("Start the shard keepers" if group is cluster.members else "Install and configure the data nodes")
        site.done("takeover")
    site.assert_managed()
    assert site.done("site").changed == 0


def test_a_new_single_member_that_hangs_is_ended(by_hand, cluster, machines):
    if not programs.is_simulator(programs.given()[programs.META]):
        pytest.skip(ONLY_SIMULATORS + ": a leader that hangs on request")
    site = by_hand(on_one_host(cluster, "meta1")).start("unit")
    site.plan()
    # After the check of the data directory, which would refuse the simulator's folder.
    command = "install -d -m 777 /data/horaemeta0/simulator && printf next >/data/horaemeta0/simulator/hang"
    hang = once("Restore forgotten shards]", do=lambda: machines.on("meta1").check_output(command))
    assert "HoraeMeta on meta1 was killed" in site.done("takeover", kill_at=hang).output
    [cure] = Keys(site.cluster).below(CURES).values()
    assert "ended by a playbook" in cure["why"]
    site.assert_managed()


def test_a_new_daemon_that_fails_is_replaced_by_the_former_one(by_hand, cluster, tmp_path_factory):
    site = by_hand(on_one_host(cluster, "meta1")).start("unit")
    site.plan()
    for name, program in programs.broken(tmp_path_factory.mktemp("broken"), "crash").items():
        daemon = name.removesuffix("-server")
        variables = {daemon + "_binary": str(program), daemon + "_checksum": None, daemon + "_data_dir": "/var/lib/" + daemon}
        run = site.run("takeover", variables={**variables, "horaedb_cluster_allow_downgrade": True})
        assert run.rc == 2 and "The former %s runs again" % name in run.output
        until(site.cluster.problem, 10)
        site.rows.write()
        site.rows.assert_kept()
    assert site.output("meta1", "systemctl is-enabled my-horaedb").strip() == "enabled"
    site.done("takeover")
    site.assert_managed()


def test_a_former_daemon_returns_through_its_link(by_hand, cluster, tmp_path_factory):
    site = by_hand(on_one_host(cluster, "meta1")).start("link")
    site.plan()
    program = programs.broken(tmp_path_factory.mktemp("broken"), "crash")["horaedb-server"]
    run = site.run("takeover", variables={"horaedb_binary": str(program), "horaedb_checksum": None, "horaedb_cluster_allow_downgrade": True})
    assert run.rc == 2 and "The former horaedb-server runs again" in run.output
    site.done("takeover")
    site.assert_managed()
