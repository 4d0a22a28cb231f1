# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The controller's cache of downloads and digests.

Each host has its own worker process on the controller. A lock ensures that each file is downloaded and hashed only once.
"""

from __future__ import annotations

import hashlib
import json
import os
import pathlib
import stat
from typing import IO, Callable, ContextManager, Mapping, NamedTuple, Optional

from ansible import constants
from ansible_collections.horaedb.cluster.plugins.module_utils.common import file_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import replacing, unnamed
from ansible_collections.horaedb.cluster.plugins.module_utils.common.digest import sha256_of
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused

_NAME = "horaedb.cluster"


class Unavailable(Refused):
    """A registry or a URL didn't deliver the program."""

    kind = "artifact.unavailable"


class Resolved(NamedTuple):
    """The digest of a source that can change. `failure`: the source's error, if the digest is from an earlier run."""

    digest: str
    failure: str

    def remarks(self) -> list[str]:
        return ["%s The cached program from an earlier run is used." % self.failure] if self.failure else []


def cache_dir(environ: Mapping[str, str]) -> pathlib.Path:
    """Return the cache's folder. In a container, as in AWX, the home may be read-only or missing. Ansible deletes the last choice after the run."""
    if environ.get("XDG_CACHE_HOME"):
        return pathlib.Path(environ["XDG_CACHE_HOME"], _NAME)
    folders = (pathlib.Path(os.path.expanduser(parent), _NAME) for parent in ("~/.cache", constants.ANSIBLE_HOME))
    return next(filter(_is_writable, folders), pathlib.Path(constants.DEFAULT_LOCAL_TMP, _NAME))


def _is_writable(folder: pathlib.Path) -> bool:
    # For root, access() also succeeds for /proc, which allows no new folder.
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError:
        return False
    return os.access(folder, os.W_OK | os.X_OK)


def cached_size(cache: pathlib.Path, sha256: str) -> int:
    """Return the size of the cached file with this digest, or 0 if it hasn't been fetched."""
    path = cache / "artifacts" / sha256
    return path.stat().st_size if path.exists() else 0


def cached_file(cache: pathlib.Path, sha256: str) -> Optional[pathlib.Path]:
    """Return the cached file with this digest, if it exists and is undamaged."""
    path = cache / "artifacts" / sha256
    return path if path.exists() and digest_of(path, cache) == sha256 else None


def keep(cache: pathlib.Path, write: Callable[[IO[bytes]], None], check: Optional[Callable[[str], None]] = None) -> pathlib.Path:
    """Write a file to the cache. Its name is its digest, which `check` may refuse."""
    folder = cache / "artifacts"
    folder.mkdir(parents=True, exist_ok=True)
    with unnamed(str(folder)) as (stream, name):
        write(stream)
        stream.flush()
        digest = sha256_of(name)
        if check:
            check(digest)
        os.replace(name, folder / digest)
    return folder / digest


def once_in_a_run(cache: pathlib.Path, run: str, key: str, request: Callable[[], str]) -> Resolved:
    """Return the same digest for all hosts of a run, even if it changes later. If the source is unavailable, return its last digest."""
    record = cache / "runs" / hashlib.sha256(key.encode()).hexdigest()
    with locked(record):
        previous_run, _space, rest = record.read_text(encoding="utf-8").partition(" ") if record.exists() else ("", "", "")
        digest, _space, failure = rest.partition(" ")
        if not run or previous_run != run:
            try:
                digest, failure = request(), ""
            except Unavailable as error:
                failure = str(error)
            with replacing(str(record)) as stream:
                stream.write(("%s %s %s" % (run, digest, failure)).rstrip().encode())
    if not digest:
        raise Unavailable(failure)
    return Resolved(digest, failure)


def digest_of(path: pathlib.Path, cache: pathlib.Path) -> str:
    """Return the digest of a local file. It is cached by path, size, time and inode, because every host's process needs it."""
    try:
        status = path.stat()
    except OSError as error:
        raise Refused("binary: %s on the controller: %s." % (path, error.strerror)) from error
    if not stat.S_ISREG(status.st_mode):
        raise Refused("binary: %s on the controller is not a regular file." % path)
    key = json.dumps([str(path.resolve()), status.st_size, status.st_mtime_ns, status.st_ino])
    digest_file = cache / "digests" / hashlib.sha256(key.encode()).hexdigest()
    with locked(digest_file):
        if digest_file.exists():
            return digest_file.read_text()
        try:
            digest = sha256_of(str(path))
        except OSError as error:
            raise Refused("binary: %s on the controller: %s." % (path, error.strerror)) from error
        with replacing(str(digest_file)) as stream:
            stream.write(digest.encode())
    return digest


def locked(path: pathlib.Path) -> ContextManager[int]:
    """Lock the download or hashing of one file. Both have a time limit, so the wait ends."""
    return file_lock.locked("%s.lock" % path)
