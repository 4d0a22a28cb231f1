# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Write files atomically, so that an interruption or a power cut never leaves a partial file."""

from __future__ import annotations

import contextlib
import errno
import os
import tempfile
from typing import IO, Callable, Iterator, Optional, Tuple

_PREFIX = ".new-"


def beside(path: str) -> str:
    """Return the path of the temporary file for `path`.

    The name is fixed, so interrupted runs leave at most one such file. Everything that reads these folders skips hidden files.
    """
    return os.path.join(os.path.dirname(path), _PREFIX + os.path.basename(path))


def sync_path(path: str) -> None:
    """Write a file, or the entries of a folder, to the disk."""
    # A user may lack the right to read a folder in which it may write.
    with contextlib.suppress(PermissionError):
        descriptor = os.open(path, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        except OSError as error:
            if error.errno != errno.EINVAL:  # some network shares can't sync a folder
                raise
        finally:
            os.close(descriptor)


# Ansible's atomic_move() creates a new file with the umask's permissions before it sets the mode. These files may contain secrets.
@contextlib.contextmanager
def replacing(path: str, prepare: Optional[Callable[[str], None]] = None) -> Iterator[IO[bytes]]:
    """Yield a stream, and move its file to `path` once all of it is on the disk. Its mode is 0600, unless `prepare` changes it before the move."""
    temporary = beside(path)
    with contextlib.suppress(FileNotFoundError):
        os.unlink(temporary)
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    try:
        with os.fdopen(descriptor, "wb") as stream:
            yield stream
            stream.flush()
            # Without this, a power cut could leave an empty file under the final name, because the rename may reach the disk before the data.
            os.fsync(stream.fileno())
        if prepare:
            prepare(temporary)
        os.replace(temporary, path)
    except Exception:
        os.unlink(temporary)
        raise
    sync_path(os.path.dirname(path) or ".")


@contextlib.contextmanager
def unnamed(folder: str) -> Iterator[Tuple[IO[bytes], str]]:
    """Yield a new file and its temporary name, for files named after their content. The caller must rename or delete it."""
    descriptor, name = tempfile.mkstemp(dir=folder, prefix=_PREFIX)
    try:
        with os.fdopen(descriptor, "wb") as stream:
            yield stream, name
    except BaseException:
        # The caller may already have renamed it.
        with contextlib.suppress(FileNotFoundError):
            os.unlink(name)
        raise
