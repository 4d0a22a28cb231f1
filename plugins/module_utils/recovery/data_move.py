# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Move a stopped daemon's data to other directories or to another user. The old directories stay until the operator deletes them.

Most of a data node's data is in files that HoraeDB never changes. They are copied while it runs, so the downtime doesn't grow with them.
"""

# The procedures run without an AnsibleModule, so they can't use run_command.
# pylint: disable=ansible-bad-function

from __future__ import annotations

import contextlib
import os
import pwd
import shutil
import subprocess
from fnmatch import fnmatch
from typing import Iterator, List, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import replacing, sync_path
from ansible_collections.horaedb.cluster.plugins.module_utils.common.digest import sha256_of, sha256_of_stream
from ansible_collections.horaedb.cluster.plugins.module_utils.common.file_system import sync_file_system
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import kept, ownership
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.data_copy import FINISHED, entries, files

# Marks a target directory whose copy isn't complete. Without the mark, the files in a directory may be needed.
FILLING = ".horaedb-moving"
_DIFFERS = "%s differs from %s after copying. Check the disk's health and run the same command again"


class MoveRefused(Failure):
    """The data can't be moved and stays in its old place. The text contains the reason and the remedy."""

    kind = "move.refused"


def refuse(moves: Sequence[Tuple[str, str]]) -> None:
    """Raise MoveRefused if the data can't be moved. Call this before anything is copied."""
    targets = [os.path.realpath(target) for _source, target in moves]
    for source, target in moves:
        if targets.count(os.path.realpath(target)) > 1:
            raise MoveRefused("%s is the target of several directories. Choose a different target for each" % target)
        common = os.path.commonpath([os.path.realpath(source), os.path.realpath(target)])
        first_name = os.path.relpath(os.path.realpath(target), os.path.realpath(source)).partition("/")[0]
        if common == os.path.realpath(target) or any(fnmatch(first_name, pattern) for pattern in ownership.ANY_DATA):
            raise MoveRefused("%s and %s overlap. Choose a target outside the source directory" % (source, target))
        foreign = ownership.foreign_names(os.path.realpath(target), nested=targets)
        if entries(target) and not os.path.exists(os.path.join(target, FILLING)) and (foreign or not _is_identical(source, target)):
            raise MoveRefused("%s isn't empty. Choose another directory, or empty this one if its files aren't needed" % target)
        existing_dir = target
        while not os.path.isdir(existing_dir):
            existing_dir = os.path.dirname(existing_dir)
        # Files from an interrupted run are complete copies or will be deleted, so their size counts as free.
        needed, free = _size(source), shutil.disk_usage(existing_dir).free + _size(target)
        if free < needed:
            raise MoveRefused(
                "%s has %d MiB free, but the data needs %d MiB. Free some space there, or choose another directory" % (existing_dir, free >> 20, needed >> 20)
            )


def copy_ahead(moves: Sequence[Tuple[str, str]]) -> bool:
    """Copy the files that never change while the daemon runs. Return True if there were any. move() copies the rest during the downtime."""
    copied = False
    for source, target in _unfinished(moves):
        mark_unfinished(target)
        _remove_unfinished(source, target)
        copied = _copy_finished(source, target) or copied
    return copied


def move(moves: Sequence[Tuple[str, str]]) -> bool:
    """Copy the data of the stopped daemon. Return True if anything had to be copied. Safe to repeat after an interruption."""
    pending = _unfinished(moves)
    for source, target in pending:
        mark_unfinished(target)
        _remove_unfinished(source, target)
        _copy_finished(source, target)
        kept.remove_spare_links(source)  # cp would copy each SST file again
        names = [os.path.join(source, name) for name in _own_entries(source)]
        # --update skips the files that are already there.
        copy = ["cp", "--archive", "--reflink=auto", "--update", "--target-directory=" + target, *names]
        for command in ([copy] if names else []) + [["sync", "--file-system", target]]:
            result = subprocess.run(command, capture_output=True, text=True, check=False)
            if result.returncode != 0:
                raise MoveRefused("%s can't be copied to %s: %s" % (source, target, result.stderr.strip()[-300:]))
        if not _is_identical(source, target):
            raise MoveRefused(_DIFFERS % (target, source))
        if not ownership.foreign_names(source) and not ownership.foreign_names(target):
            shutil.copystat(source, target)
        os.unlink(os.path.join(target, FILLING))
        sync_path(target)
    return bool(pending)


def _unfinished(moves: Sequence[Tuple[str, str]]) -> List[Tuple[str, str]]:
    return [(source, target) for source, target in moves if os.path.exists(os.path.join(target, FILLING)) or not _is_identical(source, target)]


def mark_unfinished(target: str) -> None:
    """Allow a later move to overwrite the directory."""
    os.makedirs(target, mode=0o750, exist_ok=True)
    with open(os.path.join(target, FILLING), "w", encoding="utf-8"):
        pass
    sync_path(target)


def _remove_unfinished(source: str, target: str) -> None:
    """Delete the files of an interrupted run, except complete copies of files that still exist."""
    for folder in kept.folders_in([target]):
        shutil.rmtree(folder)
    for name, file in list(_own_files(target)):
        if name != FILLING and not (name.endswith(FINISHED) and _is_verified_copy(file, os.path.join(source, name))):
            os.unlink(file)
    for entry in _own_entries(target):
        for parent, _folders, _names in os.walk(os.path.join(target, entry), topdown=False):
            if not os.path.isdir(os.path.join(source, os.path.relpath(parent, target))):
                os.rmdir(parent)


def _copy_finished(source: str, target: str) -> bool:
    copied = False
    for name, file in _own_files(source):
        copy = os.path.join(target, name)
        if name.endswith(FINISHED) and not _is_verified_copy(copy, file):
            # A running daemon deletes a file after merging it into another one.
            with contextlib.suppress(FileNotFoundError):
                _copy(file, copy)
                copied = True
    return copied


def _copy(file: str, copy: str) -> None:
    os.makedirs(os.path.dirname(copy), exist_ok=True)
    with open(file, "rb") as stream, replacing(copy) as out:
        digest = sha256_of_stream(stream, out.write)
    if sha256_of(copy) != digest:
        raise MoveRefused(_DIFFERS % (copy, file))
    # Last, because a copy with the right time counts as verified (_is_verified_copy).
    shutil.copystat(file, copy)


def _is_verified_copy(copy: str, file: str) -> bool:
    """Return True if _copy() has copied and compared the file."""
    try:
        copy_stat, source_stat = os.stat(copy), os.stat(file)
    except FileNotFoundError:
        return False
    return (copy_stat.st_size, copy_stat.st_mtime_ns) == (source_stat.st_size, source_stat.st_mtime_ns)


def unused(moves: Sequence[Tuple[str, str]], paths: Sequence[str]) -> List[str]:
    """Return the old directories that contain none of `paths`, the directories in use from now on."""
    return [source for source, _target in moves if not any(os.path.commonpath([source, path]) == os.path.normpath(source) for path in paths)]


def change_owner(paths: Sequence[str], user: str) -> bool:
    """Make `user` own the directories and the daemon's files in them. Return True if a file had another owner."""
    owner = pwd.getpwnam(user)
    changed = False
    # A missing directory is created at the daemon's next start.
    for path in map(os.path.realpath, filter(os.path.exists, paths)):
        tops = [os.path.join(path, name) for name in ownership.own_names(path, (*ownership.ANY_DATA, ownership.LOG % "horaedb", ownership.LOG % "horaemeta"))]
        walks = (level for top in tops if not os.path.islink(top) for level in os.walk(top))
        for entry in [path, *tops, *(os.path.join(parent, name) for parent, folders, names in walks for name in (*folders, *names))]:
            stat = os.lstat(entry)
            if (stat.st_uid, stat.st_gid) != (owner.pw_uid, owner.pw_gid):
                os.lchown(entry, owner.pw_uid, owner.pw_gid)
                changed = True
        if changed:
            sync_file_system(path)
    return changed


def _own_entries(path: str) -> List[str]:
    return [name for name in ownership.own_names(path) if name in entries(path)]


def _own_files(path: str) -> Iterator[Tuple[str, str]]:
    return files(path, _own_entries(path))


def _size(path: str) -> int:
    total = 0
    for _name, file in _own_files(path):
        # A running daemon may delete a file in the meantime.
        with contextlib.suppress(FileNotFoundError):
            total += os.lstat(file).st_size
    return total


def _is_identical(source: str, target: str) -> bool:
    """Compare names and sizes first, then the digests of all files that _copy() hasn't compared."""
    source_files, target_files = ({name: file for name, file in _own_files(path) if name != FILLING} for path in (source, target))
    if set(source_files) != set(target_files) or any(os.path.getsize(source_files[name]) != os.path.getsize(target_files[name]) for name in source_files):
        return False
    return all(
        (name.endswith(FINISHED) and _is_verified_copy(target_files[name], source_files[name])) or _content(source_files[name]) == _content(target_files[name])
        for name in source_files
    )


def _content(file: str) -> str:
    return os.readlink(file) if os.path.islink(file) else sha256_of(file)
