"""Only permitted hosts and users have access, also during changes."""

from __future__ import annotations

import base64
import re
import ssl
import urllib.error
import urllib.request
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from network import FIREWALLD, LOGIN, MEMBER_PORTS, SSH, UFW, Network

from tests.support import canary, certificate, programs, services
from tests.support.cluster import Cluster
from tests.support.load import Load
from tests.support.machines import Machines
from tests.support.operator import Operator

MEMBERS, NODES = ["meta1", "meta2", "meta3"], ["db1", "db2"]
HOSTS = MEMBERS + NODES
OLD, NEW = ("app", "canary-old, päss:word"), ("app", "canary-new")


def status_of(url: str, login: tuple[str, str] | None, trusted: object = None, statement: str | None = "SELECT * FROM horaedb_cluster_smoke") -> int:
    headers = {"Authorization": "Basic " + base64.b64encode(":".join(login).encode()).decode()} if login else {}
    https = urllib.request.HTTPSHandler(context=ssl.create_default_context(cadata=str(trusted)) if trusted else None)
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({}), https).open(urllib.request.Request(url, statement and statement.encode(), headers)):
            return 200
    except urllib.error.HTTPError as error:
        return error.code


def assert_no_secret(output: str, secured: dict[str, object]) -> None:
    assert canary.leaks("the output", output) == []
    assert base64.b64encode(":".join(LOGIN).encode()).decode() not in output
    assert str(secured["horaedb_tls_key"]).splitlines()[1] not in output


def assert_only_permitted_sources_connect(network: Network) -> None:
    assert network.open_ports("spare", HOSTS) == dict.fromkeys(HOSTS, SSH)
    assert network.open_ports("spare", HOSTS, network.client) == dict.fromkeys(MEMBERS, SSH) | dict.fromkeys(NODES, SSH | {5443, 8831})
    assert network.open_ports("db1", [*MEMBERS, "db2"]) == dict.fromkeys(MEMBERS, SSH | {2379, 8080}) | {"db2": SSH | {5440, 8831}}
    assert network.open_ports("meta3", HOSTS) == dict.fromkeys(MEMBERS, SSH | MEMBER_PORTS) | dict.fromkeys(NODES, SSH | {5440, 8831})


def mentions(rules: str, address: str) -> bool:
    return re.search(r"\b%s\b" % re.escape(address), rules) is not None


def test_a_refused_deployment_changes_no_firewall(operator: Operator, network: Network, secured: dict[str, Any]) -> None:
    """The run is refused before any rule is written, and the operator's firewall stays closed."""
    operator.refused("site", expect=("[connection.blocked]", "db1", "ufw allow"), horaedb_cluster_open_ports=False, **secured)
    assert [host for host in HOSTS if "horaedb" in network.rules(host)] == []


def test_fresh_hosts_with_ufw_and_firewalld_are_deployed(operator: Operator, network: Network, secured: dict[str, Any]) -> None:
    """Each port is open only to its sources, and the output shows the rules but no secret."""
    planned = operator.done("site", "--check", "--diff", **secured).output
    assert all(text in planned for text in ("reject with tcp reset", "ufw allow from " + network.client, '<source address="%s"/>' % network.client))
    assert [host for host in HOSTS if "horaedb" in network.rules(host)] == []
    assert_no_secret(planned + operator.done("site", "--diff", "-vvv", **secured).output, secured)
    assert_only_permitted_sources_connect(network)
    assert operator.done("site").changed == 0


@pytest.mark.parametrize("node", NODES)
def test_clients_need_a_password(cluster: Cluster, secured: dict[str, Any], node: str) -> None:
    """Each data node requires a login, and HTTPS doesn't expose the debug pages."""
    trusted, https = secured["horaedb_tls_certificate"], "https://%s:5443" % cluster.nodes[node]
    for url in ("http://%s/sql" % cluster.sql(node), https + "/sql"):
        assert [status_of(url, login, trusted) for login in (None, ("app", "wrong"), OLD)] == [401, 401, 200]
    assert status_of(https + "/debug/config", OLD, trusted, None) == 403


def test_a_certificate_is_renewed_and_deleted_firewall_rules_are_restored(operator: Operator, cluster: Cluster, machines: Machines, network: Network) -> None:
    """A renewal doesn't restart HoraeDB, and status.yml reports missing rules."""
    before = [services.process(machines.on(node), "horaedb") for node in NODES]
    machines.on("meta3").check_output("nft delete table inet horaedb_cluster")
    status = operator.done("status").output
    assert "meta3: its firewall rules aren't loaded" in status and "-u USER" in status
    renewed = certificate.variables(cluster.nodes.values())
    operator.done("site", **renewed)
    assert [status_of("https://%s:5443/sql" % cluster.nodes[node], OLD, renewed["horaedb_tls_certificate"]) for node in NODES] == [200, 200]
    assert [services.process(machines.on(node), "horaedb") for node in NODES] == before
    assert network.open_ports("spare", ["meta3"]) == {"meta3": SSH}


def test_a_password_changes_with_an_upgrade(operator: Operator, cluster: Cluster, load: Load, machines: Machines, secured: dict[str, Any], tmp_path: Path) -> None:
    """The old password stops working, other users lose no rows, and no password leaks."""
    new_binary = programs.variables(programs.later(tmp_path, 1))["horaedb_binary"]
    with load.phase("`upgrade.yml` with a new password"):
        output = operator.done("upgrade", "--diff", horaedb_binary=new_binary, horaedb_users=dict([LOGIN, NEW])).output
    load.assert_kept()
    assert [status_of("http://%s/sql" % cluster.sql(node), login) for node in NODES for login in (OLD, NEW)] == [401, 200, 401, 200]
    assert_no_secret(output, secured)
    assert canary.leaks_on(machines.on("db1")) + canary.leaks_on(machines.on("meta1")) + canary.leaks_in_etcd(cluster.members["meta1"]) == []
    files_with_secrets = canary.holders(machines.on("db1"))
    assert files_with_secrets and {Path(path).name for path in files_with_secrets} == {"users.csv"}


def test_the_firewall_rules_survive_a_reboot(operator: Operator, cluster: Cluster, machines: Machines, network: Network) -> None:
    """The rules are loaded at boot and survive a reload and a stop of nftables.service."""
    operator.done("stop")
    machines.on("meta1").check_output("systemctl enable nftables")
    for host in HOSTS:
        machines.kill_host(host)
    for host in HOSTS:
        machines.start_host(host)
    operator.done("start")
    cluster.assert_whole()
    for action in ("reload", "restart", "stop"):
        assert "horaedb_cluster" in machines.on("meta1").check_output("systemctl %s nftables && nft list tables", action)
    assert_only_permitted_sources_connect(network)


def test_the_metadata_is_restored(operator: Operator, cluster: Cluster, load: Load, machines: Machines) -> None:
    """Backup and restore work with logins and firewalls."""
    operator.done("backup")
    for member in MEMBERS:
        machines.on(member).check_output("systemctl kill --signal=KILL horaemeta; systemctl stop horaemeta && rm -rf /var/lib/horaemeta/*")
    operator.done("restore", extra={"horaemeta_restore_from": "newest"})
    cluster.assert_whole(90)
    load.assert_kept(60)


def test_hosts_with_new_addresses_are_admitted(operator: Operator, cluster: Cluster, load: Load, machines: Machines, network: Network) -> None:
    """A new member and a moved data node are admitted, the former address is blocked, and destroy.yml removes all rules."""
    # meta1 is the first host of each play, so preflight has to read the cluster from another host.
    changes: dict[str, dict[str, object]] = {"meta1": {"ansible_host": network.addresses["spare"]}}
    machines.on("meta1").check_output("systemctl disable --now horaemeta horaedb-shard-keeper")
    with load.phase("`replace_member.yml` behind firewalls"):
        operator.done("replace_member", extra={"horaemeta_replace": "meta1"}, hosts=changes)
    others = HOSTS[1:]
    assert network.open_ports("meta1", others) == dict.fromkeys(others, SSH)
    assert [host for host in others if mentions(network.rules(host), network.addresses["meta1"])] == []

    # db1 keeps its first address for ssh and for its own connections.
    machines.on("db1").check_output("ip address replace %s/24 dev eth0", network.unused)
    changes["db1"] = {"horaedb_address": network.unused, "horaedb_grpc_port": 18831}
    with load.phase("`move.yml` behind firewalls"):
        operator.done("move", hosts=changes)
    replace(cluster, members={**cluster.members, "meta1": network.addresses["spare"]}, names={"db1": network.unused + ":18831"}).assert_whole()
    load.assert_kept()
    assert not mentions(network.rules("db1"), "8831")
    assert operator.done("site", hosts=changes).changed == 0

    operator.done("destroy", extra={"horaedb_cluster_destroy": "defaultCluster", "horaedb_cluster_destroy_data": True}, hosts=changes)
    assert [host for host in (*others, "spare") if "horaedb" in network.rules(host)] == []
    assert [node for node in NODES if machines.on(node).run("ls -d /opt/horaedb* /var/log/horaedb*; getent passwd horaedb-https").stdout] == []
    assert all(machines.on(host).run("ufw status | grep -q '^22/tcp.*ALLOW'").rc == 0 for host in UFW)
    assert all(machines.on(host).run("firewall-cmd --state").rc == 0 for host in FIREWALLD)
