# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Write a whole file system to the disk, which is far faster than a sync of each file of a large copy."""

# The procedures run without an AnsibleModule, so they can't use run_command.
# pylint: disable=ansible-bad-function

from __future__ import annotations

import errno
import subprocess


def sync_file_system(path: str) -> None:
    """Sync the file system of `path`. Raises OSError."""
    result = subprocess.run(["sync", "--file-system", path], capture_output=True, text=True, check=False)
    if result.returncode != 0:
        raise OSError(errno.EIO, result.stderr.strip(), path)
