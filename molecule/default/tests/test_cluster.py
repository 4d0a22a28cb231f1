"""The deployed cluster, read without the collection's code."""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.support.cluster import SHARDS, Cluster
from tests.support.playbook import ROOT
from tests.support.rows import Rows

UNITS = [
    *((host, "horaemeta", "horaemeta") for host in ("meta1", "meta2", "meta3")),
    *((host, "horaedb-shard-keeper", "horaedb-keeper") for host in ("meta1", "meta2", "meta3")),
    *((host, "horaedb", "horaedb") for host in ("db1", "db2", "db3")),
    *((host, "horaedb-meta-proxy", "horaedb-proxy") for host in ("db1", "db2", "db3")),
]
CONFIGS = {"horaemeta": "horaemeta.toml", "horaedb": "horaedb.toml", "horaedb-meta-proxy": "haproxy.cfg", "horaedb-shard-keeper": "keeper.json"}
# systemd's exposure level. In a container the user namespace is disabled, which alone adds 1.1.
MAX_EXPOSURE = 2.0


def test_served_shards_match_the_view_and_the_record(cluster: Cluster) -> None:
    """After site.yml, every shard is mapped, Ready on its node, and recorded correctly."""
    view = cluster.assert_whole(timeout=0)
    assert set(view) == SHARDS
    assert set(view.values()) == set(cluster.nodes), "a data node has no shards"


def test_the_inventory_plugin_lists_the_cluster(cluster: Cluster, tmp_path: Path) -> None:
    """The plugin lists every host and the correct leader."""
    source = tmp_path / "horaemeta.yml"
    source.write_text(json.dumps({"plugin": "horaedb.cluster.horaemeta", "members": ["http://%s:2379" % cluster.members["meta2"]]}))
    process_env = {**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
    command = ["ansible-inventory", "-i", str(source), "--list"]
    output = subprocess.run(command, cwd=ROOT, env=process_env, check=True, capture_output=True, text=True).stdout
    listing = json.loads(output, object_hook=lambda mapping: mapping.get("__ansible_unsafe", mapping))
    addresses = {host: listing["_meta"]["hostvars"][host]["ansible_host"] for group in ("horaemeta", "horaedb") for host in listing[group]["hosts"]}
    assert sorted(addresses.values()) == sorted((*cluster.members.values(), *cluster.nodes.values()))
    assert [addresses[host] for host in listing["horaemeta_leader"]["hosts"]] == [cluster.members[cluster.leader()]]
    assert {shard for host in listing["horaedb"]["hosts"] for shard in listing["_meta"]["hostvars"][host]["horaedb_shards"]} == SHARDS


def test_rows_written_through_each_node_are_read_through_all(rows: Rows) -> None:
    rows.write()
    rows.assert_kept()


@pytest.mark.parametrize(("name", "unit", "user"), UNITS)
def test_each_daemon_is_enabled_and_runs_in_its_sandbox(name: str, unit: str, user: str, on: Callable[[str], Any]) -> None:
    """Each unit is enabled and sandboxed, doesn't run as root, and has files that other users can't read."""
    host = on(name)
    assert host.service(unit).is_enabled and host.service(unit).is_running
    pid = host.check_output("systemctl show --property=MainPID --value %s", unit)
    assert host.check_output("stat -c %%U /proc/%s", pid) == user
    output = host.check_output("systemd-analyze security --no-pager %s", unit).splitlines()[-1]
    assert float(output.split(":")[1].split()[0]) < MAX_EXPOSURE, output
    config = host.file("/opt/%s/current/%s" % (unit, CONFIGS[unit]))
    folder = host.file(host.check_output("readlink -f /opt/%s/current", unit))
    log = host.file("/var/log/%s/%s.log" % (unit, unit))
    assert (config.user, config.group, oct(config.mode)) == ("root", user, "0o640")
    assert (folder.user, folder.group, oct(folder.mode)) == ("root", user, "0o750")
    assert (log.user, log.group, oct(log.mode)) == ("root", user, "0o640")
