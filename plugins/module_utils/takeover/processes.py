# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Find the process of a daemon that was started by hand, and its container. Only reads."""

from __future__ import annotations

import contextlib
import json
import os
import re
from dataclasses import dataclass
from typing import Any, Dict, List, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host

# With the package podman-docker, the command docker is podman too.
ENGINES = ("podman", "docker")
# Linux shortens the name of a process.
NAME_LENGTH = 15


class TakeoverRefused(Failure):
    """The daemon can't be taken over. The text contains the reason and the remedy."""

    kind = "takeover.refused"


def read_text(path: str) -> str:
    """Return an empty text for a file that can't be read: a process may have ended, and a container's root can't inspect other users' processes."""
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as stream:
            return stream.read()
    except OSError:
        return ""


@dataclass(frozen=True)
class Process:
    pid: int

    def status(self, field: str) -> str:
        match = re.search(r"^%s:\s*(\S*)" % field, read_text("/proc/%d/status" % self.pid), re.MULTILINE)
        return match[1] if match else ""

    def words(self, file: str) -> List[str]:
        """Return the content of `cmdline` or `environ`."""
        return read_text("/proc/%d/%s" % (self.pid, file)).split("\0")[:-1]

    def link(self, name: str) -> str:
        with contextlib.suppress(OSError):
            return re.sub(r" \(deleted\)$", "", os.readlink("/proc/%d/%s" % (self.pid, name)))
        return ""

    def send(self, number: int) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.kill(self.pid, number)

    @property
    def is_alive(self) -> bool:
        return self.status("State") not in ("", "Z", "X")

    @property
    def ancestors(self) -> List[Process]:
        """The parent first, without process 1."""
        parent = Process(int(self.status("PPid") or 0))
        return [parent, *parent.ancestors] if parent.pid > 1 else []

    @property
    def service(self) -> str:
        """The systemd service that contains the process. This may be sshd's or cron's."""
        names = re.findall(r"/([^/\n]+\.service)", read_text("/proc/%d/cgroup" % self.pid))
        return str(names[-1]) if names else ""

    @property
    def has_own_pids(self) -> bool:
        """True in a container."""
        return len(re.findall(r"^NSpid:(.*)", read_text("/proc/%d/status" % self.pid) + "\nNSpid:", re.MULTILINE)[0].split()) > 1


def running(program: str) -> List[Process]:
    processes = [Process(int(name)) for name in os.listdir("/proc") if name.isdigit()]
    return [process for process in processes if process.status("Name") == program[:NAME_LENGTH] and process.is_alive]


@dataclass(frozen=True)
class Container:
    """details: the output of the engine's command `inspect`."""

    engine: str
    details: Dict[str, Any]

    @property
    def name(self) -> str:
        return str(self.details["Name"]).lstrip("/")

    @property
    def summary(self) -> Dict[str, str]:
        policy = (self.details["HostConfig"].get("RestartPolicy") or {}).get("Name") or "no"
        return {"engine": self.engine, "id": self.details["Id"], "name": self.name, "restart": policy}

    def refuse_other_ports(self) -> None:
        for port, bindings in (self.details["HostConfig"].get("PortBindings") or {}).items():
            if bindings and port.split("/")[0] not in [binding["HostPort"] for binding in bindings]:
                raise TakeoverRefused(
                    "the container %s publishes port %s as %s, but the new daemon will listen on the host. Use the same number in its configuration"
                    % (self.name, port, bindings[0]["HostPort"])
                )

    def mounted_path(self, path: str) -> str:
        """Return the host's path of a path in a volume or a bind mount, or an empty text."""
        mounts = [mount for mount in self.details.get("Mounts") or () if os.path.commonpath([mount["Destination"], path]) == mount["Destination"]]
        mount = max(mounts, key=lambda mount: len(mount["Destination"]), default=None)
        return os.path.normpath(os.path.join(mount["Source"], os.path.relpath(path, mount["Destination"]))) if mount and mount.get("Source") else ""

    def own_path(self, host: Host, process: Process, path: str) -> str:
        """Return the host's path of a directory in the container's own file system, which also exists after the container has stopped."""
        layer = re.search(r"^(?:\S+ ){4}/ .* - overlay .*\bupperdir=([^,\s]+)", read_text("/proc/%d/mountinfo" % process.pid), re.MULTILINE)
        data = self.details.get("GraphDriver") or {}
        root = (data.get("Data") or {}).get("UpperDir") or (layer[1] if layer and data.get("Name") != "vfs" else "")
        root = root or (host.run(["podman", "mount", self.details["Id"]]).out.strip() if self.engine == "podman" else "")
        view = "/proc/%d/root%s" % (process.pid, path)
        names = [os.path.relpath(os.path.join(parent, name), view) for parent, _folders, files in os.walk(view) for name in files]
        # The image may contain a part of the data, or a file system may be mounted below the directory.
        missing = [name for name in names if not os.path.lexists("%s%s/%s" % (root, path, name)) and os.path.lexists(os.path.join(view, name))]
        if not root or missing:
            raise TakeoverRefused("%s in the container %s can't be read from the host. Move the data to a volume first" % (path, self.name))
        return str(root + path)


def container_of(host: Host, process: Process) -> Optional[Container]:
    """Return the process's container, or None if it runs on the host."""
    family = {member.pid for member in (process, *process.ancestors)}
    for engine in ENGINES:
        ids = host.run([engine, "ps", "--quiet"]).out.split()
        for details in json.loads(host.run([engine, "inspect", *ids]).out or "[]") if ids else ():
            if details["State"]["Pid"] in family:
                return Container(engine, details)
    if process.has_own_pids:
        raise TakeoverRefused("process %d runs in a container that neither docker nor podman lists for root. Only those can be taken over" % process.pid)
    return None
