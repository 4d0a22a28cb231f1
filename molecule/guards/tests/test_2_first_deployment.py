"""A first deployment with one obstacle after the other: each run does what is possible, and the next one continues from there."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import Any

from conftest import Hosts
from refusal import assert_line

from tests.support.cluster import Cluster
from tests.support.rows import Rows
from tests.support.services import port_in_use, process
from tests.support.site import Site
from tests.support.traffic import get

MEMBERS = ("meta1", "meta2", "meta3")
NODES = ("db1", "db2", "db3")


@contextmanager
def small_disk(host: Any, folder: str) -> Iterator[None]:
    """Limit a folder to 1 MiB. Everything written to it is deleted afterwards."""
    host.check_output("mkdir -p %s && mount -t tmpfs -o size=1m tmpfs %s", folder, folder)
    try:
        yield
    finally:
        host.check_output("umount %s && rmdir %s", folder, folder)


def test_network_faults_are_found_before_the_first_deployment(site: Site, hosts: Hosts) -> None:
    """Preflight reports exactly the faults: a blocked port, a path that drops large packets, and a port used by another process."""
    blocking_rules = {
        "meta1": "INPUT --protocol tcp --dport 2380 --source %s --jump DROP" % site.addresses["meta2"],
        "meta3": "INPUT --protocol tcp --sport 2380 --source %s --match length --length 1000:65535 --jump DROP" % site.addresses["meta2"],
    }
    with ExitStack() as cleanup:
        for host, rule in blocking_rules.items():
            hosts[host].check_output("iptables --append " + rule)
            cleanup.callback(hosts[host].check_output, "iptables --delete " + rule)
        cleanup.enter_context(port_in_use(hosts["db1"], 5440))
        first_run = site.run(path="playbooks/preflight.yml")
    assert first_run.rc != 0
    assert_line(first_run, ["PROBLEM  meta1: ", "2380", "from meta2", "firewall-cmd"])
    assert_line(first_run, ["PROBLEM  meta2: ", "2380", "from meta3", "MTU"])
    assert_line(first_run, ["79 of 81 connections work"])
    assert_line(first_run, ["PROBLEM  db1: ", "port 5440", "python3"])
    second_run = site.run(path="playbooks/preflight.yml")
    assert second_run.rc == 0, second_run.output
    assert_line(second_run, ["81 of 81 connections work"])
    assert second_run.changed == 0


def test_a_member_with_corrupt_data_leaves_the_others_running(site: Site, hosts: Hosts) -> None:
    """A member that can't start is reported with the reason and disabled, and doesn't block the run."""
    snapshot_dir = "/var/lib/horaemeta/etcd/member/snap"
    # The files must belong to horaemeta, or they would be refused as another user's.
    hosts["meta3"].check_output(
        "useradd --system horaemeta && mkdir -p %s && head -c 65536 /dev/urandom > %s/db && chown -R horaemeta: /var/lib/horaemeta", snapshot_dir, snapshot_dir
    )
    try:
        result = site.run()
    finally:
        hosts["meta3"].check_output("rm -r /var/lib/horaemeta/etcd")
    assert result.rc != 0
    # The module polls, so on a busy machine it may count one more crash.
    assert all(int(times) >= 3 for times in re.findall(r"horaemeta: .* the process died (\d+) times in", result.output))
    assert_line(result, ["horaemeta", "the process died", "times in"])
    assert_line(result, ["failed to open database"])
    assert_line(result, ["no earlier generation", "stopped and disabled"])
    assert {host: counts["failed"] for host, counts in result.recap.items()} == {**dict.fromkeys((*MEMBERS, *NODES), 0), "meta3": 1}
    assert not hosts["meta3"].service("horaemeta").is_running
    assert not hosts["meta3"].service("horaemeta").is_enabled
    for member in ("meta1", "meta2"):
        assert get("http://%s:2379/health" % site.addresses[member])["health"] == "true"
    for node in NODES:
        assert not hosts[node].file("/opt/horaedb").exists


def test_a_port_in_use_is_reported_with_its_process(site: Site, hosts: Hosts) -> None:
    """The daemon isn't started, and running members aren't restarted."""
    before = {member: process(hosts[member], "horaemeta") for member in ("meta1", "meta2")}
    with port_in_use(hosts["meta3"], 2379) as pid:
        result = site.run()
    assert result.rc != 0
    assert_line(result, ["connection.port", "meta3", "port 2379", "pid %d" % pid, "python3"])
    assert not hosts["meta3"].service("horaemeta").is_running
    assert {member: process(hosts[member], "horaemeta") for member in before} == before


def test_each_full_disk_is_reported(site: Site, hosts: Hosts) -> None:
    """Full disks are detected before writing, and the members aren't affected."""
    with small_disk(hosts["db1"], "/opt/horaedb"), small_disk(hosts["db2"], "/var/lib/horaedb"), small_disk(hosts["db3"], "/opt/horaedb"):
        result = site.run()
    assert result.rc != 0
    assert_line(result, ["/opt/horaedb", "MiB free"])
    assert_line(result, ["/var/lib/horaedb", "MiB free"])
    for node in NODES:
        assert result.recap[node]["failed"] == 1
        assert not hosts[node].service("horaedb").is_running
        assert hosts[node].service("horaedb-meta-proxy").is_running
    for member in MEMBERS:
        assert hosts[member].service("horaemeta").is_running


def test_a_fixed_value_can_change_until_the_first_success(site, hosts):
    """Two data nodes start with this number of shards. The next test returns to the default."""
    with small_disk(hosts["db3"], "/opt/horaedb"):
        result = site.run(everywhere={"horaemeta_default_cluster_shard_total": 9})
    assert [host for host, counts in result.recap.items() if counts["failed"]] == ["db3"]
    assert all(hosts[member].check_output("ls -d /var/lib/horaemeta/replaced-*/etcd") for member in MEMBERS)
    assert hosts["db1"].service("horaedb").is_running


def test_the_deployment_succeeds_after_the_fixes(site: Site, cluster: Cluster) -> None:
    """A failed first deployment leaves nothing behind that has to be removed manually."""
    site.deploy()
    cluster.assert_whole()
    rows = Rows(cluster, "first")
    rows.write()
    rows.assert_kept()
    assert site.deploy().changed == 0
