"""Fresh hosts: mistakes are refused, and no host is changed."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest
from cases import BLOCKED, FRESH, NO_PACKAGE, PORT_IN_USE, STALE_DATA, STATIC, UNREACHABLE, UNUSABLE_HOSTS, WARNED, Case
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
def test_an_invalid_inventory_is_refused(cases: Sequence[Case], site: Site) -> None:
    """The message names the value and the variable, and no module runs on a host."""
    result = run(site, *cases)
    assert_refused(result, cases, site)
    assert not result.executions


@pytest.mark.parametrize("cases", UNUSABLE_HOSTS, ids=names)
def test_an_unusable_host_is_refused(cases: Sequence[Case], site: Site) -> None:
    """A host without Python, root access or a recent systemd is detected before the deployment."""
    result = run(site, *cases)
    assert_refused(result, cases, site)
    assert not result.executions


@pytest.mark.parametrize("cases", FRESH, ids=names)
def test_conflicts_between_hosts_and_inventory_are_refused(cases: Sequence[Case], site: Site) -> None:
    result = run(site, *cases)
    assert_refused(result, cases, site)
    assert {module for _host, module in result.executions} == {"horaedb.cluster.operation"}


def test_empty_members_are_refused_if_a_data_node_has_data(site: Site, hosts: Hosts) -> None:
    """A new, empty HoraeMeta must not be deployed over the data of an earlier cluster."""
    hosts["db1"].check_output("mkdir -p /var/lib/horaedb/store && echo rows > /var/lib/horaedb/store/1.sst")
    try:
        result = site.run()
    finally:
        hosts["db1"].check_output("rm -r /var/lib/horaedb")
    assert_refused(result, [STALE_DATA], site)


def test_an_unreachable_host_stops_the_whole_run(site: Site, container_of: dict[str, str]) -> None:
    network.cut(container_of["db3"])
    try:
        # Use a new connection: Ansible notices only after 15 s that an open one is dead.
        result = site.run(hosts={"db3": {"ansible_control_path_dir": "/nowhere", "ansible_ssh_args": "-o ControlMaster=no"}})
    finally:
        network.heal(container_of["db3"])
    assert_refused(result, [UNREACHABLE], site)
    assert result.recap["db3"]["unreachable"] == 1
    assert not result.executions


def test_connections_are_tested_before_anything_is_installed(site: Site, hosts: Hosts) -> None:
    """A firewall is detected, and six hosts can be tested with Ansible's default of five forks."""
    hosts["meta1"].check_output("iptables --insert INPUT --protocol tcp --dport 8080 ! --in-interface lo --jump DROP")
    try:
        with port_in_use(hosts["db1"], 5440):
            result = site.run("--forks", "5")
    finally:
        hosts["meta1"].check_output("iptables --delete INPUT --protocol tcp --dport 8080 ! --in-interface lo --jump DROP")
    assert_refused(result, [BLOCKED, PORT_IN_USE], site)
    assert {module for _host, module in result.executions} == {"horaedb.cluster.operation"}


def test_an_unavailable_package_is_detected_early(site: Site, hosts: Hosts) -> None:
    """The missing package is detected before any module runs. The host has no package sources."""
    hosts["db3"].check_output("mv /etc/apt/sources.list /root")
    try:
        result = run(site, NO_PACKAGE)
    finally:
        hosts["db3"].check_output("mv /root/sources.list /etc/apt")
    assert_refused(result, [NO_PACKAGE], site)
    assert not result.executions


def test_an_inventory_without_the_groups_fails(site: Site) -> None:
    """A run without any host fails with a clear message, not with a template error."""
    result = site.run(groups={"horaemeta": [], "horaedb": []})
    assert result.rc != 0
    assert_line(result, ["groups", "horaemeta", "horaedb", "inventory"])


def test_warnings_do_not_stop_the_run(site: Site) -> None:
    result = run(site, *WARNED, options=["--check"])
    assert result.rc == 0
    for case in WARNED:
        assert_named(result, case, site)


def test_missing_tomli_w_is_reported_with_the_install_command(site: Site, tmp_path: Path) -> None:
    (tmp_path / "tomli_w.py").write_text("raise ModuleNotFoundError('No module named tomli_w', name='tomli_w')\n")
    result = site.run(prefix=["env", "PYTHONPATH=%s" % tmp_path])
    assert result.rc != 0
    assert_line(result, ["tomli-w", "pip install"])
