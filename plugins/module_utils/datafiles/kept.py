# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The data keeper's links, and its copies of the manifest snapshots."""

from __future__ import annotations

import contextlib
import os
import shutil
from pathlib import Path
from typing import Dict, Iterable, List, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import replacing, sync_path
from ansible_collections.horaedb.cluster.plugins.module_utils.common.file_lock import locked
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import layout, manifest
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import KEPT, ROOTS


def folders_in(directories: Iterable[str]) -> List[str]:
    """Return the keeper's folders in these data directories."""
    return list(filter(os.path.isdir, (os.path.join(directory, root, KEPT) for directory in directories for root in ROOTS)))


def remove_spare_links(directory: str) -> None:
    """Remove the links whose originals exist. A recovery may still need the other files."""
    for folder in folders_in([directory]):
        shutil.rmtree(os.path.join(folder, layout.BACKUP), ignore_errors=True)
        for parent, _folders, names in os.walk(folder):
            for link in (os.path.join(parent, name) for name in names):
                with contextlib.suppress(FileNotFoundError):
                    if os.path.samefile(link, os.path.dirname(folder) + link[len(folder) :]):
                        os.unlink(link)


def copy_snapshots(store: str) -> Dict[int, Optional[manifest.Table]]:
    """Copy the changed manifest snapshots. Return the copies by table id; None for a snapshot that HoraeDB was writing."""
    tables = {}
    for path in layout.snapshots_below(store):
        # Without the lock, another process could replace the copy by an older version.
        with contextlib.suppress(FileNotFoundError, NotADirectoryError), locked(store, os.O_RDONLY):
            content, copy = Path(path).read_bytes(), Path(layout.kept_path(store, path))
            table = manifest.decode_snapshot(content)
            if table and not (copy.exists() and copy.read_bytes() == content):
                sync_path(path)
                copy.parent.mkdir(parents=True, exist_ok=True)
                with replacing(str(copy)) as stream:
                    stream.write(content)
            tables[int(path.split("/")[-2])] = table
    return tables
