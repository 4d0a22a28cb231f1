# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Create the directories in a file of tmpfiles.d."""

from __future__ import annotations

import posixpath
from typing import List

from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import HostReader


def commands(host: HostReader, definition: str) -> List[List[str]]:
    """Return the commands that apply the file `definition`. systemd-tmpfiles doesn't follow a link, so `install` sets the owner of its target."""
    lines = [line.split() for line in (host.read(definition) or b"").decode(errors="replace").splitlines()]
    directories = [fields[1:5] for fields in lines if len(fields) >= 5 and fields[0] == "d" and "-" not in fields[1:5]]
    installs = [
        ["install", "-d", "-m", mode, "-o", user, "-g", group, path + "/."] for path, mode, user, group in directories if _is_link_to_new_directory(host, path)
    ]
    return [*installs, ["systemd-tmpfiles", "--create", definition]]


def _is_link_to_new_directory(host: HostReader, path: str) -> bool:
    """Return True for a link to root's empty directory. Ignore a link in another user's directory, because that user chooses its target."""
    if host.target(path) is None:
        return False
    stats = [host.stat(directory + "/.") for directory in (posixpath.dirname(path), path)]
    return all(stat and stat.uid == 0 for stat in stats) and set(host.names(path)) <= {"lost+found"}
