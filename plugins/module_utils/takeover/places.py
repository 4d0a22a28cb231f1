# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The files of a takeover on a host. Preflight imports this for every host."""

from __future__ import annotations

# Has a folder for each daemon, with its former units and configuration. Only root can read it.
FOLDER = "/var/lib/horaedb-takeover"
# In that folder: the record until the new daemon serves, and its name afterwards.
UNFINISHED, FINISHED = "unfinished.json", "finished.json"
LOCK = "/run/horaedb-takeover.lock"
