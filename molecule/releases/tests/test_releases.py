"""The current code operates clusters deployed by earlier releases, with their own inventories and inputs."""

from __future__ import annotations

import json
import os
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from lab import releases
from tests.support import certificate, playbook, traffic
from tests.support.cluster import NAME, Cluster, until
from tests.support.inventory import hostvars
from tests.support.monitored import Prometheus
from tests.support.playbook import ROOT
from tests.support.remote import facing
from tests.support.rows import Rows

VARIABLES = {
    "horaemeta_binary": os.environ.get("HORAE_META_BIN") or str(ROOT / "build" / "horaemeta-server"),
    "horaedb_binary": os.environ.get("HORAE_DB_BIN") or str(ROOT / "build" / "horaedb-server"),
    "horaemeta_default_cluster_node_count": 1,
}
LOGIN = ("app", "password-of-the-app")
# Variables in the inventory, and variables passed with -e.
INPUTS = {
    "0.4.0": ({"horae_registry_username": "tester", "horae_allow_downgrade": False}, {"horae_unchecked_downloads": True}),
    "0.5.0": ({"horaedb_cluster_registry_username": "tester"}, {"horaedb_cluster_unchecked_downloads": True}),
    "0.5.0-access": ({"horaedb_users": dict([LOGIN]), "horaedb_cluster_firewall": True}, {}),
    "0.6.0": ({"horaemeta_default_cluster_node_count": 2, "horaedb_monitoring_receivers": [{"name": "silent"}]}, {}),
}
# The units of 0.4.0 differ from today's, so its clusters need site.yml first.
PLAYBOOKS = dict.fromkeys(INPUTS, ("playbooks/restart.yml", "playbooks/backup.yml", "site.yml")) | {
    "0.4.0": ("site.yml", "playbooks/restart.yml", "playbooks/backup.yml")
}


def test_clusters_of_earlier_releases_can_be_operated(inventory: Path, tmp_path: Path, on: Callable[[str], Any]) -> None:
    """The variables, inputs and files on the hosts of each earlier release are still supported."""
    with traffic.logged_in(*LOGIN), ThreadPoolExecutor() as pool:
        for release in [pool.submit(operate, version, inventory, tmp_path / version) for version in releases.COMMITS]:
            release.result()
    assert all(on(host).service("horaedb-data-keeper").is_running for host in hostvars(inventory))
    prometheus = Prometheus(on("release-0-6-0"))
    until(lambda: None if len(prometheus.query('up{job="horaedb-data-keeper"} == 1')) == 2 else str(prometheus.targets()), 90)
    until(lambda: None if set(prometheus.targets().values()) == {"up"} else str(prometheus.targets()), 60)


def operate(version: str, inventory: Path, folder: Path) -> None:
    releases.extract(version, folder)
    inventory_vars, inputs = INPUTS[version]
    host, hosts = "release-" + version.replace(".", "-"), folder / "hosts.json"
    if "horaedb_cluster_firewall" in inventory_vars:
        address = hostvars(inventory)[host]["ansible_host"]
        inventory_vars = {**inventory_vars, "horaedb_cluster_administrators": [facing(address)], **certificate.variables([address])}
    hosts.write_text(json.dumps({"all": {"vars": {**VARIABLES, **inventory_vars}, "children": groups(host, inventory)}}))

    def run_former(name, **more):
        run = playbook.run(name, hosts, variables=inputs | more, cwd=folder, environment={"ANSIBLE_CONFIG": str(folder / "ansible.cfg")})
        assert run.rc == 0, run.output

    run_former("site.yml")
    cluster = Cluster.of(hosts)
    rows = Rows(cluster)
    rows.write()
    if version == "0.6.0":
        tables = traffic.post(cluster.api(host) + "/api/v1/getShardTables", {"clusterName": NAME, "shardIDs": sorted(cluster.ready(host))}, 30)["data"]
        [shard] = [int(shard) for shard, entry in tables.items() if rows.owners[host] in [table["Name"] for table in entry["Tables"] or ()]]
        run_former("playbooks/rebalance.yml", horaedb_shard_moves="%d:%s-node" % (shard, host))
        assert cluster.view()[shard] == host + "-node"
        until(rows.refused, 30)
    shards = cluster.assert_whole()

    def failure(name: str) -> str | None:
        run = playbook.run(name, hosts, variables=inputs)
        return None if run.rc == 0 else "%s on the cluster of %s:\n%s" % (name, version, run.output)

    # status.yml waits 2 s for each answer, which may be too short on a busy machine.
    until(lambda: failure("playbooks/status.yml"), 60)
    for name in PLAYBOOKS[version]:
        failed = failure(name)
        assert failed is None, failed
        rows.assert_kept()
    assert cluster.assert_whole() == shards


def groups(host: str, inventory: Path) -> dict[str, object]:
    """Put this host into both groups, with only the variables that Ansible needs to reach it. A cluster with a second data node also gets monitoring."""
    nodes = {
        node: {name: value for name, value in values.items() if name.startswith("ansible_") or name.endswith("_private_users")}
        for node, values in hostvars(inventory).items()
        if node in (host, host + "-node")
    }
    first = {"hosts": {host: nodes[host]}}
    return {"horaemeta": first, "horaedb": {"hosts": nodes}, **({"monitoring": first} if len(nodes) > 1 else {})}
