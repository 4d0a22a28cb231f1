"""The hosts on which all tools do the same work, one after the other."""

from __future__ import annotations

import json
import subprocess
from concurrent.futures import ThreadPoolExecutor

from lab import binaries, engine, hosts, recipe
from lab.model import Host, Lab
from lab.paths import ROOT
from tests.support.cluster import Cluster
from tests.support.inventory import listed

FOLDER = ROOT / "build" / "bench"
LAB = Lab("bench")
MEMBERS = 3
# Everything that a deployment installs on a host, except data and logs.
INSTALLED = "opt/horae* etc/horae* etc/systemd/system/horae* etc/sysusers.d/horae* etc/tmpfiles.d/horae* etc/logrotate.d/horae*"
# The copied units refuse to start without these folders.
DATA_FOLDERS = "var/lib/horaemeta var/lib/horaemeta/etcd var/lib/horaedb var/lib/horaedb/manifest var/lib/horaedb/store"
OTHERS = "etc/systemd/system/node_exporter.service usr/local/bin/node_exporter etc/node_exporter var/lib/node_exporter"
USERS = "horaemeta horaedb horaedb-keeper horaedb-proxy node-exp"
# SIGKILL is enough, because stopping isn't measured and the data is deleted anyway. The last line prints what is left.
_MAKE_BARE = f"""
cd /
systemctl stop --no-block 'horae*' node_exporter
systemctl kill --signal=KILL 'horae*' node_exporter
systemctl disable --now $(cd etc/systemd/system && ls -d horae*.service horae*.path node_exporter.service)
rm -rf {INSTALLED} {OTHERS} etc/systemd/system/*/horae* var/lib/horae* var/log/horae* run/horae*
nft delete table inet horaedb_cluster
systemctl daemon-reload
systemctl reset-failed
for user in {USERS}; do userdel $user; done
ls -d {INSTALLED} {OTHERS} var/lib/horae*
"""


class Field:
    """`size` hosts, three of them members, with an inventory like an operator's."""

    def __init__(self, size: int) -> None:
        self.size = size
        self.members = [f"meta{number}" for number in range(1, MEMBERS + 1)]
        self.nodes = [f"db{number}" for number in range(1, size - MEMBERS + 1)]
        # With fewer shards, HoraeMeta would leave data nodes without any.
        self.shards = max(8, len(self.nodes))
        self.inventory = FOLDER / "inventory" / "hosts.yml"
        lab_hosts = [Host(name, ("horaemeta",)) for name in self.members] + [Host(name, ("horaedb",)) for name in self.nodes]
        hosts.up(LAB, lab_hosts, recipe.default_distro(), self.inventory)
        values = {
            "horaemeta_binary": str(binaries.BUILD / "horaemeta-server"),
            "horaedb_binary": str(binaries.BUILD / "horaedb-server"),
            "horaemeta_default_cluster_node_count": len(self.nodes),
            "horaemeta_default_cluster_shard_total": self.shards,
            # About fifty daemons start at once on a few processors.
            "horaedb_ready_timeout": 240,
        }
        variables = self.inventory.parent / "group_vars" / "all.yml"
        variables.parent.mkdir(exist_ok=True)
        variables.write_text(json.dumps(values))
        # The same file had other hosts before.
        listed.cache_clear()
        self.cluster = Cluster.of(self.inventory)
        # Docker's name for the bridge of a network.
        self.bridge = "br-" + engine.docker("network", "inspect", "--format", "{{.Id}}", LAB.network)[:12]

    @staticmethod
    def close() -> None:
        hosts.down(LAB)

    def _run(self, host: str, script: str) -> bytes:
        """Run a script through the container engine, to keep its traffic out of the measured network."""
        command = ["docker", "exec", LAB.container(host), "sh", "-c", script]
        return subprocess.run(command, check=True, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, timeout=120).stdout

    def make_bare(self) -> None:
        """Remove everything that a deployment has installed."""
        with ThreadPoolExecutor(8) as pool:
            leftovers = pool.map(lambda host: self._run(host, _MAKE_BARE + "true"), [*self.members, *self.nodes])
        assert not any(leftovers), "make_bare has left something on a host"

    def installed(self, host: str) -> bytes:
        """Return the files installed by site.yml as a tar archive, for the other tools."""
        return self._run(host, f"cd / && tar --create --exclude=.lock $(ls -d {INSTALLED}) --no-recursion $(ls -d {DATA_FOLDERS})")
