# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Check a directory on a data node's disk before its first use."""

from __future__ import annotations

import os
import re
from typing import Iterator, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Finding
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.object_store_checks import finding

MOUNTS = "/proc/self/mounts"

# Bytes. A local WAL begins with a segment of 64 MiB for each shard, and there are 8 shards by default.
ENOUGH = 1024 * 1024 * 1024

MEMORY = ("tmpfs", "ramfs", "devtmpfs")
SHARED = ("nfs", "nfs4", "cifs", "smb3", "ceph", "glusterfs", "fuse.glusterfs", "lustre", "gfs2", "ocfs2", "9p", "fuse.sshfs", "beegfs")


def attempt(folder: str, variable: str, mounts: str = MOUNTS) -> Iterator[Finding]:
    """Check the directory without creating it. `variable`: its name for operators."""
    existing_path = os.path.abspath(folder)
    while not os.path.lexists(existing_path):
        existing_path = os.path.dirname(existing_path)
    if not os.path.isdir(existing_path):
        problem = "%s %s can't be created: %s isn't a directory." % (variable, folder, existing_path)
        yield finding("disk.folder", problem, "Remove that file, or correct %s." % variable)
        return
    state = os.statvfs(existing_path)
    if state.f_flag & os.ST_RDONLY:
        problem = "%s %s is on a file system that is mounted read-only." % (variable, folder)
        yield finding("disk.folder", problem, "Mount it writable, or correct %s." % variable)
    free = state.f_bavail * state.f_frsize
    if free < ENOUGH:
        problem = "%s %s has %d MiB free; a node with 8 shards begins with 512 MiB of WAL." % (variable, folder, free // 1048576)
        yield finding("disk.space", problem, "Free some space, or set %s to another disk." % variable)
    kind, point = mount_of(os.path.realpath(existing_path), mounts)
    if kind in MEMORY:
        problem = "%s %s is in memory (%s at %s), so a reboot would delete it." % (variable, folder, kind, point)
        yield finding("disk.memory", problem, "Set %s to a directory on a disk." % variable)
    if kind in SHARED:
        problem = "%s %s is on a network file system (%s at %s), where another node could open it as well." % (variable, folder, kind, point)
        yield finding("disk.shared", problem, "Set %s to a local disk, or make sure that no other node uses this directory." % variable, WARNING)


def mount_of(path: str, mounts: str) -> Tuple[str, str]:
    """Return type and mount point of the file system that contains `path`."""
    mount = ("", "/")
    with open(mounts, encoding="utf-8", errors="replace") as stream:
        for line in stream:
            point, kind = line.split(" ")[1:3]
            # The kernel writes spaces, tabs, line ends and backslashes as octal escapes.
            point = re.sub(r"\\([0-7]{3})", lambda escape: chr(int(escape[1], 8)), point)
            # Later mounts hide earlier ones.
            if (path + "/").startswith(point.rstrip("/") + "/") and len(point) >= len(mount[1]):
                mount = (kind, point)
    return mount
