# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""HoraeMeta's metadata on one member's disk: find the sources of a restore, and exchange the member's directories.

In the data directory:
etcd, wal             the directories in use
restore/              their replacement, prepared while HoraeMeta runs; a new attempt starts from scratch
replaced-<time>/      the former directories; never deleted
restored              exists until the restore is complete; has a line after the table ids were advanced (table_numbers.py)
"""

from __future__ import annotations

import hashlib
import json
import mmap
import os
import pwd
import re
import shutil
from dataclasses import asdict, dataclass
from datetime import datetime, timezone
from typing import Any, Callable, Dict, Iterator, List, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import sync_path
from ansible_collections.horaedb.cluster.plugins.module_utils.common.file_system import sync_file_system
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure

# argv -> exit code, standard output, standard error
RunCommand = Callable[[List[str]], Tuple[int, str, str]]

DATABASE = os.path.join("member", "snap", "db")
PARTS = ("etcd", "wal")
STAGED = "restore"
REPLACED = "replaced-"
UNFINISHED = "restored"
SNAPSHOT = re.compile(r".*\.snapshot\Z")
# The newest snapshots of each member that are considered.
SNAPSHOTS = 3
# A snapshot consists of etcd's pages, followed by their SHA-256. etcd 3.4 checks the same (etcdctl/snapshot/v3_snapshot.go).
PAGE = 512
DIGEST = 32


class UnfitSource(Failure):
    """The source or the host isn't fit for a restore. The text contains the reason and the remedy."""

    kind = "restore.unfit"


@dataclass(frozen=True)
class MetadataSource:
    """A file to restore from. `kind`: database or snapshot. `revision`: etcd's, which grows with every change. `changed`: last write, in UTC."""

    path: str
    kind: str
    revision: int
    keys: int
    size: int
    changed: str

    def to_dict(self) -> Dict[str, Any]:
        return asdict(self)


@dataclass(frozen=True)
class RestoredMember:
    """The restored member in etcd's terms. `token` must be new, so that a member with older data can't join."""

    name: str
    peer_url: str
    initial_cluster: str
    token: str


def sources(data_dir: str, snapshot_dir: str, program: str, run: RunCommand) -> Tuple[List[MetadataSource], List[str]]:
    """Return this host's sources, newest revision first, and a message for each unreadable one, for example on a failing disk."""
    _etcdctl([program, "version"], run)
    readable, unreadable = [], []
    places = [("database", data_dir, path) for path in _databases(data_dir)[:1]]
    places += [("snapshot", snapshot_dir, path) for path in _snapshots(snapshot_dir)[:SNAPSHOTS]]
    for kind, folder, path in places:
        try:
            readable.append(_read(path, kind, folder, program, run))
        except (OSError, UnfitSource) as error:
            unreadable.append("%s can't be restored from: %s" % (path, error))
    return sorted(readable, key=lambda source: (source.revision, source.kind == "database"), reverse=True), unreadable


def refuse_a_quorum(etcd: Etcd, host: str) -> None:
    """Raise UnfitSource if this member has a quorum. Each member checks this itself, because another host may be cut off from the others."""
    try:
        etcd.health()
    except CallFailed:
        return
    raise UnfitSource(
        "HoraeMeta on %s has a quorum, so a restore would undo later changes. If another host reports no quorum, fix the network "
        "between them. To restore an older state deliberately, first stop HoraeMeta on all members" % host
    )


def refuse_mounts(data_dir: str) -> None:
    """Raise UnfitSource if a disk is mounted on one of the directories: a mount point can't be renamed. Call this before anything is stopped."""
    for part in PARTS:
        if os.path.ismount(os.path.join(data_dir, part)):
            raise UnfitSource(
                "a disk is mounted on %s, so this directory can't be renamed. Stop HoraeMeta, move the files into %s and unmount the disk, or mount it on %s"
                % (os.path.join(data_dir, part), data_dir, data_dir)
            )


def stage(data_dir: str, source: str, nodes: Sequence[str], member: RestoredMember, program: str, run: RunCommand, static: bool = False) -> None:
    """Prepare the new directories beside those in use. On UnfitSource, none of them remain.

    nodes: names of the cluster's data nodes. The metadata must contain at least one, and all of them in static topology.
    """
    refuse_mounts(data_dir)
    has_digest = is_snapshot(source)
    unknown = [name for name in nodes if not _contains_any(source, [name])]
    if unknown and len(unknown) == len(nodes):
        raise UnfitSource(
            "%s contains none of the data nodes %s: it belongs to another cluster, or is older than the first data node. Choose another source. "
            "For hosts with new addresses, run horaedb.cluster.recover"
            % (source, ", ".join(nodes))
        )
    if unknown and static:
        raise UnfitSource(
            "%s doesn't contain %s, so the shards there would be lost. It was saved before that data node got this address or gRPC port. "
            "Choose a newer source, such as the snapshot that horaedb.cluster.move saved afterwards" % (source, ", ".join(unknown))
        )
    staged = os.path.join(data_dir, STAGED)
    shutil.rmtree(staged, ignore_errors=True)
    os.makedirs(staged, mode=0o700)
    command = [program, "snapshot", "restore", source, "--name", member.name, "--initial-cluster", member.initial_cluster]
    command += ["--initial-cluster-token", member.token, "--initial-advertise-peer-urls", member.peer_url]
    command += ["--data-dir", os.path.join(staged, "etcd"), "--wal-dir", os.path.join(staged, "wal")]
    try:
        # A member's own database has no digest at its end.
        _etcdctl(command + ([] if has_digest else ["--skip-hash-check"]), run)
    except UnfitSource:
        shutil.rmtree(staged, ignore_errors=True)
        raise


def switch(data_dir: str, user: str, replaced: str) -> str:
    """Replace the directories of a stopped member. Return the path of the old ones, or "" if there were none.

    An interruption leaves every directory complete, in its old or its new place.
    """
    owner = pwd.getpwnam(user)
    staged = os.path.join(data_dir, STAGED)
    for path in (data_dir, staged, *_paths_below(staged)):
        os.chown(path, owner.pw_uid, owner.pw_gid)
    sync_file_system(staged)
    old_dir = move_old_data(data_dir, replaced)
    with open(os.path.join(data_dir, UNFINISHED), "w", encoding="utf-8"):
        pass
    for part in PARTS:
        os.rename(os.path.join(staged, part), os.path.join(data_dir, part))
    os.rmdir(staged)
    sync_path(data_dir)
    return old_dir


def move_old_data(data_dir: str, replaced: str) -> str:
    """Rename the directories of a stopped member. Return their new path, or "" if there were none."""
    old = [part for part in PARTS if os.path.exists(os.path.join(data_dir, part))]
    old_dir = os.path.join(data_dir, REPLACED + replaced)
    if old:
        os.makedirs(old_dir, mode=0o700, exist_ok=True)
    for part in old:
        os.rename(os.path.join(data_dir, part), os.path.join(old_dir, part))
        sync_path(data_dir)
    return old_dir if old else ""


def is_snapshot(path: str) -> bool:
    """Return True for a snapshot with its digest, False for a member's own database. Raise UnfitSource for any other file."""
    size = os.path.getsize(path)
    if size and size % PAGE == 0:
        return False
    digest = hashlib.sha256()
    with open(path, "rb") as stream:
        remaining = size - DIGEST
        while remaining > 0:
            piece = stream.read(min(1 << 20, remaining))
            remaining -= len(piece)
            digest.update(piece)
        if size % PAGE != DIGEST or stream.read() != digest.digest():
            raise UnfitSource("%s (%d bytes) isn't a complete etcd snapshot: its checksum is wrong. Choose another source" % (path, size))
    return True


def _databases(data_dir: str) -> List[str]:
    """Return the database in use and those that a restore replaced, newest first. After an interrupted restore there may be no other."""
    names = os.listdir(data_dir) if os.path.isdir(data_dir) else []
    old_dirs = sorted((name for name in names if name.startswith(REPLACED)), reverse=True)
    paths = [os.path.join(data_dir, place, DATABASE) for place in ("etcd", *(os.path.join(name, "etcd") for name in old_dirs))]
    return [path for path in paths if os.path.isfile(path)]


def _snapshots(folder: str) -> List[str]:
    names = os.listdir(folder) if os.path.isdir(folder) else []
    paths = [os.path.join(folder, name) for name in names if SNAPSHOT.match(name)]
    return sorted(paths, key=os.path.getmtime, reverse=True)


def _read(path: str, kind: str, folder: str, program: str, run: RunCommand) -> MetadataSource:
    """Read a copy of the file, because etcdctl waits for the lock that a member holds on its database."""
    changed = datetime.fromtimestamp(os.path.getmtime(path), timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    copy = os.path.join(folder, ".new-source")
    try:
        shutil.copyfile(path, copy)
        os.chmod(copy, 0o600)
        status = json.loads(_etcdctl([program, "snapshot", "status", copy, "--write-out", "json"], run))
        return MetadataSource(path, kind, int(status["revision"]), int(status["totalKey"]), os.path.getsize(path), changed)
    except (KeyError, TypeError, ValueError) as error:
        raise UnfitSource("%s returned no readable status of %s: %s" % (program, path, error)) from error
    finally:
        if os.path.exists(copy):
            os.unlink(copy)


def _etcdctl(command: List[str], run: RunCommand) -> str:
    try:
        code, out, err = run(command)
    except OSError as error:
        raise UnfitSource(
            "%s can't be run: %s. Install the package etcd-client, or set horaemeta_etcdctl to the path of etcdctl or etcdutl on the members"
            % (command[0], error.strerror)
        ) from error
    if code != 0:
        last_line = (err.strip() or out.strip() or "no output").splitlines()[-1]
        raise UnfitSource("`%s` ended with exit code %d: %s" % (" ".join(command[:4]), code, last_line))
    return out


def _contains_any(path: str, names: Sequence[str]) -> bool:
    """Search the file for the names. etcd stores each value in one piece, and HoraeMeta writes names as text."""
    if not os.path.getsize(path):
        return False
    with open(path, "rb") as stream, mmap.mmap(stream.fileno(), 0, access=mmap.ACCESS_READ) as content:
        return any(content.find(name.encode()) >= 0 for name in names)


def _paths_below(folder: str) -> Iterator[str]:
    for parent, folders, files in os.walk(folder):
        yield from (os.path.join(parent, name) for name in (*folders, *files))
