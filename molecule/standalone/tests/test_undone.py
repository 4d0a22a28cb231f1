"""Removes the cluster from the two hosts, after all other tests."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

from tests.support import fingerprint, playbook

# Files that change whenever a user is created or deleted. The users themselves are compared one by one.
ACCOUNTS = re.compile(r"/etc/(passwd|shadow|group|gshadow|subuid|subgid|\.pwd\.lock)")


def test_a_cluster_is_removed_without_a_trace(apart: Path, hosts: dict[str, Any], fresh: fingerprint.Fingerprint) -> None:
    """The removal needs consent and leaves nothing on the hosts."""
    deployed = fingerprint.take(hosts, fingerprint.CHANGING_PATHS)
    refused = playbook.run("playbooks/destroy.yml", apart, variables={"horaedb_cluster_destroy": "another"})
    assert refused.rc != 0 and "-e horaedb_cluster_destroy=defaultCluster" in refused.output, refused.output
    assert fingerprint.differences(deployed, fingerprint.take(hosts, fingerprint.CHANGING_PATHS)) == []
    hosts["data"].check_output("echo certificate >/etc/horaedb/tls.pem")
    run = playbook.run("playbooks/destroy.yml", apart, variables={"horaedb_cluster_destroy": "defaultCluster", "horaedb_cluster_destroy_data": True})
    assert run.rc == 0, run.output
    # Files created by the operator must stay.
    hosts["data"].check_output("rm /etc/horaedb/tls.pem && rmdir /etc/horaedb")
    leftovers = [line for line in fingerprint.differences(fresh, fingerprint.take(hosts)) if not ACCOUNTS.search(line)]
    assert leftovers == [], "\n".join(leftovers)
    for name, host in hosts.items():
        # These folders change by themselves, so only file names are checked.
        assert host.check_output("find /var/log /var/backups /run /srv -name '*horae*' ! -path '*/systemd/*'") == "", name


def test_a_first_deployment_that_fails_on_a_data_node_leaves_no_lock(apart: Path, hosts: dict[str, Any]) -> None:
    """The lock is removed from the host that holds it, not from the host that failed."""
    run = playbook.run("site.yml", apart, variables={"horaedb_service_options": {"ExecStartPre": "/bin/sh -c 'exit 3'"}, "horaedb_ready_timeout": 15})
    assert run.rc != 0 and run.recap["data"]["failed"] == 1, run.output
    assert hosts["meta"].service("horaemeta").is_running
    # The folder is deleted with the last lock in it.
    assert not hosts["meta"].file("/run/horaedb.cluster").exists
