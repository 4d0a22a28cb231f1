# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read the state of the host, with one `systemctl show` and a few small files."""

from __future__ import annotations

import json
import posixpath
from dataclasses import replace
from typing import Any, Dict, List, Mapping, Optional, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.service import image
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import HostReader, Stat
from ansible_collections.horaedb.cluster.plugins.module_utils.service.plan import FOREIGN, Damage, Service, ServiceFacts
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import MANIFEST, MARK, Desired, Layout, Refused

# Permissions in a generation: the group reads secrets and runs the binary, others have no access.
DIRECTORY_MODE = 0o750
# The directories above contain nothing to read, but every process must be able to pass through them, even if it restarts as a former user.
PASSAGE_MODE = 0o751
BINARY_MODE = 0o750
TEXT_MODE = 0o640
UNIT_MODE = 0o644
ROOT = "root"

PROPERTIES = (
    "ActiveState,SubState,MainPID,InvocationID,UnitFileState,NeedDaemonReload,ExecMainStartTimestampMonotonic,"
    "NRestarts,Result,ExecMainCode,ExecMainStatus"
)
# si_code of SIGCHLD, as systemd shows it in ExecMainCode.
_EXITED = "1"

LINKS = ("current", "previous", "staged")


def service(host: HostReader, layout: Layout) -> Service:
    """Read the service's state from systemd and the process."""
    result = host.run(["systemctl", "show", layout.service, "--property=" + PROPERTIES])
    if result.rc != 0:
        raise Refused("systemd doesn't answer on this host, so it can't run %s: %s" % (layout.name, result.output))
    properties = dict(line.split("=", 1) for line in result.out.splitlines() if "=" in line)
    pid = int(properties.get("MainPID") or 0)
    code, status = properties.get("ExecMainCode", "0"), properties.get("ExecMainStatus", "0")
    return Service(
        active=properties.get("ActiveState", "inactive"),
        sub=properties.get("SubState", "dead"),
        pid=pid,
        invocation=properties.get("InvocationID", ""),
        enabled=properties.get("UnitFileState") == "enabled",
        needs_reload=properties.get("NeedDaemonReload") == "yes",
        started=int(properties.get("ExecMainStartTimestampMonotonic") or 0) / 1e6,
        restarts=int(properties.get("NRestarts") or 0),
        result=properties.get("Result", ""),
        died_of="" if code == "0" else ("exit status " if code == _EXITED else "signal ") + status,
        running=_generation_of_process(host, pid) if pid and properties.get("ActiveState") != "deactivating" else None,
    )


def installed(host: HostReader, layout: Layout) -> ServiceFacts:
    """Read the service, its unit and the names of its generations."""
    generations = [name for name in host.names(layout.generations) if not name.startswith(".")]
    unit = host.read(layout.unit)
    current, previous, staged = (_link(host, layout, name) for name in LINKS)
    return ServiceFacts(
        service=service(host, layout),
        unit=None if unit is None else unit.decode(errors="replace"),
        current=current,
        previous=previous,
        staged=staged,
        generations=tuple(sorted(generations, key=lambda name: _mtime(host, layout.generation(name)))),
        distrusted=(host.read(layout.distrusted) or b"").decode(errors="replace"),
    )


def read_facts(host: HostReader, desired: Desired) -> ServiceFacts:
    """Read everything that the plan needs."""
    layout = desired.layout
    state = installed(host, layout)
    if desired.staged:
        return state
    gid, generations = host.gid(desired.group), list(state.generations)
    present = desired.generation in generations
    damage = _damage(host, desired, gid) if present else ()
    lacks_binary = desired.binary is not None and (not present or any(d.name == desired.binary.name for d in damage))
    record = recorded(host, layout)
    desired_record = record_of(desired)
    return replace(
        state,
        root_ok=all(_has_permissions(host.stat(d), PASSAGE_MODE, 0) for d in (layout.root_target, layout.generations))
        and (not present or _has_permissions(host.stat(desired.directory), DIRECTORY_MODE, gid)),
        leftovers=_leftovers(host, layout.generations) + _leftovers(host, desired.directory),
        damage=damage,
        outside=tuple(_outside(host, desired)),
        links=tuple(path for path, target in desired.links if not _is_linked(host, path, desired.fill(target))),
        unwanted=tuple(sorted(set(record["files"] + record["links"]) - set(desired_record["files"] + desired_record["links"]))),
        recorded=all(set(desired_record[kind]) <= set(record[kind]) for kind in desired_record),
        same_binary=_find_same_binary(host, desired, generations, gid) if lacks_binary else None,
        image=desired.image is None or image.present(host, desired.image),
    )


def record_of(desired: Desired) -> Dict[str, List[str]]:
    return {"files": sorted(f.path for f in desired.outside), "links": sorted(path for path, _target in desired.links)}


def recorded(host: HostReader, layout: Layout) -> Dict[str, List[str]]:
    """Return the paths that earlier runs created outside the root."""
    record = _parse_json(host.read(layout.record))
    return {kind: list(record.get(kind) or ()) for kind in ("files", "links", "made")}


def manifest(host: HostReader, directory: str) -> Mapping[str, Any]:
    return _parse_json(host.read(posixpath.join(directory, MANIFEST)))


def recorded_version(host: HostReader, directory: str) -> str:
    """Return the version output in a generation's manifest; empty if there is none."""
    return str(manifest(host, directory).get("version", ""))


def differences(host: HostReader, desired: Desired, generation: Optional[str]) -> List[str]:
    """Return the parts in which `generation` differs from the desired state: `program`, `configuration`, or both."""
    if generation is None or generation == desired.generation or desired.staged:
        return []
    directory = desired.layout.generation(generation)
    manifest_data = manifest(host, directory)
    image_reference = desired.image.reference if desired.image else None
    same_program = (manifest_data.get("sha256"), manifest_data.get("image")) == (desired.binary.sha256 if desired.binary else None, image_reference)
    # A unit contains the names of its generation and its image.
    former_unit = desired.unit.replace(desired.generation, generation)
    if image_reference:
        former_unit = former_unit.replace(image_reference, str(manifest_data.get("image")))
    texts = {**desired.texts, desired.layout.service: former_unit.encode()}
    same_texts = all(host.read(posixpath.join(directory, name)) == content for name, content in texts.items())
    # Without any other difference, a file was removed from the configuration.
    return ["configuration"] if same_program else ["program"] if same_texts else ["program", "configuration"]


def identity(stat: Stat) -> Dict[str, int]:
    """Return values that change with the file, so that a binary's 40 MB aren't read again."""
    return {"size": stat.size, "mtime_ns": stat.mtime_ns, "inode": stat.inode}


def _parse_json(data: Optional[bytes]) -> Mapping[str, Any]:
    # An edited or truncated file counts as missing and is written again.
    try:
        parsed = json.loads(data or b"{}")
    except ValueError:
        return {}
    return parsed if isinstance(parsed, dict) else {}


def _generation_of_process(host: HostReader, pid: int) -> Optional[str]:
    environ = host.read("/proc/%d/environ" % pid)
    if environ is None:
        return None
    values = dict(pair.split("=", 1) for pair in environ.decode(errors="replace").split("\0") if "=" in pair)
    return values.get(MARK, FOREIGN)


def _leftovers(host: HostReader, directory: str) -> Tuple[str, ...]:
    """Return the files of an interrupted run. No other names here begin with a dot."""
    return tuple(posixpath.join(directory, name) for name in host.names(directory) if name.startswith("."))


def _mtime(host: HostReader, path: str) -> int:
    stat = host.stat(path)
    return stat.mtime_ns if stat else 0


def _link(host: HostReader, layout: Layout, name: str) -> Optional[str]:
    target = host.target(layout.link(name))
    return None if target is None else posixpath.basename(target)


def _has_permissions(stat: Optional[Stat], mode: int, gid: Optional[int]) -> bool:
    return stat is not None and (stat.mode, stat.uid, stat.gid) == (mode, 0, gid)


def _damage(host: HostReader, desired: Desired, gid: Optional[int]) -> Tuple[Damage, ...]:
    damage = []
    for name, content in desired.texts.items():
        path = posixpath.join(desired.directory, name)
        data = host.read(path)
        if data != content:
            damage.append(Damage(name, "missing" if data is None else "edited"))
        elif not _has_permissions(host.stat(path), TEXT_MODE, gid):
            damage.append(Damage(name, "attributes"))
    manifest_data = manifest(host, desired.directory)
    same = manifest_data.get("generation") == desired.generation
    if desired.binary:
        stat = host.stat(desired.program)
        same = same and stat is not None and manifest_data.get("binary") == identity(stat)
        if stat is None or stat.kind != "file":
            damage.append(Damage(desired.binary.name, "missing"))
        elif not same and host.digest(desired.program) != desired.binary.sha256:
            damage.append(Damage(desired.binary.name, "edited"))
        elif not _has_permissions(stat, BINARY_MODE, gid):
            damage.append(Damage(desired.binary.name, "attributes"))
    # The manifest is never `edited`, because this would cause a restart, although the daemon doesn't read it.
    return tuple(damage if same else damage + [Damage(MANIFEST, "missing")])


def _find_same_binary(host: HostReader, desired: Desired, generations: List[str], gid: Optional[int]) -> Optional[str]:
    """Return the path of the same binary in another generation, so that it isn't sent or stored again."""
    for generation in generations:
        manifest_data = manifest(host, desired.layout.generation(generation))
        path = posixpath.join(desired.layout.generation(generation), str(manifest_data.get("program")))
        stat = host.stat(path)
        same = desired.binary and manifest_data.get("sha256") == desired.binary.sha256
        # Hard links share their owner, so generations with different groups can't share a file.
        if same and generation != desired.generation and stat and manifest_data.get("binary") == identity(stat) and stat.gid == gid:
            return path
    return None


def _outside(host: HostReader, desired: Desired) -> List[Damage]:
    damage = []
    for file in desired.outside:
        data = host.read(file.path)
        if data != file.content.encode():
            damage.append(Damage(file.path, "missing" if data is None else "edited"))
        elif file.apply == "sysusers" and host.gid(desired.group) is None:
            # A run that was killed in between has written the file, but not created the group.
            damage.append(Damage(file.path, "missing"))
        elif not _has_permissions(host.stat(file.path), file.mode, host.gid(ROOT)):
            damage.append(Damage(file.path, "attributes"))
    return damage


def _is_linked(host: HostReader, path: str, target: str) -> bool:
    stat = host.stat(path)
    if stat and stat.kind != "link":
        raise Refused("%s is a %s, but must be a link to %s. Move it away." % (path, stat.kind, target))
    return host.target(path) == target
