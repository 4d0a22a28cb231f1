# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The steps of a takeover that need no cluster model. take_over.py has the others."""

from __future__ import annotations

import contextlib
import os
import pwd
import re
from typing import Any, Dict, List, Mapping, Optional, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import ownership
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import work_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import disk_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover import places, processes
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.former_daemon import FormerDaemon
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.processes import Container, Process, TakeoverRefused
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.record import Record, is_managed

# Seconds. An interrupted run may still wait for the new daemon, and then for the former daemon.
LOCK_TIMEOUT = 300.0


def resume_former(context: Context, daemon: str) -> Dict[str, Any]:
    """After an interrupted takeover, return to the former daemon unless the new one has served. Preflight then sees a whole cluster."""
    host = context.machine
    with work_lock.locked(places.LOCK, LOCK_TIMEOUT, create=False):
        record = Record.load(host, daemon)
        if record and (record.is_switching or not processes.running(record.former.program)):
            if not context.may_change():
                raise TakeoverRefused("the takeover of %s was interrupted. Run horaedb.cluster.takeover without --check" % daemon)
            if record.is_switching:
                record.undo_switch(host)
            record.former.start(host)
            context.changed = True
        if is_managed(host, daemon):
            return {"former": {}}
        return {"former": {"pid": the_process(daemon).pid}}


def examine_former(context: Context, daemon: str, directories: Mapping[str, str], include: Sequence[str] = (), exclude: Sequence[str] = ()) -> Dict[str, Any]:
    """Describe the running daemon without secrets. directories: key of its configuration -> its data directory, as the process names it."""
    host, process = context.machine, the_process(daemon)
    container = processes.container_of(host, process)
    former = FormerDaemon.examine(host, daemon, process, container, include, exclude)
    if container:
        container.refuse_other_ports()
    paths = {key: os.path.normpath(os.path.join(former.directory, path)) for key, path in directories.items()}
    on_host = {key: _host_path(context, process, container, path, bool(former.units)) for key, path in paths.items()}
    missing = [path for path in on_host.values() if not os.path.isdir(path)]
    if missing:
        raise TakeoverRefused("%s's data directory %s doesn't exist. Restore the file that it was started with" % (daemon, missing[0]))
    program = _program(process, former)
    command = [container.engine, "exec", container.details["Id"], program.partition("/root")[2] or former.executable] if container else [program]
    version = re.search(r"^Version: *(\S+)", host.run([*command, "-V"], 20).out, re.MULTILINE) if daemon == "horaedb" else None
    wal = on_host.get("analytic.wal.data_dir")
    description = {
        "pid": process.pid,
        "program": program,
        "version": version[1] if version else "",
        "starters": former.describe_starters(),
        "suspects": former.suspects,
        "candidates": [*former.units, *former.line_names, *former.suspects],
        "choices": {"include": include, "exclude": exclude},
        "directories": on_host,
        "foreign": {path: _foreign_names(daemon, path, list(on_host.values())) for path in on_host.values()},
        "in_container": [on_host[key] for key, path in paths.items() if container and not _is_bound(container, path)],
        "owner": next((_owner(path) for path in on_host.values()), "root"),
        "shards": sorted(disk_shards.on_disk(wal)) if wal else [],
        "is_install_dir_used": bool(set(host.names("/opt/" + daemon)) - {"generations", ".lock", "outside.json"}),
    }
    return {"former": description}


def record_former(context: Context, daemon: str, former: Mapping[str, Any]) -> None:
    """Write the record with which a later run can start the daemon again. former: the result of examine_former()."""
    host, process = context.machine, the_process(daemon)
    owners = {path: "%d:%d" % (os.stat(path).st_uid, os.stat(path).st_gid) for path in former["directories"].values()}
    directories = (context.member if daemon == "horaemeta" else context.node).directories
    examined = FormerDaemon.examine(host, daemon, process, processes.container_of(host, process), **former["choices"])
    record = Record(examined, owners, directories[daemon + "_install_dir"])
    stats = {path: os.stat(os.path.join(path, name)) for path in owners for name in ownership.own_names(path, ("store", "wal"))}
    record.data_owners = {path: "%d:%d" % (stat.st_uid, stat.st_gid) for path, stat in stats.items()}
    record.former.files.append("%s/%s.toml" % (directories[daemon + "_config_dir"], daemon))
    context.changed = True
    if context.may_change():
        record.save(host)


def the_process(daemon: str) -> Process:
    program = daemon + "-server"
    candidates = processes.running(program)
    if not candidates:
        raise TakeoverRefused("no process %s runs. Start it, or remove the host from its group and add it after the takeover" % program)
    if len(candidates) > 1:
        raise TakeoverRefused("%d processes %s run, but this collection manages one on each host" % (len(candidates), program))
    return candidates[0]


def _foreign_names(daemon: str, path: str, directories: Sequence[str]) -> List[str]:
    """Return the entries that the daemon hasn't created. Refuse names that a copy would take for its data."""
    names = ownership.foreign_names(path, ownership.DATA[daemon], directories)
    for name in set(names).intersection(ownership.own_names(path)):
        raise TakeoverRefused("%s/%s is in the data directory of %s, but belongs to another daemon. Move it away first" % (path, name, daemon))
    return names


def _host_path(context: Context, process: Process, container: Optional[Container], path: str, has_unit: bool) -> str:
    if container is None:
        return path
    mounted = container.mounted_path(path)
    if not _is_bound(container, path) and (container.details["HostConfig"].get("AutoRemove") or (has_unit and not mounted)):
        raise TakeoverRefused("%s is inside the container %s, which may be removed when it stops. Move the data to a bind mount first" % (path, container.name))
    return mounted or container.own_path(context.machine, process, path)


def _is_bound(container: Container, path: str) -> bool:
    """Return True if the path is in a directory of the host, and not in the engine's storage."""
    mounted = container.mounted_path(path)
    return any(mount["Type"] == "bind" and (mounted + "/").startswith(mount["Source"].rstrip("/") + "/") for mount in container.details.get("Mounts") or ())


def _program(process: Process, former: FormerDaemon) -> str:
    """Return a path of the running program on the host. /proc/PID/exe also works after the file was replaced."""
    if os.path.basename(former.executable).startswith(former.program):
        return "/proc/%d/exe" % process.pid
    path = os.path.join(former.directory, next((word for word in former.command if os.path.basename(word) == former.program), former.program))
    return "/proc/%d/root%s" % (process.pid, path) if former.container else path


def _owner(path: str) -> str:
    with contextlib.suppress(KeyError):
        return pwd.getpwuid(os.stat(path).st_uid).pw_name
    return str(os.stat(path).st_uid)
