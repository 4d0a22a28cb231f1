"""The tools that are compared. `first` deploys and tests a cluster on bare hosts, `again` finds nothing to change there."""

from __future__ import annotations

import json
import os
import subprocess
import tarfile
import tempfile
from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from io import BytesIO
from pathlib import Path
from typing import Optional

from bench.field import FOLDER, Field
from bench.same_work import MEMBER_UNITS, NODE_UNITS, Scripts
from lab import releases
from lab.paths import ROOT
from tests.support import floor
from tests.support.inventory import hostvars
from tests.support.playbook import COUNTING

HERE = Path(__file__).parent
TIMEOUT = 600
_INSTALL = """
cat > /run/installed.tar
tar --extract --directory=/ --file=/run/installed.tar --wildcards 'etc/sysusers.d/*'
systemd-sysusers
tar --extract --directory=/ --file=/run/installed.tar
rm /run/installed.tar
systemd-tmpfiles --create
systemctl daemon-reload
systemctl enable --now %s
"""


class Contender(ABC):
    name: str

    @abstractmethod
    def first(self) -> None: ...

    @abstractmethod
    def again(self) -> None: ...


def _run(command: Sequence[str], environment: Optional[Mapping[str, str]] = None) -> None:
    process_env = {**os.environ, **(environment or {})}
    result = subprocess.run(
        command, cwd=ROOT, env=process_env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=TIMEOUT, check=False
    )
    assert result.returncode == 0, f"`{' '.join(command)}` failed:\n{result.stdout[-5000:]}"


class Ansible(Contender):
    def __init__(self, field: Field, *arguments: str, environment: Optional[Mapping[str, str]] = None) -> None:
        self._command = ["ansible-playbook", "-i", str(field.inventory), *arguments]
        self._environment = dict(environment or {})

    def first(self) -> None:
        _run(self._command, self._environment)

    again = first

    def executions(self) -> int:
        """Return the number of modules that one run executes on all hosts together."""
        with tempfile.NamedTemporaryFile("r", prefix="bench-") as log:
            _run(self._command, {**self._environment, "PYTHONPATH": str(COUNTING), "HORAE_COUNT": log.name})
            return len(log.readlines())


class Site(Ansible):
    """This collection, as an operator runs it."""

    name = "site.yml"

    def __init__(self, field: Field) -> None:
        super().__init__(field, "site.yml")


class SiteWithFirewall(Ansible):
    """The same with the firewall of the sample inventories."""

    name = "site.yml with a firewall"

    def __init__(self, field: Field) -> None:
        super().__init__(field, "site.yml", "--extra-vars", "horaedb_cluster_firewall=true")


class FormerRelease(Ansible):
    name = "0.6.0 with a firewall"

    def __init__(self, field: Field, folder: Path) -> None:
        releases.extract("0.6.0", folder)
        environment = {"ANSIBLE_CONFIG": str(folder / "ansible.cfg")}
        super().__init__(field, str(folder / "site.yml"), "--extra-vars", "horaedb_cluster_firewall=true", environment=environment)


class Installed(Ansible):
    """The built archive without an ansible.cfg: five forks and no pipelining."""

    name = "installed, with a firewall and Ansible's defaults"

    def __init__(self, field: Field, folder: Path) -> None:
        (folder / "empty.cfg").touch()
        environment = {"ANSIBLE_CONFIG": str(folder / "empty.cfg"), "ANSIBLE_COLLECTIONS_PATH": str(folder / "installed")}
        _run(["ansible-galaxy", "collection", "build", "--output-path", str(folder)])
        _run(["ansible-galaxy", "collection", "install", "--offline", *map(str, folder.glob("*.tar.gz"))], environment)
        super().__init__(field, "horaedb.cluster.site", "--extra-vars", "horaedb_cluster_firewall=true", environment=environment)


class Prometheus(Ansible):
    """The best-known Ansible role for similar work. It installs one idle daemon on each host, and neither waits for it nor tests it."""

    name = "prometheus.prometheus"

    def __init__(self, field: Field, collections: Path) -> None:
        cache = FOLDER / "node_exporter"
        cache.mkdir(exist_ok=True)
        program = cache / "node_exporter"
        program.write_text("#!/bin/sh\nexec sleep infinity\n")
        program.chmod(0o755)
        play = {
            "hosts": "all",
            "gather_facts": True,
            "roles": [self.name + ".node_exporter"],
            "vars": {"node_exporter_local_cache_path": str(cache)},
        }
        path = FOLDER / "prometheus.json"
        path.write_text(json.dumps([play]))
        super().__init__(field, str(path), "--skip-tags", "download", environment={"ANSIBLE_COLLECTIONS_PATH": str(collections)})


class Replay:
    """The files that site.yml has installed on each host. The other tools install the same files."""

    def __init__(self, field: Field) -> None:
        self.archives = {host: field.installed(host) for host in [*field.members, *field.nodes]}

    def unpacked(self, folder: Path) -> dict[str, list[dict[str, object]]]:
        """Extract the files to `folder`. Return their properties by host, for tools that copy files."""
        plan = {}
        for host, content in self.archives.items():
            with tarfile.open(fileobj=BytesIO(content)) as archive:
                archive.extractall(folder / host)
                plan[host] = [_entry(member, folder / host) for member in archive]
        return plan


def _entry(member: tarfile.TarInfo, folder: Path) -> dict[str, object]:
    kind = "folder" if member.isdir() else "link" if member.issym() else "file"
    return {
        "kind": kind,
        "path": "/" + member.name,
        "source": member.linkname or str(folder / member.name),
        "mode": oct(member.mode)[2:],
        "user": member.uname,
        "group": member.gname,
    }


class Floor(Contender):
    """Shell scripts over parallel ssh that already know what to do: the minimum cost."""

    name = "ssh scripts"

    def __init__(self, field: Field, replay: Replay) -> None:
        self._field = field
        self._replay = replay
        self._scripts = Scripts.of(field)
        self._sockets = FOLDER / "ssh"
        self._sockets.mkdir(exist_ok=True)
        values = hostvars(field.inventory)
        self._ssh = {host: floor.ssh(values[host], self._sockets) for host in replay.archives}

    def first(self) -> None:
        self._all(self._field.members, _INSTALL % " ".join(MEMBER_UNITS))
        self._one(self._scripts.led)
        self._all(self._field.nodes, _INSTALL % " ".join(NODE_UNITS))
        self._one(self._scripts.served)

    def again(self) -> None:
        floor.Floor(self._field.cluster, self._field.inventory, self._sockets).seconds()

    def _one(self, script: str) -> None:
        _run([*self._ssh[self._field.members[0]], "set -e\n" + script])

    def _all(self, hosts: Sequence[str], script: str) -> None:
        """Run a script on all hosts at once, with the host's archive as its input."""
        processes = []
        for host in hosts:
            # Use a file: a pipe is smaller than an archive, so each host would wait for the previous one.
            with tempfile.TemporaryFile() as archive:
                archive.write(self._replay.archives[host])
                archive.seek(0)
                processes.append(subprocess.Popen([*self._ssh[host], "set -e\n" + script], stdin=archive))
        exit_codes = [process.wait(TIMEOUT) for process in processes]
        assert not any(exit_codes), "the ssh scripts failed"


class Pyinfra(Contender):
    """A similar tool that needs neither Python on the hosts nor a module for each step (bench/pyinfra_deploy.py)."""

    name = "pyinfra"

    def __init__(self, field: Field, replay: Replay, programs: Path) -> None:
        scripts, values = Scripts.of(field), hostvars(field.inventory)
        plan = {
            "hosts": replay.unpacked(FOLDER / "files"),
            "members": field.members,
            "units": {"member": MEMBER_UNITS, "node": NODE_UNITS},
            "led": scripts.led,
            "served": scripts.served,
            "ssh": {
                host: {
                    "ssh_hostname": values[host]["ansible_host"],
                    "ssh_user": values[host]["ansible_user"],
                    "ssh_key": values[host]["ansible_ssh_private_key_file"],
                    "ssh_strict_host_key_checking": "off",
                }
                for host in replay.archives
            },
        }
        path = FOLDER / "plan.json"
        path.write_text(json.dumps(plan))
        # Use pyinfra's own packages instead of those of the tests.
        self._environment = {"BENCH_PLAN": str(path), "VIRTUAL_ENV": str(programs.parent)}
        self._command = [str(programs / "pyinfra"), "-y", str(HERE / "pyinfra_inventory.py"), str(HERE / "pyinfra_deploy.py")]

    def first(self) -> None:
        _run(self._command, self._environment)

    again = first
