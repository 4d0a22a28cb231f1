"""Start a cluster as HoraeDB's guide does, with the settings of its samples, and run playbooks with an inventory of only hosts and groups."""

from __future__ import annotations

import contextlib
import json
import signal
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest
import tomli_w

from lab import engine
from tests.support import container_image, playbook, programs
from tests.support.cluster import until
from tests.support.inventory import hostvars
from tests.support.rows import Rows
from tests.support.traffic import Background, Reader

MEMBER = """
etcd-start-timeout-ms = 30000
peer-urls = "http://%(address)s:2380"
advertise-peer-urls = "http://%(address)s:2380"
client-urls = "http://%(address)s:2379"
advertise-client-urls = "http://%(address)s:2379"
data-dir = "%(data)s"
node-name = "%(name)s"
initial-cluster = "%(members)s"
[log]
level = "info"
"""
NODE = """
[server]
bind_addr = "0.0.0.0"
http_port = 5440
grpc_port = 8831
deploy_mode = "Cluster"
%(storage)s
[cluster_deployment]
mode = "WithMeta"
[cluster_deployment.meta_client]
cluster_name = "defaultCluster"
meta_addr = "http://%(member)s:2379"
lease = "10s"
timeout = "5s"
[cluster_deployment.etcd_client]
server_addrs = ["%(member)s:2379"]
[limiter]
write_block_list = ["{{ not_jinja }}"]
"""
UNIT = """[Service]
User=horae
Environment=%(environment)s
ExecStart=%(command)s
Restart=always
[Install]
WantedBy=multi-user.target
"""
# Removes the former daemons and the collection's, so that the next test can use the hosts.
CLEAN = r"""
rm -rf /etc/systemd/system/horae*.service.d /etc/rc.local /etc/cron.d/horae /etc/systemd/system/podman-restart.service.d /usr/lib/python3/dist-packages/trap_*
for unit in /etc/systemd/system/*horae*.service; do [ ! -e "$unit" ] || { systemctl disable --no-reload "${unit##*/}"; rm "$unit"; }; done
systemctl stop --no-block '*horae*'
pkill -KILL -x 'horae(meta-serve|db-server)|etcd'
systemctl stop '*horae*'
podman rm --all --force --time 0
systemctl daemon-reload
rm -rf /data /tmp/horae* /opt/horae* /etc/horaedb* /etc/horaemeta /var/lib/horae* /var/log/horae* /var/backups/horaemeta /etc/tmpfiles.d/horae* /usr/local/bin/horae*
"""


class Writer(Background):
    def __init__(self, rows):
        super().__init__(lambda: [rows.refused() for _ in self._every(0.2)])


class ByHand:
    """style: shell, link (a shell with a linked program), unit or container. The data is below /tmp, except with a unit."""

    def __init__(self, inventory, folder, machines, cluster):
        self.machines, self.cluster, self.folder = machines, cluster, folder
        self.places = [("horaemeta", host) for host in cluster.members] + [("horaedb", host) for host in cluster.nodes]
        self.hosts = list({**cluster.members, **cluster.nodes})
        self._connections = {host: {name: value for name, value in values.items() if name.startswith("ansible_")} for host, values in hostvars(inventory).items()}
        self.write_inventory()

    def write_inventory(self, **variables):
        groups = {"horaemeta": self.cluster.members, "horaedb": self.cluster.nodes}
        content = {group: {"hosts": {host: {**self._connections[host], **variables} for host in hosts}} for group, hosts in groups.items()}
        (self.folder / "hosts.yml").write_text(json.dumps(content))

    def start(self, style, storage=None):
        """storage: S3 and Kafka instead of local directories."""
        self._style, self._storage = style, storage
        self._image = container_image.archive(self.folder.parent / (self.folder.name + "-image"), programs.given()) if style == "container" else ""
        self.on_all(self._prepare, self.hosts)
        self.on_all(lambda host: self.start_daemon("horaemeta", host), self.cluster.members)
        until(lambda: None if self.output(self.hosts[0], "curl -s localhost:8080/api/v1/clusters").count("defaultCluster") else "no leader", 60)
        self.on_all(lambda host: self.start_daemon("horaedb", host), self.cluster.nodes)
        until(self.cluster.problem, 60)
        self.rows = Rows(self.cluster)
        self.rows.write()
        return self

    def on_all(self, action, hosts):
        with ThreadPoolExecutor(6) as pool:
            return list(pool.map(action, hosts))

    def output(self, host, command, *arguments):
        return self.machines.on(host).run(command, *arguments).stdout

    def _prepare(self, host):
        on, container = self.machines.on(host), self.machines.container(host)
        on.check_output("id horae || useradd --system horae; mkdir -p /data /etc/horaedb /etc/horaemeta; chown horae: /data")
        if self._image:
            engine.docker("cp", self._image.partition(":")[2], container + ":/data/image.tar")
            on.check_output("podman tag $(podman pull --quiet oci-archive:/data/image.tar) upstream && rm /data/image.tar")
        else:
            self.install(host, programs.given())
        if self._style == "link":
            on.check_output("cd /usr/local/bin && mv horaedb-server horaedb-2.1.0 && ln -s horaedb-2.1.0 horaedb-server")

    def install(self, host, paths):
        for name, path in paths.items():
            engine.docker("cp", "--follow-link", str(path), "%s:/usr/local/bin/%s" % (self.machines.container(host), name))

    def start_daemon(self, daemon, host):
        on, members = self.machines.on(host), self.cluster.members
        local = {"type": "Local", "data_dir": "%s/%s0" % ("/data" if self._style == "unit" else "/tmp", daemon)}
        store, wal = (self._storage.store, self._storage.wal) if self._storage else (local, local)
        values = {
            "storage": tomli_w.dumps({"analytic": {"storage": {"object_store": store}, "wal": wal}}),
            "address": {**members, **self.cluster.nodes}[host],
            "data": local["data_dir"],
            "name": "old-" + host,
            "members": ",".join("old-%s=http://%s:2380" % member for member in members.items()),
            "member": next(iter(members.values())),
        }
        config = "/etc/%s/%s.toml" % (daemon, daemon)
        on.check_output("printf %%s %s >%s", (MEMBER if daemon == "horaemeta" else NODE) % values, config)
        count = "DEFAULT_CLUSTER_NODE_COUNT=%d" % len(self.cluster.nodes)
        environment = count if daemon == "horaemeta" else "HORAEDB_SERVER_ADDR=" + values["address"]
        # Go's flags may have a single dash.
        flag = "-config" if daemon == "horaemeta" and self._style == "shell" else "--config"
        command = "%s/%s-server %s %s" % ("/usr/bin" if self._image else "/usr/local/bin", daemon, flag, config)
        if self._style == "unit":
            # The members' units have the name that the collection uses.
            unit = "horaemeta" if daemon == "horaemeta" else "my-horaedb"
            on.check_output("printf %%s %s >/etc/systemd/system/%s.service", UNIT % {"environment": environment, "command": command}, unit)
            on.check_output("systemctl daemon-reload && systemctl enable --now %s", unit)
        elif self._style == "container":
            options = "--restart=always --network=host --cgroups=disabled -e %s -v %s:%s" % (environment, config, config)
            on.check_output("systemctl unmask podman-restart; systemctl enable podman-restart; podman run -d --name %s %s upstream %s" % (daemon, options, command))
        else:
            line = "%s nohup %s >>/data/%s.log 2>&1 </dev/null &" % (environment, command, daemon)
            on.check_output("[ -e /etc/rc.local ] || echo '#!/bin/sh' >/etc/rc.local; chmod +x /etc/rc.local; echo %s >>/etc/rc.local", line)
            on.check_output("systemctl daemon-reload; setsid sh -c %s", line)

    def run(self, name, *arguments, **more):
        run = playbook.run("playbooks/%s.yml" % name, self.folder / "hosts.yml", *arguments, timeout=900, **more)
        print("%s.yml %s: rc %d after %.1f s\n%s" % (name, arguments, run.rc, run.seconds, run.output))
        return run

    def done(self, name, *arguments, **more):
        run = self.run(name, *arguments, **more)
        assert run.rc == 0, run.output
        return run

    def killed(self, kill_at, kill_after=0.0):
        run = self.run("takeover", kill_at=kill_at, kill_after=kill_after)
        assert run.rc == -signal.SIGKILL, run.output
        return run

    def processes(self):
        """Return the ID and the cgroup of each daemon's processes."""
        script = "for pid in $(pgrep -x %.15s); do echo $pid $(grep -m1 'systemd:\\|^0::' /proc/$pid/cgroup); done"
        return {(daemon, host): self.output(host, (script % (daemon + "-server")).replace("%", "%%")).splitlines() for daemon, host in self.places}

    def plan(self):
        """Run the playbook for the first time. Check that it stops without a change of the hosts."""
        before = self.processes()
        run = self.run("takeover")
        assert run.rc == 2 and "to take the cluster over" in run.output, run.output
        assert self.processes() == before
        assert not any(self.output(host, "ls -d /opt/horae* /var/lib/horae*") for host in self.hosts)
        return run

    def assert_refused(self, words, *arguments, **more):
        before = self.processes()
        run = self.run("takeover", *arguments, **more)
        assert run.rc == 2 and words in run.output, run.output
        assert self.processes() == before

    def assert_managed(self):
        for (daemon, host), lines in self.processes().items():
            assert len(lines) == 1 and lines[0].endswith("/%s.service" % daemon), (host, lines)
            assert self.machines.on(host).file("/opt/%s/current" % daemon).is_symlink
        self.cluster.assert_whole(90)
        self.rows.assert_kept(30)

    def reboot(self):
        self.on_all(self.machines.kill_host, self.hosts)
        self.on_all(self.machines.start_host, self.hosts)

    @contextlib.contextmanager
    def under_load(self):
        """Write and read during the block. Yield a dictionary that gets the outages of each node's table, in seconds."""
        outages = {}
        with Writer(self.rows), Reader(self.rows.readers()) as reader:
            yield outages
        outages.update({host: [round(outage.seconds, 1) for outage in reader.outages(host)] for host in self.cluster.nodes})
        print("outages: %s" % outages)


@pytest.fixture
def by_hand(inventory, tmp_path, machines, cluster):
    """Clean the hosts. Return a function that makes the ByHand for a cluster, by default the whole one."""
    for host in machines.addresses:
        machines.on(host).run(CLEAN)
    return lambda part=cluster: ByHand(inventory, tmp_path, machines, part)


def on_one_host(cluster, host):
    return replace(cluster, members={host: cluster.members[host]}, nodes={host: cluster.members[host]})
