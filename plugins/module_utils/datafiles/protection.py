# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The data keeper's report on its host: whether the data node would survive a power cut."""

from __future__ import annotations

import json
import os
import time

KEEPER = "horaedb-data-keeper"
# In the unit's RuntimeDirectory, which systemd removes when the keeper ends.
REPORT = "/run/%s/report.json" % KEEPER
STARTING = "the data keeper is still starting"
# Seconds after which a report, or the last round of one of the keeper's jobs, is too old.
MAX_AGE = 15.0
REMEDY = "horaedb.cluster.site installs and starts the data keeper. If it already runs, check `journalctl -u %s` on that host." % KEEPER
FLUSH_REMEDY = "Check HoraeDB's log for an error of the disk or the object store, correct it, and run horaedb.cluster.restart --limit %s."


def write_report(problem: str, path: str = REPORT, flush_problem: str = "") -> None:
    with open(path + ".new", "w", encoding="utf-8") as stream:
        json.dump({"problem": problem, "flush_problem": flush_problem, "monotonic": time.monotonic()}, stream)
    os.replace(path + ".new", path)


def read_problem(path: str = REPORT) -> str:
    """Return why the data node is unprotected, or an empty text."""
    try:
        with open(path, encoding="utf-8") as stream:
            report = json.load(stream)
    except FileNotFoundError:
        return STARTING if os.path.isdir(os.path.dirname(path)) else "the data keeper isn't running"
    return "the data keeper hangs" if time.monotonic() - report["monotonic"] > MAX_AGE else str(report["problem"])


def read_flush_problem(path: str = REPORT) -> str:
    """Return why the keeper's last flush failed, or an empty text."""
    try:
        with open(path, encoding="utf-8") as stream:
            return str(json.load(stream).get("flush_problem", ""))
    except FileNotFoundError:
        return ""


def describe(host: str, problem: str) -> str:
    return "%s is unprotected, so a power cut can destroy its tables: %s" % (host, problem)
