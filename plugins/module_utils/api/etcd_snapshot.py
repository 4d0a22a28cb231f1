# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Save a snapshot of HoraeMeta's embedded etcd, like `etcdctl snapshot save`: streamed, verified, and written atomically."""

from __future__ import annotations

import base64
import hashlib
import http.client
import json
import os
import re
from typing import Callable, Iterator, List

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import SNAPSHOT
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import BadAnswer, Unreachable, split
from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import replacing
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure

# The stream ends with the SHA-256 digest of everything before it.
DIGEST = 32
# Seconds without data. The whole transfer has no time limit.
PATIENCE = 30.0
NAME = re.compile(r"\d{8}T\d{6}Z\.snapshot\Z")


class CorruptSnapshot(Failure):
    """The stream isn't a complete snapshot."""

    kind = "snapshot.spoiled"


def save(base: str, folder: str, name: str) -> int:
    """Save a snapshot as `folder`/`name` and return its size in bytes. Raises CallFailed, CorruptSnapshot and OSError, and then leaves no file."""
    os.makedirs(folder, mode=0o700, exist_ok=True)
    with replacing(os.path.join(folder, name)) as stream:
        return _write(base, stream.write)


def surplus_snapshots(names: List[str], keep: int) -> List[str]:
    """Return the oldest snapshots beyond `keep`. Files with other names aren't ours."""
    snapshots = sorted(name for name in names if NAME.match(name))
    return snapshots[: max(0, len(snapshots) - keep)]


def _write(base: str, write: Callable[[bytes], int]) -> int:
    digest, size, tail = hashlib.sha256(), 0, b""
    for chunk in _read_chunks(base + SNAPSHOT):
        write(chunk)
        size += len(chunk)
        tail += chunk
        digest.update(tail[:-DIGEST])
        tail = tail[-DIGEST:]
    if size <= DIGEST or tail != digest.digest():
        raise CorruptSnapshot("%s sent %d bytes that aren't a whole snapshot: their checksum is wrong. Nothing was saved" % (base, size))
    return size


def _read_chunks(url: str) -> Iterator[bytes]:
    host, port, path = split(url)
    connection = http.client.HTTPConnection(host, port, timeout=PATIENCE)
    try:
        connection.request("POST", path, b"{}", {"Connection": "close"})
        response = connection.getresponse()
        if response.status != 200:
            raise BadAnswer(url, "answered HTTP %d" % response.status, response.status)
        for line in response:
            message = json.loads(line)
            if "result" not in message:
                raise BadAnswer(url, "stopped with %s" % json.dumps(message)[:300], response.status)
            yield base64.b64decode(message["result"].get("blob", ""))
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise Unreachable(url, str(error) or type(error).__name__) from error
    finally:
        connection.close()
