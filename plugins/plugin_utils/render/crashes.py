# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The two causes of a crash that HoraeDB's log doesn't show. Its unit notes them in /run, for status.yml and the node exporter."""

from __future__ import annotations

# Cause -> description and remedy.
CAUSES = {
    "out-of-memory": (
        "the kernel has killed HoraeDB because it was out of memory",
        "Raise MemoryMax in horaedb_service_options or add memory, and run horaedb.cluster.site: docs/planning.md#memory-and-disk.",
    ),
    "disk-full": (
        "HoraeDB has died of SIGBUS, because the disk of its WAL was full or failing",
        "Free some space; HoraeDB then starts by itself with all rows. If the disk isn't full, check `dmesg`.",
    ),
}
# systemd only reports oom-kill with cgroup v2 and without a container, so the kernel's count of kills is compared. An engine exits with 128 + the signal.
UNIT_LINES = (
    "ExecStartPre=-+/bin/sh -c 'grep ^oom_kill /proc/vmstat >/run/horaedb-oom-count'",
    "ExecStopPost=-+/bin/sh -c 'case $$EXIT_STATUS in"
    " KILL|137) grep -qxFf /run/horaedb-oom-count /proc/vmstat; [ $$? = 1 ] || exit 0; cause=out-of-memory;; BUS|135) cause=disk-full;; *) exit 0;; esac;"
    r""" umask 022; echo "horaedb_crash_timestamp_seconds{cause=\\"$$cause\\"} $$(date +%%s)" >/run/horaedb-$$cause.prom'""",
)
# Prints the causes of the last hour.
SCRIPT = """
for cause in %s; do
  [ ! -e /run/horaedb-$cause.prom ] || find /run/horaedb-$cause.prom -mmin -60 -printf "crash=$cause\\n"
done""" % " ".join(CAUSES)
