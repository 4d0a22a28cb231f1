"""The network of the tests' clusters."""

from __future__ import annotations

import subprocess

import pytest
from harness.network import BRIDGE, MEMBERS, Host


def bridge_address() -> str:
    result = subprocess.run(["ip", "-o", "link", "show", BRIDGE], capture_output=True, text=True, timeout=20, check=True)
    return result.stdout.partition("link/ether ")[2].split()[0]


@pytest.mark.usefixtures("store")
def test_the_bridge_keeps_its_address_when_hosts_are_added_or_removed() -> None:
    """If the bridge took its hardware address from a host, members couldn't reach running data nodes after that host is removed."""
    before = bridge_address()
    hosts = [Host("%s.250.%d" % (MEMBERS, number)) for number in range(1, 9)]
    during = bridge_address()
    for host in hosts:
        host.close()
    assert before == during == bridge_address()
