"""Fresh hosts: mistakes are refused, and no host is changed."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest
from cases import BLOCKED, FRESH, NO_PACKAGE, STALE_DATA, STATIC, TAKEN, UNREACHABLE, UNUSABLE_HOSTS, WARNED, Case
from conftest import Hosts
from refusal import assert_line, assert_named, assert_refused, names, run

from lab import network
from tests.support import fingerprint
from tests.support.services import port_in_use
from tests.support.site import Site


@pytest.fixture(scope="module", autouse=True)
def untouched(hosts: Hosts) -> Iterator[None]:
    """Check that all tests of this file leave the hosts unchanged: files with times and contents, users, processes, ports."""
    before = fingerprint.take(hosts)
    yield
    assert not (differences := fingerprint.differences(before, fingerprint.take(hosts))), "\n".join(differences)


@pytest.mark.parametrize("cases", STATIC, ids=names)
def test_an_inventory_that_cannot_work_is_refused(cases: Sequence[Case], site: Site) -> None:
    """Breaks when a rule doesn't detect the mistake, when the message lacks the value or the variable, or when a module has already run on a host."""
    ended = run(site, *cases)
    assert_refused(ended, cases, site)
    assert not ended.executions


@pytest.mark.parametrize("cases", UNUSABLE_HOSTS, ids=names)
def test_a_host_that_cannot_be_deployed_to_is_refused(cases: Sequence[Case], site: Site) -> None:
    """Breaks when a host without Python, root access or a recent systemd is detected only during the deployment."""
    ended = run(site, *cases)
    assert_refused(ended, cases, site)
    assert not ended.executions


@pytest.mark.parametrize("cases", FRESH, ids=names)
def test_conflicts_between_hosts_and_inventory_are_refused(cases: Sequence[Case], site: Site) -> None:
    """Breaks when the facts of the hosts aren't compared with the inventory."""
    ended = run(site, *cases)
    assert_refused(ended, cases, site)
    assert {module for _host, module in ended.executions} == {"horaedb.cluster.operation"}


def test_data_nodes_that_hold_data_under_empty_members_are_refused(site: Site, hosts: Hosts) -> None:
    """Breaks when a new, empty HoraeMeta can be deployed over the data of an earlier cluster."""
    hosts["db1"].check_output("mkdir -p /var/lib/horaedb/store && echo rows > /var/lib/horaedb/store/1.sst")
    try:
        ended = site.run()
    finally:
        hosts["db1"].check_output("rm -r /var/lib/horaedb")
    assert_refused(ended, [STALE_DATA], site)


def test_a_host_that_cannot_be_reached_stops_the_run_for_all(site: Site, container_of: dict[str, str]) -> None:
    """Breaks when the reachable hosts are deployed while one is unreachable."""
    network.cut(container_of["db3"])
    try:
        # Use a new connection: Ansible notices only after 15 s that an open one is dead.
        ended = site.run(hosts={"db3": {"ansible_control_path_dir": "/nowhere", "ansible_ssh_args": "-o ControlMaster=no"}})
    finally:
        network.heal(container_of["db3"])
    assert_refused(ended, [UNREACHABLE], site)
    assert ended.recap["db3"]["unreachable"] == 1
    assert not ended.executions


def test_connections_are_tested_before_anything_is_installed(site: Site, hosts: Hosts) -> None:
    """Breaks when a firewall is detected only after the installation, or when six hosts can't be tested with Ansible's default of five forks."""
    hosts["meta1"].check_output("iptables --insert INPUT --protocol tcp --dport 8080 ! --in-interface lo --jump DROP")
    try:
        with port_in_use(hosts["db1"], 5440):
            ended = site.run("--forks", "5")
    finally:
        hosts["meta1"].check_output("iptables --delete INPUT --protocol tcp --dport 8080 ! --in-interface lo --jump DROP")
    assert_refused(ended, [BLOCKED, TAKEN], site)
    assert {module for _host, module in ended.executions} == {"horaedb.cluster.operation"}


def test_a_package_that_cannot_be_installed_is_found_first(site: Site, hosts: Hosts) -> None:
    """Breaks when a missing package is detected only after a module has run. The host has no package sources."""
    hosts["db3"].check_output("mv /etc/apt/sources.list /root")
    try:
        ended = run(site, NO_PACKAGE)
    finally:
        hosts["db3"].check_output("mv /root/sources.list /etc/apt")
    assert_refused(ended, [NO_PACKAGE], site)
    assert not ended.executions


def test_an_inventory_without_the_groups_fails(site: Site) -> None:
    """Breaks when a run without any host succeeds, or fails with a template error."""
    ended = site.run(groups={"horaemeta": [], "horaedb": []})
    assert ended.rc != 0
    assert_line(ended, ["groups", "horaemeta", "horaedb", "inventory"])


def test_warnings_do_not_stop_the_run(site: Site) -> None:
    """Breaks when a warning is missing, or when the run refuses to continue because of it."""
    ended = run(site, *WARNED, options=["--check"])
    assert ended.rc == 0
    for case in WARNED:
        assert_named(ended, case, site)


def test_missing_tomli_w_is_reported_with_the_install_command(site: Site, tmp_path: Path) -> None:
    """Breaks when a missing library causes a traceback, or is detected after a host was changed."""
    (tmp_path / "tomli_w.py").write_text("raise ModuleNotFoundError('No module named tomli_w', name='tomli_w')\n")
    ended = site.run(prefix=["env", "PYTHONPATH=%s" % tmp_path])
    assert ended.rc != 0
    assert_line(ended, ["tomli-w", "pip install"])
