# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Check a host before the deployment with one shell command: clock, memory and disks, with remedies for problems."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from statistics import median_high, median_low
from typing import Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import ERROR, WARNING
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.document import LITTLE_SPACE, StatusFinding

# The test that etcd recommends: small writes that wait for the disk. A tenth of its writes is enough to detect a slow disk.
WRITES, BYTES = 100, 2300
SLOW_WRITE_MS = 10.0
# Seconds. The check itself takes part of a second, which differs between hosts.
CLOCKS_APART = 1.0
LITTLE_MEMORY = 512 * 2**20
# LimitNOFILE of the units, unless a role's option changes it.
FILES = 65536
# Mount options of file systems that don't wait for the disk.
NO_BARRIER = {"nobarrier", "barrier=0"}
NOT_A_DISK = {"tmpfs": "is in memory and lost after a reboot", **dict.fromkeys(("nfs", "nfs4", "cifs"), "is a network file system")}

_SCRIPT = """export LC_ALL=C
echo sent=%(sent)f
date +clock=%%s.%%N
echo "name=$(uname -n)"
echo "machine=$(cat /etc/machine-id 2>/dev/null)"
echo "synchronized=$(timedatectl show --property=NTPSynchronized --value 2>/dev/null)"
sed -n 's/^\\(Mem[A-Z][a-z]*\\|SwapTotal\\): *\\([0-9]*\\) kB/\\1=\\2/p' /proc/meminfo
echo "files=$(cat /proc/sys/fs/nr_open)"
echo "huge=$(cat /sys/kernel/mm/transparent_hugepage/enabled 2>/dev/null)"
for path in %(paths)s; do
  at=$path
  while [ ! -d "$at" ]; do at=$(dirname "$at"); done
  probe=$(mktemp "$at/.horaedb.XXXXXX") || { echo "disk=$path ? 0 0 read-only"; continue; }
  took=$(dd if=/dev/zero of="$probe" bs=%(bytes)d count=%(writes)d oflag=dsync 2>&1) || took=''
  rm -f "$probe"
  took=$(echo "$took" | sed -n 's/.* copied, \\([0-9.e-]*\\) s.*/\\1/p')
  echo "place=$(readlink -f "$at") on $(df -P "$at" | awk 'END { print $6 }')"
  echo "mounted=$(findmnt --noheadings --output OPTIONS --target "$at")"
  echo "disk=$path $(df -P -k -T "$at" | awk 'END { print $2, $3, $5 }') ${took:-failed}"
done"""


@dataclass(frozen=True)
class DiskSurvey:
    """A disk. write_ms: duration of a small synchronous write; None if the write failed.

    place: real path of the directory or its nearest existing parent, and the mount point. options: mount options.
    """

    kind: str
    total_bytes: int
    free_bytes: int
    write_ms: Optional[float]
    place: str = ""
    options: str = ""


@dataclass(frozen=True)
class HostSurvey:
    """A host. ahead: seconds by which its clock is ahead of the controller's. huge_pages: the kernel's setting.

    open_files: maximum for a process. name: the host's own name. machine: its /etc/machine-id.
    """

    ahead: float
    synchronized: Optional[bool]
    memory_bytes: int
    available_bytes: int
    swap_bytes: int
    huge_pages: str
    disks: Mapping[str, DiskSurvey] = field(default_factory=dict)
    open_files: int = FILES
    name: str = ""
    machine: str = ""


def command(paths: Iterable[str], now: float) -> str:
    """Return the script. now: the controller's time in seconds, which the script prints for comparison."""
    return _SCRIPT % {"sent": now, "paths": shlex.join(paths), "bytes": BYTES, "writes": WRITES}


def parse(stdout: str) -> HostSurvey:
    """Parse the script's output. Raises ValueError for any other text."""
    values: dict[str, str] = {}
    disks = {}
    for line in stdout.splitlines():
        name, _equals, value = line.strip().partition("=")
        if name == "disk":
            path, kind, total, free, seconds = (*value.rsplit(" ", 4), "")[:5]
            disks[path] = DiskSurvey(kind, int(total) * 1024, int(free) * 1024, _ms_per_write(seconds), values.pop("place", ""), values.pop("mounted", ""))
        else:
            values[name] = value
    if not {"sent", "clock"} <= set(values):
        raise ValueError("the output is %r" % stdout[-200:])
    huge_pages = re.search(r"\[(\w+)\]", values.get("huge", ""))
    return HostSurvey(
        ahead=float(values["clock"]) - float(values["sent"]),
        synchronized={"yes": True, "no": False}.get(values.get("synchronized", "")),
        memory_bytes=int(values.get("MemTotal", 0)) * 1024,
        available_bytes=int(values.get("MemAvailable", 0)) * 1024,
        swap_bytes=int(values.get("SwapTotal", 0)) * 1024,
        huge_pages=huge_pages.group(1) if huge_pages else "",
        open_files=int(values.get("files") or FILES),
        name=values.get("name", ""),
        machine=values.get("machine", ""),
        disks=disks,
    )


def _ms_per_write(seconds: str) -> Optional[float]:
    try:
        return round(1000 * float(seconds) / WRITES, 2)
    except ValueError:
        return None


def findings(surveys: Mapping[str, HostSurvey]) -> Iterator[StatusFinding]:
    yield from _clone_findings(surveys)
    for host, survey in surveys.items():
        offset = _clock_offset(surveys, host)
        if abs(offset) > CLOCKS_APART:
            message = "the clock is %.1f s %s the other hosts" % (abs(offset), "ahead of" if offset > 0 else "behind")
            yield StatusFinding(ERROR, host, message, "Install chrony or systemd-timesyncd.")
        elif survey.synchronized is False:
            yield StatusFinding(WARNING, host, "the clock isn't synchronized", "timedatectl set-ntp true")
        if survey.available_bytes < LITTLE_MEMORY:
            message = "only %d MiB of memory are available" % (survey.available_bytes // 2**20)
            yield StatusFinding(WARNING, host, message, "HoraeDB needs more for its first tables.")
        if survey.swap_bytes:
            message = "swap space is enabled, and a leader that waits for it loses its leadership"
            yield StatusFinding(WARNING, host, message, "Run swapoff --all, and remove it from /etc/fstab.")
        if survey.huge_pages == "always":
            remedy = "echo madvise >/sys/kernel/mm/transparent_hugepage/enabled"
            yield StatusFinding(WARNING, host, "transparent huge pages are always enabled, which increases the memory use of databases", remedy)
        if survey.open_files < FILES:
            message = "a process may open only %d files, but the daemons' units require %d, so they wouldn't start" % (survey.open_files, FILES)
            yield StatusFinding(ERROR, host, message, "Run sysctl fs.nr_open=1048576, and add it to /etc/sysctl.d.")
        for path, disk in survey.disks.items():
            yield from _disk(host, path, disk)


def _clock_offset(surveys: Mapping[str, HostSurvey], host: str) -> float:
    """Return the seconds by which the clock is ahead of the others' median. With two middle values the nearer one counts, so that one wrong clock of three
    doesn't affect the others."""
    own = surveys[host].ahead
    others = [survey.ahead for name, survey in surveys.items() if name != host] or [own]
    return min(own - median_low(others), own - median_high(others), key=abs)


def _clone_findings(surveys: Mapping[str, HostSurvey]) -> Iterator[StatusFinding]:
    """Find hosts that were cloned from one disk."""
    for host, survey in surveys.items():
        if survey.name and survey.name in [other.name for name, other in surveys.items() if name != host]:
            yield StatusFinding(WARNING, host, "another host is also named %s, so logs are ambiguous" % survey.name, "hostnamectl set-hostname")
        if survey.machine and survey.machine in [other.machine for name, other in surveys.items() if name != host]:
            message = "another host has the same /etc/machine-id, so DHCP may assign the same address to both"
            yield StatusFinding(WARNING, host, message, "rm /etc/machine-id; systemd-machine-id-setup; reboot")


def _disk(host: str, path: str, disk: DiskSurvey) -> Iterator[StatusFinding]:
    # The test ran as root, who may use reserved space that the daemons' users can't.
    if disk.write_ms is None or disk.free_bytes < min(disk.total_bytes, WRITES * BYTES):
        yield StatusFinding(ERROR, host, "%s isn't writable" % path, "Free some space, or mount it with write access.")
        return
    if disk.kind in NOT_A_DISK:
        yield StatusFinding(ERROR, host, "%s %s" % (path, NOT_A_DISK[disk.kind]), "Mount a local disk there.")
    if NO_BARRIER & {*disk.options.split(",")}:
        message = "%s is mounted without write barriers, so a power cut can lose synced data" % path
        yield StatusFinding(WARNING, host, message, "Remove this mount option.")
    if disk.write_ms > SLOW_WRITE_MS:
        message = "a small write to %s takes %.0f ms, but etcd needs %.0f ms or less" % (path, disk.write_ms, SLOW_WRITE_MS)
        yield StatusFinding(WARNING, host, message, "Use a faster disk.")
    if disk.free_bytes < LITTLE_SPACE * disk.total_bytes:
        yield StatusFinding(WARNING, host, "only %.0f%% of the disk of %s is free" % (100 * disk.free_bytes / disk.total_bytes, path), "Free some space.")
