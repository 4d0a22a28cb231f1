"""Changed variables of a running cluster are either applied in a rolling restart or refused before a host is changed."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import Change

from tests.support.alternatives import of
from tests.support.cluster import Cluster, Ported
from tests.support.load import Load
from tests.support.machines import Machines
from tests.support.operator import Operator
from tests.support.rolling_changes import NON_PORT_CHANGES, PORTS, PROXY_PORT, ROLLING_CHANGES, assert_applied
from tests.support.services import port_in_use

FIXED = of(Change.MOVES, Change.NEVER)
# move.yml can change these. Each is changed on one host only; the other variables apply to the whole cluster.
MOVED = {
    "horaemeta_address": "meta1",
    "horaemeta_peer_port": "meta2",
    "horaemeta_data_dir": "meta3",
    "horaemeta_user": "meta3",
    "horaedb_server_addr": "db1",
    "horaedb_wal": "db1",
    "horaedb_grpc_port": "db2",
    "horaedb_object_store": "db2",
    "horaedb_address": "db3",
    "horaedb_data_dir": "db3",
    "horaedb_user": "db3",
}
# Variables that can be wrong in the same inventory without one error hiding another.
COMBINATIONS = [
    # These are detected from the inventory alone, before the cluster is read.
    ("horaedb_cluster_name", "horaedb_etcd_root_path"),
    ("horaemeta_topology_type",),
    # With other values the cluster isn't found, so its settings can't be compared.
    ("horaemeta_storage_root_path", "horaemeta_default_cluster_name"),
]
COMBINATIONS.append(tuple(name for name in FIXED if not any(name in names for names in COMBINATIONS)))


@pytest.mark.parametrize("names", COMBINATIONS, ids=lambda names: "%s and %d more" % (names[0], len(names) - 1))
def test_impossible_changes_are_refused(operator: Operator, cluster: Cluster, names: Sequence[str]) -> None:
    """No host is changed, and the message names the variable, the host, and whether move.yml can change it."""
    # If the leader's address differs from the inventory, the cluster's settings can't be read from it.
    if cluster.leader() == MOVED["horaemeta_address"]:
        cluster.move_leader(next(host for host in cluster.members if host != cluster.leader()))
    everywhere: dict[str, Any] = {name: FIXED[name] for name in names if name not in MOVED}
    hosts = {host: {name: FIXED[name] for name in names if MOVED.get(name) == host} for host in MOVED.values()}
    refused = operator.refused("site", "--check", hosts=hosts, **everywhere)
    assert refused.changed == 0, refused.output
    for name in names:
        words = (name, *expected_words(name))
        lines = [line for line in refused.output.splitlines() if all(word in line for word in words)]
        assert lines and all(("horaedb.cluster.move" in line) == (name in MOVED) for line in lines), "%s:\n%s" % (words, refused.output)


def expected_words(name: str) -> tuple[str, str]:
    """Return the host and the changed value, which the message must contain. For an object store, the value is its directory."""
    value, host = FIXED[name], MOVED.get(name, "")
    return host, str(value["data_dir"] if isinstance(value, dict) else value).replace("{{ inventory_hostname }}", host)


def test_all_changes_at_once_are_applied_by_a_rolling_restart(operator: Operator, load: Load, cluster: Cluster) -> None:
    assert_applied(operator, load, cluster, NON_PORT_CHANGES)


def test_ports_that_other_hosts_use_can_be_changed(operator: Operator, cluster: Cluster, machines: Machines) -> None:
    """A port is used only while its daemon listens on it. Otherwise the restart hangs, and the keepers report every data node as silent."""
    view = cluster.assert_whole()
    new_cluster = replace(cluster, **{field: ROLLING_CHANGES[name] for field, name in PORTS.items()})
    load = Load(Ported(cluster.members, cluster.nodes, names=cluster.names, other_http_port=new_cluster.http_port))
    for target in (new_cluster, cluster):
        changes = {name: getattr(target, field) for field, name in PORTS.items()}
        changes[PROXY_PORT] = 12379 if target is cluster else ROLLING_CHANGES[PROXY_PORT]
        reports_before = {host: count_silence_reports(machines, host) for host in cluster.members}
        if target is new_cluster:
            # Before the restart, playbooks must find the daemons at their old ports.
            operator.done("status", **changes)
            assert "doesn't answer" not in operator.done("site", "--check", **changes).output
        with load.phase("`site.yml`, %d ports" % len(changes)):
            if target is new_cluster:
                operator.killed("site", at={"after the restart of the members": ["PLAY [Restart the data nodes", "TASK ["]}, **changes)
                # The members listen on both ports until the last data node has restarted.
                planned = operator.done("site", "--check", **changes).recap
                assert {host: planned[host]["changed"] for host in cluster.members} == dict.fromkeys(cluster.members, 0)
            operator.done("site", **changes)
        assert target.assert_whole() == view
        assert load.writer.refused() is None
        assert {host: count_silence_reports(machines, host) for host in cluster.members} == reports_before
        assert operator.done("site").changed == 0
    load.assert_kept()


def test_no_shard_is_lost_if_the_new_port_is_in_use(operator: Operator, cluster: Cluster, machines: Machines) -> None:
    """A data node keeps running if its proxy can't be restarted with the new port."""
    view = cluster.assert_whole()
    with port_in_use(machines.on("db1"), 32379):
        operator.refused("site", **{PROXY_PORT: 32379}, expect=("horaedb-meta-proxy",))
        assert cluster.assert_whole() == view
    operator.done("site")
    assert operator.done("site").changed == 0


def test_a_balancer_replaces_the_proxies(operator: Operator, load: Load, cluster: Cluster, machines: Machines) -> None:
    """Data nodes keep reaching HoraeMeta during the change in either direction, and leftover proxies are reported."""
    view, proxy = cluster.assert_whole(), machines.on("db1")
    # Like a proxy, but reachable from all hosts.
    config = proxy.check_output("tr '\\0' '\\n' < /proc/$(systemctl show -P MainPID horaedb-meta-proxy)/cmdline | grep haproxy.cfg")
    proxy.check_output("sed 's/bind 127.0.0.1:.*/bind 0.0.0.0:12390/; s/bind 127.0.0.2:.*/bind 127.0.0.2:12391/' %s > /run/balancer.cfg", config)
    proxy.check_output("systemd-run --unit=balancer /usr/sbin/haproxy -db -f /run/balancer.cfg")
    with load.phase("`site.yml`, a load balancer replaces the proxies"):
        run = operator.done("site", horaedb_meta_endpoint="http://%s:12390" % cluster.nodes["db1"])
        assert (remedy := "systemctl disable --now horaedb-meta-proxy") in run.output
        for host in cluster.nodes:
            machines.on(host).check_output(remedy)
        assert operator.done("site").changed == 0
    assert cluster.assert_whole() == view
    with load.phase("`site.yml`, back to the proxies"):
        operator.done("site", horaedb_meta_endpoint="proxy")
    proxy.check_output("systemctl stop balancer")
    assert cluster.assert_whole() == view


def test_hosts_can_be_renamed_in_the_inventory(operator: Operator, load: Load, cluster: Cluster) -> None:
    """A renamed host remains the same member or data node."""
    view, renamed = cluster.assert_whole(), operator.renamed({"meta2": "second", "db2": "store"})
    for current_operator, names in ((renamed, "new names"), (operator, "original names")):
        with load.phase("`site.yml`, a member and a data node with their %s" % names):
            current_operator.done("site")
        assert current_operator.done("site").changed == 0
        assert cluster.assert_whole() == view


def count_silence_reports(machines: Machines, host: str) -> int:
    """Return how often the keeper on this host has reported a silent data node."""
    folders = "/var/log/horaedb-shard-keeper %s" % ROLLING_CHANGES["shard_keeper_log_dir"]
    return int(machines.on(host).check_output("grep -rhs 'has been silent' %s | wc -l" % folders))
