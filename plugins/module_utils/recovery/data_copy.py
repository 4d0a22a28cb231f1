# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Save a data node's directories in an archive with a digest beside it, and restore them.

With local storage, a node's disk has the only copy of its rows. HoraeDB must be stopped for a restore. hold_running() copies a local WAL without a
stop; with other types, HoraeDB is stopped during hold(). save() writes the archive while HoraeDB runs.
"""

# The procedures run without an AnsibleModule, so they can't use run_command.
# pylint: disable=ansible-bad-function

from __future__ import annotations

import contextlib
import hashlib
import os
import pwd
import shutil
import subprocess
import tempfile
from typing import IO, Dict, Iterator, List, Mapping, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import replacing
from ansible_collections.horaedb.cluster.plugins.module_utils.common.file_system import sync_file_system
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import live_copy, ownership
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import KEPT, Folders
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure

DIGEST = ".sha256"
# The digest file also lists the archived directories, in lines that begin with this. `sha256sum --check` ignores them as comments.
SAVED = "# "
STAGED = ".new-data"
HELD = ".held-data"
REPLACED = "replaced-"
# Created by the file system or by this module, and never part of a copy.
OWN = ("lost+found", STAGED, HELD)
# HoraeDB 2.1.0 writes these files once and never changes them, only deletes them. They are most of a node's data.
FINISHED = ".sst"
PIECE = 1 << 20
# The first installed program is used. The levels are chosen for a short outage, not for a small archive.
COMPRESSORS = ((".tar.zst", ("zstd", "-q", "-T0", "-3")), (".tar.gz", ("gzip", "-1")))
# In English on every host, because _last_line() skips these closing lines, which don't contain the cause.
TAR = ("env", "LC_ALL=C", "tar")
CLOSING = ("Exiting with failure status due to previous errors", "Child returned status", "Error is not recoverable: exiting now")


class CopyRefused(Failure):
    """The data can't be copied or restored. The text contains the reason and the remedy."""

    kind = "copy.refused"


def refuse(paths: Sequence[str], folder: str, same_disk: bool = True) -> None:
    """Raise CopyRefused if a copy isn't possible. Call this while HoraeDB runs. same_disk: allow a target on the system or data disk."""
    paths = _outermost(paths)
    for path in paths:
        if not os.path.isdir(path):
            raise CopyRefused("%s doesn't exist. Mount its disk, or correct the directory in the inventory" % path)
        for link in _links(path):
            raise CopyRefused("%s is a link, so its target would be missing after a restore. Mount the target directory there instead (mount --bind)" % link)
    existing_dir = refuse_place(paths, folder, same_disk)
    needed, free = sum(_size(path) for path in paths), shutil.disk_usage(existing_dir).free
    if free < needed:
        raise CopyRefused(
            "%s has %d MiB free, but the data may need %d MiB. Free some space there, or choose another directory" % (folder, free >> 20, needed >> 20)
        )


def refuse_place(paths: Sequence[str], folder: str, same_disk: bool) -> str:
    """Refuse a folder that would be lost with the data. Return it, or its nearest existing parent."""
    if any(_is_below(folder, path) for path in paths):
        raise CopyRefused("%s is inside the directory to copy. Choose a directory on another disk or a network share" % folder)
    existing_dir = folder
    while not os.path.isdir(existing_dir):
        existing_dir = os.path.dirname(existing_dir)
    # An unmounted share looks like an empty directory on the system disk.
    if not same_disk and os.stat(existing_dir).st_dev in {os.stat(path).st_dev for path in ("/", *paths)}:
        raise CopyRefused(
            "%s is on the system disk or the data disk. Mount another disk or a network share there. To use this disk anyway, for example to move the "
            "copy away afterwards, add -e horaedb_data_backup_same_disk=true" % folder
        )
    return existing_dir


def hold_running(paths: Sequence[str], source: Folders, shards: Mapping[int, Mapping[int, int]]) -> None:
    """Like hold(), for a running data node with a local WAL. shards: their table ids and schema ids."""
    paths, roots = _outermost(paths), [root for root in (source.wal, source.manifest, source.store) if root]

    def held(path: str) -> str:
        outer = next(outer for outer in paths if _is_below(path, outer))
        return os.path.normpath(os.path.join(outer, HELD + outer, os.path.relpath(os.path.realpath(path), os.path.realpath(outer))))

    def skipped(folder: str, names: List[str]) -> List[str]:
        return [name for name in names if name in (*OWN, "sst_cache") or name.startswith(REPLACED) or os.path.join(folder, name) in roots]

    release(paths)
    for path in paths:
        shutil.copytree(path, held(path), ignore=skipped)
    for root in roots:
        os.makedirs(held(root), exist_ok=True)
    for shard, schemas in shards.items():
        live_copy.copy_shard(source, Folders(held(source.wal), held(source.manifest), source.store and held(source.store)), shard, schemas)


def hold(paths: Sequence[str]) -> bool:
    """Keep the current state of the directories for save(). Return False if a disk has no space or doesn't support hard links.

    Files that never change get a hard link, which takes no time and no space. The others are copied, because HoraeDB continues to write to them.
    """
    paths = _outermost(paths)
    # Remove the remains of an interrupted run.
    release(paths)
    for path in paths:
        # HoraeDB will write there again, so leave as much space free as the copy takes.
        if shutil.disk_usage(path).free < 2 * sum(os.lstat(file).st_size for name, file in files(path) if not name.endswith(FINISHED)):
            return False
    try:
        for path in paths:
            kept = os.path.join(path, HELD) + path
            os.makedirs(kept, mode=0o700)
            for name in entries(path):
                source, copy = os.path.join(path, name), os.path.join(kept, name)
                shutil.copytree(source, copy, ignore=shutil.ignore_patterns(KEPT), copy_function=_keep) if os.path.isdir(source) else _keep(source, copy)
    except OSError:
        release(paths)
        return False
    return True


def _keep(source: str, copy: str) -> None:
    os.link(source, copy) if source.endswith(FINISHED) else shutil.copy2(source, copy)


def release(paths: Sequence[str], check_mode: bool = False) -> bool:
    """Delete the state kept by hold(), which takes space once HoraeDB deletes its own files. Return True if there was any."""
    held = [folder for folder in (os.path.join(path, HELD) for path in _outermost(paths)) if os.path.isdir(folder)]
    for folder in [] if check_mode else held:
        shutil.rmtree(folder, ignore_errors=True)
    return bool(held)


def save(paths: Sequence[str], folder: str, name: str, held: bool = False, same_disk: bool = True) -> Tuple[str, int]:
    """Write the archive and return its path and size. An archive without its digest file comes from an interrupted run and is worthless.

    held: archive the state kept by hold(), while HoraeDB may run. It is released in any case. same_disk: see refuse().
    """
    try:
        refuse(paths, folder, same_disk)
        return _save(paths, folder, name, held)
    finally:
        release(paths)


def _save(paths: Sequence[str], folder: str, name: str, held: bool) -> Tuple[str, int]:
    paths = _outermost(paths)
    if held and not all(os.path.isdir(os.path.join(path, HELD)) for path in paths):
        raise CopyRefused("%s has no saved state to archive. Run the same command again" % " and ".join(paths))
    os.makedirs(folder, mode=0o700, exist_ok=True)
    suffix, compressor = next((entry for entry in COMPRESSORS if shutil.which(entry[1][0])), COMPRESSORS[-1])
    archive = os.path.join(folder, name + suffix)
    path_arguments = [word for path in paths for word in ("--directory=" + (os.path.join(path, HELD) if held else "/"), path.lstrip("/"))]
    with replacing(archive) as out:
        # --dereference, because a data directory may be a link.
        digest = _write([*TAR, "--create", "--dereference", "--file=-", *_exclude_options(paths), *path_arguments], compressor, out, held)
    with replacing(archive + DIGEST) as out:
        out.write("".join(["%s  %s\n" % (digest, os.path.basename(archive)), *("%s%s\n" % (SAVED, path) for path in paths)]).encode())
    return archive, os.path.getsize(archive)


def refuse_mounts(paths: Sequence[str]) -> None:
    """Raise CopyRefused if a disk is mounted inside a data directory, because a mount point can't be renamed."""
    for path in _outermost(paths):
        for mounted in filter(os.path.ismount, (os.path.join(path, entry) for entry in entries(path))):
            raise CopyRefused(
                "a disk is mounted on %s, so this directory can't be renamed. Unmount it, and move its part of the data there after the restore" % mounted
            )


def verify(archive: str, paths: Sequence[str] = ()) -> Dict[str, str]:
    """Read the whole archive and compare its digest. Return the archived directory for each of `paths`."""
    try:
        with open(archive + DIGEST, encoding="utf-8") as stream:
            expected = stream.read().split()[:1]
        digest = hashlib.sha256()
        with open(archive, "rb") as copy:
            for piece in _pieces(copy):
                digest.update(piece)
    except OSError as error:
        raise CopyRefused(
            "%s can't be read: %s. A copy consists of the archive and its digest %s" % (error.filename, error.strerror, archive + DIGEST)
        ) from error
    if [digest.hexdigest()] != expected:
        raise CopyRefused("%s is damaged: its digest is %s. Choose another copy" % (archive, digest.hexdigest()))
    return _sources(archive, _outermost(paths)) if paths else {}


def _sources(archive: str, paths: Sequence[str]) -> Dict[str, str]:
    """Map each data directory to its directory in the archive. A moved directory gets the data of its former directory."""
    saved = _saved(archive)
    moved, former = [path for path in paths if path not in saved], [path for path in saved if path not in paths]
    if len(moved) != len(former) or len(moved) > 1:
        raise CopyRefused(
            "%s contains %s, but the data directories are now %s, so the mapping between them is ambiguous. Take the data node out of service "
            "(horaedb.cluster.downtime -e horaedb_downtime=begin), unpack each directory to its current place, change its owner to HoraeDB's user, and return "
            "the node to service (-e horaedb_downtime=end)"
            % (archive, " and ".join(saved), " and ".join(paths))
        )
    return {path: former[0] if path in moved else path for path in paths}


def _saved(archive: str) -> List[str]:
    with open(archive + DIGEST, encoding="utf-8") as stream:
        saved = [line[len(SAVED) :].rstrip("\n") for line in stream if line.startswith(SAVED)]
    if saved:
        return saved
    # Copies made by earlier releases have no list of directories. In a tar file, a directory comes before its files.
    for name in list_entries(archive):
        if not saved or not name.startswith(saved[-1] + "/"):
            saved.append(name.rstrip("/"))
    return saved


def list_entries(archive: str) -> List[str]:
    """Return the absolute paths in the archive. Directories end with a slash."""
    result = subprocess.run([*TAR, "--list", "--quoting-style=literal", "--file=" + archive], capture_output=True, check=False)
    if result.returncode != 0:
        raise CopyRefused("%s can't be read: %s" % (archive, _last_line(result.stderr)))
    return ["/" + name for name in result.stdout.decode(errors="replace").splitlines()]


def restore(archive: str, paths: Sequence[str], user: str, time: str) -> str:
    """Restore the archive. Return the path to which the previous data was moved, or "". Safe to repeat after an interruption."""
    sources = verify(archive, paths)
    refuse_mounts(paths)
    nested, paths = paths, _outermost(paths)
    for path in paths:
        _unpack(archive, sources[path], path, user)
    old_dir = ""
    for path in paths:
        foreign = ownership.foreign_names(path, ownership.DATA["horaedb"], nested)
        old_dir = _move_old_data(path, time, foreign) or old_dir
        staged = os.path.join(path, STAGED)
        for name in set(os.listdir(staged)).difference(foreign):
            os.rename(os.path.join(staged, name), os.path.join(path, name))
        shutil.rmtree(staged)
        sync_file_system(path)
    return old_dir


def _exclude_options(paths: Sequence[str]) -> Iterator[str]:
    """Exclude files of the file system, of the data keeper and of this module, and data that a restore has replaced."""
    yield "--exclude=" + KEPT
    yield "--anchored"
    for path in paths:
        yield from ("--exclude=%s/%s" % (path.lstrip("/"), name) for name in (*OWN, REPLACED + "*"))


def _write(tar: List[str], compressor: Sequence[str], out: IO[bytes], held: bool) -> str:
    digest = hashlib.sha256()
    with tempfile.TemporaryFile() as errors:
        read_end, write_end = os.pipe()
        tar_process = subprocess.Popen(tar, stdout=write_end, stderr=errors)
        os.close(write_end)
        with subprocess.Popen(compressor, stdin=read_end, stdout=subprocess.PIPE, stderr=errors) as compressor_process:
            os.close(read_end)
            for piece in _pieces(compressor_process.stdout) if compressor_process.stdout else ():
                digest.update(piece)
                out.write(piece)
        codes = (tar_process.wait(), compressor_process.returncode)
        # tar returns 1 if a file changed while it was read. For a kept file that is harmless: only its times change when HoraeDB deletes its own link.
        if codes != (0, 0) and not (held and codes == (1, 0)):
            errors.seek(0)
            raise CopyRefused("the archive couldn't be written: %s" % (_last_line(errors.read()) or "exit codes %d and %d" % codes))
    return digest.hexdigest()


def _unpack(archive: str, source: str, path: str, user: str) -> None:
    staged = os.path.join(path, STAGED)
    shutil.rmtree(staged, ignore_errors=True)
    os.makedirs(staged, mode=0o700)
    archived_dir = source.strip("/")
    command = [*TAR, "--extract", "--file=" + archive, "--directory=" + staged, "--strip-components=%d" % len(archived_dir.split("/")), archived_dir]
    result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    if result.returncode != 0:
        shutil.rmtree(staged, ignore_errors=True)
        raise CopyRefused("%s can't be unpacked for %s: %s" % (archive, path, _last_line(result.stdout)))
    owner = pwd.getpwnam(user)
    for parent, folders, files in os.walk(staged):
        for name in (*folders, *files):
            os.lchown(os.path.join(parent, name), owner.pw_uid, owner.pw_gid)
    os.chown(path, owner.pw_uid, owner.pw_gid)
    sync_file_system(staged)


def entries(path: str) -> List[str]:
    """Return the entries that belong in a backup, or nothing if the directory doesn't exist."""
    return sorted(name for name in os.listdir(path) if name not in OWN and not name.startswith(REPLACED)) if os.path.isdir(path) else []


def files(path: str, top_names: Optional[Sequence[str]] = None) -> Iterator[Tuple[str, str]]:
    """Yield the relative and the full path of each file, except the data keeper's. A link counts as a file. top_names: by default entries()."""
    for entry in entries(path) if top_names is None else top_names:
        top = os.path.join(path, entry)
        if os.path.islink(top) or os.path.isfile(top):
            yield entry, top
            continue
        for parent, folders, names in os.walk(top):
            folders[:] = [name for name in folders if name != KEPT]
            for name in names:
                file = os.path.join(parent, name)
                yield os.path.relpath(file, path), file


def _move_old_data(path: str, time: str, foreign: Sequence[str]) -> str:
    old = [name for name in entries(path) if name not in foreign]
    old_dir = os.path.join(path, REPLACED + time)
    if old:
        os.makedirs(old_dir, mode=0o700, exist_ok=True)
    for name in old:
        os.rename(os.path.join(path, name), os.path.join(old_dir, name))
    return old_dir if old else ""


def _links(path: str) -> Iterator[str]:
    for entry in entries(path):
        top = os.path.join(path, entry)
        descendants = (os.path.join(parent, name) for parent, folders, names in os.walk(top) for name in (*folders, *names))
        yield from filter(os.path.islink, (top, *descendants))


def _outermost(paths: Sequence[str]) -> List[str]:
    """Return each directory once, without those inside another one."""
    by_real_path: Dict[str, str] = {}
    for path in paths:
        by_real_path.setdefault(os.path.realpath(path), os.path.normpath(path))
    return sorted(path for real, path in by_real_path.items() if not any(other != real and _is_below(real, other) for other in by_real_path))


def _is_below(path: str, parent: str) -> bool:
    return os.path.commonpath([os.path.realpath(path), os.path.realpath(parent)]) == os.path.realpath(parent)


def _size(path: str) -> int:
    total = 0
    for _name, file in files(path):
        # HoraeDB may delete a file in the meantime.
        with contextlib.suppress(FileNotFoundError):
            total += os.lstat(file).st_blocks * 512
    return total


def _pieces(stream: IO[bytes]) -> Iterator[bytes]:
    return iter(lambda: stream.read(PIECE), b"")


def _last_line(output: bytes) -> str:
    lines = output.decode(errors="replace").strip().splitlines()
    return ([line for line in lines if not any(closing in line for closing in CLOSING)] or lines or [""])[-1]
