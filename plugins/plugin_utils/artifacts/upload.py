# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Choose the place on a host for a file to send. Ansible's temporary folder is in the ssh user's home, which may be smaller than a program."""

from __future__ import annotations

import posixpath
import shlex
from dataclasses import dataclass

from ansible_collections.horaedb.cluster.plugins.module_utils.service.inspect import PASSAGE_MODE
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused

# The install directory may not exist yet.
_MEASURE = """
for path in %s; do
  while [ ! -e "$path" ]; do path=$(dirname "$path"); done
  echo "$(stat -L -c %%d "$path") $(stat -f -c '%%a %%S' "$path")"
done
"""


@dataclass(frozen=True)
class Upload:
    """The places for a file. `temporary`: Ansible's folder. `root`: the install directory. `reserve`: bytes that must stay free in each."""

    temporary: str
    root: str
    reserve: int

    @property
    def fallback(self) -> str:
        # The name is fixed, so killed runs leave at most one file.
        return posixpath.join(self.root, ".upload")

    def measure_script(self) -> str:
        return _MEASURE % shlex.join([self.temporary, self.root])

    def folder(self, measured: str, sent: int, installed: int) -> str:
        """Return the folder for a file of `sent` bytes, which takes another `installed` bytes in the install directory. Raises Refused.

        measured: the output of measure_script().
        """
        (temporary_device, temporary_free), (root_device, root_free) = (
            (device, int(blocks) * int(block_size)) for device, blocks, block_size in map(str.split, measured.strip().splitlines())
        )
        is_shared = temporary_device == root_device
        is_too_small = not is_shared and temporary_free < sent + self.reserve
        needed = self.reserve + installed + (sent if is_shared or is_too_small else 0)
        if root_free < needed:
            sizes = (root_free / 2**20, needed / 2**20)
            raise Refused("%s has %.1f MiB free, but %.1f MiB are needed during the upload. Free some space there." % (self.root, *sizes))
        return self.fallback if is_too_small else self.temporary

    def create_script(self) -> str:
        """Return the command that creates the fallback for the ssh user, who owns Ansible's folder."""
        root, fallback, temporary = map(shlex.quote, (self.root, self.fallback, self.temporary))
        return "chmod %o %s && %s && mkdir -m 700 %s && chown --reference=%s %s" % (PASSAGE_MODE, root, self.remove_script(), fallback, temporary, fallback)

    def remove_script(self) -> str:
        return "rm -rf " + shlex.quote(self.fallback)
