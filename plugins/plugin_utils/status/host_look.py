# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read the services and disks of a host with one shell command. It is faster than a module and doesn't need Python."""

from __future__ import annotations

import json
import os
import re
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd_snapshot import NAME as SNAPSHOT_NAME
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import MANIFEST
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import missing_folders_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import crashes

# A generation's manifest contains its version and is in the same directory as the unit's environment file. The next script also uses $shown
# (preflight/host_script.py, which explains why the shell reads the files).
_SCRIPT = """read -r uptime rest </proc/uptime
echo "$uptime"
shown=$(systemctl show --property=Id,MainPID,LoadState,ActiveState,NRestarts,MemoryCurrent,ActiveEnterTimestampMonotonic,EnvironmentFiles %(units)s)
printf '%%s\\n\\n' "$shown"
set -f
IFS='
'
for line in $shown; do
  case $line in EnvironmentFiles=*/environment\\ *) ;; *) continue ;; esac
  folder=${line#*=} manifest=''
  folder=${folder%%/environment *}
  [ ! -r "$folder/%(manifest)s" ] || read -r manifest <"$folder/%(manifest)s"
  # Don't use echo: dash would expand a \\n in it.
  printf 'manifest=%%s %%s\\n' "$folder" "$manifest"
done
set +f
unset IFS
for path in %(paths)s; do
  numbers=$(df -P -k "$path" 2>/dev/null)
  echo "disk=$path ${numbers##*
}"
done"""
# Prints nothing if the directory exists but can't be read.
_SNAPSHOTS = """
if [ ! -e %(folder)s ] && [ "$(id -u)" = 0 ] || [ -r %(folder)s ]; then
  printf 'snapshots=%%s\\n' %(folder)s
  for file in %(folder)s/*.snapshot; do printf 'snapshot=%%s\\n' "${file##*/}"; done
fi"""
MEMBER_UNITS, NODE_UNITS = ("horaemeta", "horaedb-shard-keeper"), ("horaedb", "horaedb-meta-proxy", "horaedb-https", "horaedb-data-keeper")
UNITS = (*MEMBER_UNITS, *NODE_UNITS)
# A path, and its line of df: file system, size, used, available, capacity, mount point.
_DISK = re.compile(r"(?P<path>.+?) +\S+ +(?P<total>\d+) +\d+ +(?P<free>\d+) +\S+ +/")


@dataclass(frozen=True)
class ServiceState:
    """The state of a service. version: as reported by the program before its first start. restarts: by systemd, since the last manual start.

    memory_bytes: of all its processes; None if the kernel doesn't count it. generation: digest of the program, configuration and unit on disk.
    """

    active: bool
    version: Optional[str]
    uptime_seconds: Optional[int]
    restarts: int
    memory_bytes: Optional[int]
    generation: Optional[str] = None


@dataclass(frozen=True)
class Disk:
    free_bytes: int
    total_bytes: int


@dataclass(frozen=True)
class HostStatus:
    """The state of a host. services: by unit, without missing ones. disks: by requested directory.

    snapshots: the names of the metadata snapshots in snapshot_dir, which is empty if it wasn't read.
    lost_folders: missing folders in which a daemon has had data. files: the result of the module data_check, if it ran.
    """

    services: Mapping[str, ServiceState] = field(default_factory=dict)
    disks: Mapping[str, Disk] = field(default_factory=dict)
    snapshot_dir: str = ""
    snapshots: Sequence[str] = ()
    lost_folders: Sequence[str] = ()
    files: Mapping[str, Any] = field(default_factory=dict)
    # The causes of HoraeDB's crashes in the last hour.
    crashes: Sequence[str] = ()


def units(topology: Topology, host: str) -> list[str]:
    """Return the units of the host's daemons. Missing units would cost time, because systemd searches for them on each call."""
    return [unit for daemon, daemon_units in ((topology.member(host), MEMBER_UNITS), (topology.node(host), NODE_UNITS)) if daemon for unit in daemon_units]


def directories(topology: Topology, host: str) -> list[str]:
    """Return the data directories, whose disks are checked. WAL and object store may be on other disks or in remote storage."""
    member, node = topology.member(host), topology.node(host)
    paths = [*([member.data_dir] if member else []), *([node.data_dir, node.store_dir, node.wal_dir] if node else [])]
    return list(dict.fromkeys(os.path.normpath(path) for path in paths if path))


def outermost(paths: Sequence[str]) -> list[str]:
    """Omit directories that are inside others."""
    return [path for path in paths if not any(path.startswith(other + "/") for other in paths)]


def command(topology: Topology, host: str, snapshot_dir: str = "") -> str:
    script = _SCRIPT % {"units": " ".join(units(topology, host)), "manifest": MANIFEST, "paths": shlex.join(directories(topology, host))} + crashes.SCRIPT
    return script + _SNAPSHOTS % {"folder": shlex.quote(snapshot_dir)} if snapshot_dir and topology.member(host) else script


def parse(stdout: str, files: Optional[Mapping[str, Any]] = None) -> HostStatus:
    """Parse the script's output. Missing and unreadable items are omitted."""
    lines = [line.strip() for line in stdout.splitlines()]
    uptime = _number(lines[0].split(".")[0]) if lines else None
    blocks: list[dict[str, str]] = [{}]
    disks: dict[str, Disk] = {}
    versions: dict[str, str] = {}
    snapshot_dir, snapshots = "", []
    for line in lines:
        name, _equals, value = line.partition("=")
        if name == "manifest":
            folder, _brace, manifest = value.partition(" {")
            versions[folder.strip()] = _version("{" + manifest)
        elif name == "disk":
            if match := _DISK.match(value):
                disks[match["path"]] = Disk(int(match["free"]) * 1024, int(match["total"]) * 1024)
        elif name == "snapshots":
            snapshot_dir = value
        elif name == "snapshot":
            snapshots.append(value)
        elif line:
            blocks[-1][name] = value
        else:
            blocks.append({})
    services = {
        unit: _service(block, uptime, versions)
        for block in blocks
        if (unit := block.get("Id", "").removesuffix(".service")) and block.get("LoadState") != "not-found"
    }
    causes = tuple(cause for cause in crashes.CAUSES if "crash=" + cause in lines)
    lost_folders = tuple(folder for folder, was_used in missing_folders_of(stdout).items() if was_used)
    return HostStatus(services, disks, snapshot_dir, tuple(filter(SNAPSHOT_NAME.match, snapshots)), lost_folders, files or {}, causes)


def _service(block: Mapping[str, str], uptime: Optional[int], versions: Mapping[str, str]) -> ServiceState:
    folder = block.get("EnvironmentFiles", "").rpartition("/environment ")[0]
    active, since = block.get("ActiveState") == "active", _number(block.get("ActiveEnterTimestampMonotonic", ""))
    return ServiceState(
        active=active,
        version=versions.get(folder) or None,
        uptime_seconds=max(0, uptime - since // 1_000_000) if active and uptime is not None and since else None,
        restarts=_number(block.get("NRestarts", "")) or 0,
        memory_bytes=_number(block.get("MemoryCurrent", "")) if active else None,
        generation=folder.rpartition("/generations/")[2] or None,
    )


def _version(manifest: str) -> str:
    try:
        return str(json.loads(manifest)["version"])
    except (KeyError, TypeError, ValueError):
        return ""


def _number(text: str) -> Optional[int]:
    """Parse a number from systemd. Missing values are `[not set]`, or 2^64 - 1 in older versions."""
    return int(text) if text.isdigit() and int(text) < 2**63 else None
