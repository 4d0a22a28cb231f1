# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Remove the data keeper's files, for operations that move or delete HoraeDB's."""

from __future__ import annotations

import contextlib
import os
from typing import Iterable, List

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import KEPT, ROOTS


def folders_in(directories: Iterable[str]) -> List[str]:
    """Return the keeper's folders in these data directories."""
    return list(filter(os.path.isdir, (os.path.join(directory, root, KEPT) for directory in directories for root in ROOTS)))


def remove_spare_links(directory: str) -> None:
    """Remove the links whose originals exist. A recovery may still need the other files."""
    for folder in folders_in([directory]):
        for parent, _folders, names in os.walk(folder):
            for link in (os.path.join(parent, name) for name in names):
                with contextlib.suppress(FileNotFoundError):
                    if os.path.samefile(link, os.path.dirname(folder) + link[len(folder) :]):
                        os.unlink(link)
