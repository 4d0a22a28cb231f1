# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Collect logs and system state of a host with one shell command. Its output must pass a Redactor before it is shown or stored."""

from __future__ import annotations

import shlex
from collections.abc import Iterable

from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.host_look import UNITS

# Lines per log, including the previous log, because the current one may be new. A failing daemon writes a few lines a second.
LINES = 5000
_SCRIPT = """exec 2>&1
part() { printf '\\n===== %%s\\n' "$*"; "$@"; }
part date -u; part uname -a; part cat /etc/os-release; part uptime; part free -m; part df -h; part ss -ltnp
for unit in %(units)s; do part systemctl status --no-pager --lines=0 "$unit"; part systemctl cat --no-pager "$unit"; done
part journalctl --no-pager --output=short-iso-precise --since %(since)s --lines=%(lines)d %(of_units)s
for folder in %(folders)s; do for log in "$folder"/*.log.1 "$folder"/*.log; do [ ! -f "$log" ] || part tail -n %(lines)d "$log"; done; done
true"""


def command(folders: Iterable[str], since: str) -> str:
    """Return the script. folders: log directories of the daemons. since: in the format of journalctl; the default is two hours ago."""
    return _SCRIPT % {
        "units": " ".join(UNITS),
        "of_units": " ".join("--unit=%s" % unit for unit in (*UNITS, "horaedb-backup", "horaedb-backup-upkeep")),
        "since": shlex.quote(since or "2 hours ago"),
        "lines": LINES,
        "folders": shlex.join(folders),
    }
