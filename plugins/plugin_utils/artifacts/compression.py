# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Compress a program once for all hosts of a run.

Ansible's default ssh_args contain -C, so ssh would compress the program again for each host. For 177 MB this takes 9 s of the controller's processor time.
"""

from __future__ import annotations

import gzip
import pathlib
import re
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ansible import constants
from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import replacing
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.cache import locked

# Bytes. Each part becomes one member of the gzip file, so that all processors can work on it.
_PART = 4 << 20
_COMPRESSION = re.compile(r"(?:^|\s)-C(?:\s|$)|(?i:Compression[= ]yes)")


def is_compressing(connection: Any) -> bool:
    """Return True if the connection compresses its data. Other connections send a program faster than it can be compressed."""
    try:
        return bool(_COMPRESSION.search(connection.get_option("ssh_args") or ""))
    except KeyError:
        return False


def compress_once(program: pathlib.Path, sha256: str) -> pathlib.Path:
    """Return a gzip file of the program. Ansible deletes it at the end of the run. Raises OSError."""
    archive = pathlib.Path(constants.DEFAULT_LOCAL_TMP) / ("%s.gz" % sha256)

    def compress_part(offset: int) -> bytes:
        with program.open("rb") as stream:
            stream.seek(offset)
            return gzip.compress(stream.read(_PART), compresslevel=1)

    with locked(archive):
        if not archive.exists():
            with replacing(str(archive)) as stream, ThreadPoolExecutor() as pool:
                stream.writelines(pool.map(compress_part, range(0, program.stat().st_size, _PART)))
    return archive
