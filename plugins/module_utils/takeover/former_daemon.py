# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""A daemon that was started by hand: how to stop it permanently, and how to start it again."""

# The procedures run without an AnsibleModule, and run_command can't leave a process running.
# pylint: disable=ansible-bad-function

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
from dataclasses import dataclass, field
from typing import Dict, List, Mapping, Optional, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover import processes, starters
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.commands import Command
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.places import FOLDER
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.processes import Container, Process, TakeoverRefused

# These programs don't start a child again, except for a shell with a script, which is ended with the daemon.
HARMLESS_PARENTS = ("systemd", "sh", "bash", "dash", "zsh", "fish", "sudo", "su", "runuser", "setsid", "tmux:", "screen", "sshd", "cron", "crond", "atd")
# Seconds between SIGTERM and SIGKILL. With upstream's lease, HoraeMeta may forget a data node 3.3 s after its stop. SIGKILL loses no acknowledged row.
GRACE = 2
# Seconds. HoraeDB exits at its start while HoraeMeta has no leader.
START_TIMEOUT, SURVIVES = 60.0, 3.0
KEPT_SUFFIX = "-before-takeover"
# podman before 5.1 can't change a restart policy. Only this unit applies it at a boot.
PODMAN_DROP_IN = starters.UNITS + "/podman-restart.service.d/horaedb-takeover.conf"
PODMAN_RESTART = """[Service]
ExecStart=
ExecStart=/bin/sh -c 'podman ps -aq --no-trunc --filter restart-policy=always | grep -vxF "$$(cat %s/*/container)" | xargs -r podman start'
""" % FOLDER


@dataclass
class FormerDaemon:
    """name: horaemeta or horaedb. active: the running units that have started it. lines: file and text of the lines that start it.
    files: paths that it has to give up. suspects: units and lines that stay, because they only mention it or the operator has excluded them.

    The fields from `command` to `gid` start a process without a unit or a container. The environment may contain secrets.
    """

    name: str
    units: List[str] = field(default_factory=list)
    files: List[str] = field(default_factory=list)
    active: List[str] = field(default_factory=list)
    enabled: List[str] = field(default_factory=list)
    lines: List[List[str]] = field(default_factory=list)
    container: Dict[str, str] = field(default_factory=dict)
    command: List[str] = field(default_factory=list)
    executable: str = ""
    environment: List[str] = field(default_factory=list, repr=False)
    directory: str = "/"
    output: str = ""
    uid: int = 0
    gid: int = 0
    line_names: List[str] = field(default_factory=list)
    suspects: List[str] = field(default_factory=list)

    @classmethod
    def examine(
        cls, host: Host, name: str, process: Process, container: Optional[Container], include: Sequence[str] = (), exclude: Sequence[str] = ()
    ) -> FormerDaemon:
        """Find the starters. include and exclude: the operator's decisions, by the names in the plan."""
        program, names = name + "-server", [container.name, container.details["Id"]] if container else []

        def is_starter(starter: str, command: Command, targets: Sequence[str]) -> bool:
            return starter not in exclude and (command.starts(program, targets) or (starter in include and command.mentions(program)))

        commands, boot_lines = starters.unit_commands(host, process), list(starters.boot_lines())
        if container:  # a container isn't a part of the unit that has started it
            owners = [unit for unit, command in commands.items() if is_starter(unit, command, names) or _composes(command, container, program)]
            owners = [unit for unit in owners if unit not in exclude]
        else:
            owners = [unit for unit, command in commands.items() if unit == process.service and _has_started(host, unit, command, process, program)]
        for unit in set(owners).intersection(exclude):
            raise TakeoverRefused("%s runs %s and would start it again. Remove it from horaedb_takeover_exclude" % (unit, program))
        units = [unit for unit, command in commands.items() if unit in owners or is_starter(unit, command, names)]
        lines = [line for line in boot_lines if is_starter(line.name, line.command, [*names, *units])]
        others = {unit: command for unit, command in commands.items() if unit not in units}
        others.update({line.name: line.command for line in boot_lines if line not in lines})
        states = {unit: starters.unit_property(host, unit, "UnitFileState") for unit in units}
        former = cls(
            name,
            units=units,
            files=[path for unit in units for path in _files_of(host, unit)],
            active=[unit for unit in owners if starters.unit_property(host, unit, "ActiveState") in ("active", "activating")],
            enabled=[unit for unit in units if states[unit] == "enabled"],
            lines=[[line.file, line.text] for line in lines],
            line_names=[line.name for line in lines],
            suspects=[other for other, command in others.items() if command.mentions(program) or command.starts(program, [*names, *units])],
            container=container.summary if container else {},
            command=process.words("cmdline"),
            executable=process.link("exe"),
            environment=process.words("environ"),
            directory=process.link("cwd") or "/",
            output=process.link("fd/1"),
            uid=int(process.status("Uid")),
            gid=int(process.status("Gid")),
        )
        former._refuse_unknown_starters(process, [unit for unit in units if states[unit] == "generated"])
        former._refuse_shared_unit(commands)
        return former

    @property
    def program(self) -> str:
        return self.name + "-server"

    @property
    def folder(self) -> str:
        return os.path.join(FOLDER, self.name)

    def describe_starters(self) -> List[str]:
        """Describe everything that disable() turns off."""
        container = ["the container %(name)s of %(engine)s with the restart policy %(restart)s" % self.container] if self.container else []
        # A line may contain a secret.
        return [*("the unit " + unit for unit in self.units), *container, *("its line in " + name for name in self.line_names)]

    def disable(self, host: Host) -> None:
        """Prevent its start at the next boot. The process keeps running."""
        for file, line in self.lines:
            starters.switch_line(file, line, self.name, is_on=False)
        for unit in self.enabled:
            _run(host, ["systemctl", "disable", "--quiet", "--no-reload", unit])
        if self.container and self.container["restart"] != "no" and not self._set_restart_policy(host, "no"):
            host.write(self.folder + "/container", self.container["id"].encode() + b"\n", 0o600, "root")
            host.mkdir(os.path.dirname(PODMAN_DROP_IN), 0o755, "root")
            host.write(PODMAN_DROP_IN, PODMAN_RESTART.encode(), 0o644, "root")
        # After a power cut, it must not start again on outdated data.
        _run(host, ["sync", "--file-system", starters.UNITS])

    def stop(self, host: Host) -> None:
        daemons = processes.running(self.program)
        if self.active:
            # Another unit, such as the data node's on the same host, may require this one.
            _run(host, ["systemctl", "stop", "--no-block", "--job-mode=ignore-dependencies", *self.active])
        if self.container and daemons:
            host.run([self.container["engine"], "stop", "--time=%d" % GRACE, self.container["id"]])
        for daemon in [] if self.active or self.container else daemons:
            for script in self._scripts(daemon):
                script.send(signal.SIGKILL)
            daemon.send(signal.SIGTERM)
        if not _have_ended(daemons, GRACE):
            for daemon in daemons:
                daemon.send(signal.SIGKILL)
        if not _have_ended(daemons, START_TIMEOUT):
            raise TakeoverRefused("%s doesn't end after SIGKILL. Check the host's disks" % self.program)

    def put_away(self, host: Host) -> None:
        """Move the stopped daemon's files to its folder, and rename its container. The new unit would delete a container with its own name."""
        if self.active:
            _run(host, ["systemctl", "stop", "--job-mode=ignore-dependencies", *self.active])
        self._rename_container(host, KEPT_SUFFIX)
        for path in self.files:
            if os.path.lexists(path):
                _move(host, path, self._kept(path))

    def enable(self, host: Host) -> None:
        """Undo disable() and put_away()."""
        for path in self.files:
            if os.path.lexists(self._kept(path)) and not os.path.lexists(path):
                _move(host, self._kept(path), path)
        _run(host, ["systemctl", "daemon-reload"])
        for unit in self.enabled:
            _run(host, ["systemctl", "enable", "--quiet", unit])
        if self.container:
            self._rename_container(host, "")
            self._set_restart_policy(host, self.container["restart"])
            host.remove(self.folder + "/container")
        for file, line in self.lines:
            starters.switch_line(file, line, self.name, is_on=True)

    def start(self, host: Host) -> None:
        def poll(_elapsed: float) -> Optional[str]:
            error = "" if processes.running(self.program) else self._launch(host)
            host.sleep(SURVIVES)
            return None if processes.running(self.program) else error or "it exits at its start"

        error = wait(poll, START_TIMEOUT, 0).missing
        if error:
            raise TakeoverRefused("the former %s can't be started again: %s. Start it by hand, and run horaedb.cluster.takeover again" % (self.program, error))

    def _launch(self, host: Host) -> str:
        """Start the daemon once. Return the error, if any."""
        # A unit of systemd-run is gone after its stop.
        units = [unit for unit in self.active if starters.unit_property(host, unit, "LoadState") == "loaded"]
        if units or self.container:
            engine = [self.container["engine"], "start", self.container["id"]] if self.container else []
            result = host.run(["systemctl", "restart", "--job-mode=ignore-dependencies", *units] if units else engine)
            return result.output if result.rc else ""
        command, executable = self.command, self.executable or None
        names = [os.path.basename(word) for word in command]
        if os.path.basename(self.executable) != self.program and self.program in names:
            # A process is found by the name of the executed file, so execute the link or the script itself.
            command, executable = command[names.index(self.program) :], None
        with open(self.output if os.path.isfile(self.output) else self.folder + "/output.log", "ab") as output:
            subprocess.Popen(
                command,
                executable=executable,
                cwd=self.directory if os.path.isdir(self.directory) else "/",
                env=dict(entry.partition("=")[::2] for entry in self.environment),
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=True,
                preexec_fn=self._change_user,
            )
        return ""

    def _change_user(self) -> None:
        os.setgroups([self.gid])
        os.setgid(self.gid)
        os.setuid(self.uid)

    def _scripts(self, daemon: Process) -> List[Process]:
        """Return the parent if it is a script that may start the daemon again."""
        return [parent for parent in daemon.ancestors[:1] if Command(" ".join(parent.words("cmdline")), parent.link("cwd") or "/").mentions(self.program)]

    def _refuse_unknown_starters(self, process: Process, generated_units: Sequence[str]) -> None:
        parent = next((parent.status("Name") for parent in process.ancestors), "systemd")
        is_user_unit = "/user@" in processes.read_text("/proc/%d/cgroup" % process.pid) and parent == "systemd" and not process.service.startswith("user@")
        starter = next(iter(generated_units), process.service if is_user_unit else "")
        starter = starter or ("" if self.active or self.container or parent in HARMLESS_PARENTS else parent)
        if starter:
            raise TakeoverRefused("%s is started by %s, which this playbook can't disable. Start it by a system unit first" % (self.program, starter))

    def _refuse_shared_unit(self, commands: Mapping[str, Command]) -> None:
        other_program = "horaedb-server" if self.name == "horaemeta" else "horaemeta-server"
        others = processes.running(other_program)
        shared = [unit for unit in self.active for other in others if unit == other.service or (self.container and commands[unit].mentions(other_program))]
        if shared:
            raise TakeoverRefused("%s runs both daemons, so they can't be stopped one at a time. Give each its own unit first" % shared[0])

    def _set_restart_policy(self, host: Host, policy: str) -> bool:
        result = host.run([self.container["engine"], "update", "--restart=" + policy, self.container["id"]])
        if result.rc != 0 and self.container["engine"] != "podman" and policy == "no":
            raise TakeoverRefused("the restart policy of the container %s can't be changed: %s" % (self.container["name"], result.output))
        return result.rc == 0

    def _rename_container(self, host: Host, suffix: str) -> None:
        if self.container:
            engine, name = self.container["engine"], self.container["name"] + suffix
            # A unit may have removed its container.
            current = host.run([engine, "container", "inspect", "--format={{.Name}}", self.container["id"]]).out.strip().lstrip("/")
            if current not in ("", name):
                _run(host, [engine, "rename", self.container["id"], name])

    def _kept(self, path: str) -> str:
        return os.path.join(self.folder, os.path.basename(path))


def _has_started(host: Host, unit: str, command: Command, process: Process, program: str) -> bool:
    """Return True if the unit that contains the process exists to run it, unlike sshd's or a supervisor's."""
    has_plain_parent = all(parent.status("Name") in HARMLESS_PARENTS or parent.status("Name").endswith(".sh") for parent in process.ancestors[:1])
    return starters.unit_property(host, unit, "MainPID") == str(process.pid) or command.starts(program) or (has_plain_parent and command.mentions(program))


def _composes(command: Command, container: Container, program: str) -> bool:
    labels = (container.details.get("Config") or {}).get("Labels") or {}
    return "com.docker.compose.project" in labels and bool(re.search(r"compose .*\bup\b", command.text)) and command.mentions(program)


def _files_of(host: Host, unit: str) -> List[str]:
    paths = [starters.unit_property(host, unit, "FragmentPath"), "%s/%s" % (starters.UNITS, unit), "%s/%s.d" % (starters.UNITS, unit)]
    return [path for path in dict.fromkeys(paths) if path.startswith(starters.UNITS + "/") and os.path.lexists(path) and not path.endswith("@.service")]


def _move(host: Host, source: str, target: str) -> None:
    """Move a file or a folder. If it has to be copied to another file system, sync the copy before the source is deleted."""
    shutil.move(source, target, copy_function=lambda file, copy: _run(host, ["sync", str(shutil.copy2(file, copy))]))


def _have_ended(daemons: Sequence[Process], timeout: float) -> bool:
    def poll(_elapsed: float) -> Optional[str]:
        # The main thread ends first, and the ports stay open until the last one has ended.
        return "it runs" if any(daemon.is_alive or int(daemon.status("Threads") or 0) > 1 for daemon in daemons) else None

    return wait(poll, timeout, 0.02).missing is None


def _run(host: Host, command: Sequence[str]) -> None:
    result = host.run(command)
    if result.rc != 0:
        raise TakeoverRefused("`%s` failed with exit status %d: %s" % (" ".join(command), result.rc, result.output))
