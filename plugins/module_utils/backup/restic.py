# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""A repository of restic 0.14 or newer. Only this file runs restic.

restic's `host` names the content of a snapshot: `shard-N`, `metadata` or `owner`. Retention works on each of them, so the last copy of a shard stays.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import time
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any, Iterable, List, Mapping, Optional, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.common.redact import Redactor, without_logins
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal

# The procedures and the timer have no AnsibleModule.
# pylint: disable=ansible-bad-function

FOLDER = "/opt/horaedb-backup"
CACHE = "/var/cache/horaedb-backup"
METADATA, OWNER = "metadata", "owner"
# Seconds for a command that moves no rows, and for another program's lock to end.
QUICK, LOCK_PATIENCE = 90.0, 45.0
# Bytes per second below which a transfer counts as hung.
SLOWEST = 1 << 20
# restic 0.14 has one exit code for all errors. Kind, pattern, remedy.
PROBLEMS = (
    ("password", "wrong password", "Correct horaedb_backup_password"),
    ("locked", "already locked", "Wait until that program ends; the lock of a dead host is removed after 30 minutes"),
    ("full", "no space left|quota exceeded|storagefull|Write: .*SSH_FX_FAILURE", "Free some space there, or lower horaedb_backup_keep"),
    ("missing", "config file.*(no such file|not exist)|repository does not exist", "Check horaedb_backup_repository, and mount a directory on every data node"),
    ("damaged", "repository contains errors", "Set a new horaedb_backup_repository, and examine this one with `restic check`"),
    ("unreachable", "", "Check horaedb_backup_repository, horaedb_backup_environment and the connection"),
)


class BackupFailed(Failure):
    """The text contains the reason and the remedy."""

    kind = "backup.failed"

    def __init__(self, message: str, kind: str = "failed") -> None:
        super().__init__(message)
        self.kind = "backup." + kind


@dataclass(frozen=True, order=True)
class Snapshot:
    """at: the time in the journal's format, and restic's fraction of a second."""

    at: str
    fraction: float
    id: str
    name: str
    tags: Sequence[str]


def shard_name(shard: int) -> str:
    return "shard-%d" % shard


def program() -> Optional[str]:
    """The operator's own file comes before the distribution's."""
    return shutil.which(FOLDER + "/restic") or shutil.which("restic")


def time_limit(size: int) -> float:
    return 600 + size / SLOWEST


class Repository:
    """environment: restic's variables, with the secrets. Reading takes no lock, so a restore writes nothing. Every method raises BackupFailed."""

    def __init__(self, environment: Mapping[str, str]) -> None:
        self._environment = environment
        self.place = without_logins(environment["RESTIC_REPOSITORY"])

    def snapshots(self) -> List[Snapshot]:
        """Return the snapshots, the oldest first."""
        return sorted(map(_parse_snapshot, json.loads(self.run("snapshots", "--no-lock", "--json")) or ()))

    def owner(self) -> str:
        """Return the ID of the only cluster that may write."""
        return next((snapshot.tags[0] for snapshot in reversed(self.snapshots()) if snapshot.name == OWNER and snapshot.tags), "")

    def set_owner(self, cluster_id: str) -> None:
        self.run("backup", "--host=" + OWNER, "--tag=" + cluster_id, "--stdin", stdin=cluster_id)

    def save(self, name: str, folder: str, moment: datetime, size: int) -> int:
        """Return the bytes that were new. The data keeper's links change the ctime of unchanged files."""
        options = "--host=" + name, "--time=" + moment.strftime("%Y-%m-%d %H:%M:%S"), "--ignore-ctime", "--json", "--quiet"
        return int(json.loads(self.run("backup", *options, ".", folder=folder, limit=time_limit(size)).splitlines()[-1])["data_added"])

    def read(self, snapshot: str, name: str) -> str:
        return self.run("dump", "--no-lock", snapshot, "/" + name)

    def restore(self, snapshot: str, folder: str, size: int) -> None:
        self.run("restore", "--no-lock", snapshot, "--target=" + folder, limit=time_limit(size))

    def forget(self, names: Iterable[str], keep: Mapping[str, int]) -> None:
        """Other snapshots in the repository aren't ours."""
        policy = ("--keep-%s=%d" % rule for rule in {"last": 1, **keep}.items())
        self.run("forget", "--quiet", "--group-by=host", *("--host=" + name for name in names), *policy, limit=time_limit(0))

    def run(self, *arguments: str, folder: str = "/", limit: float = QUICK, stdin: str = "") -> str:
        deadline = time.monotonic() + LOCK_PATIENCE
        while True:
            try:
                return self._run(arguments, folder, limit, stdin)
            except BackupFailed as failure:
                if failure.kind != "backup.locked" or time.monotonic() > deadline:
                    raise
            self._run(["unlock"], folder, QUICK, "")  # only removes stale locks
            time.sleep(1)

    def _run(self, arguments: Sequence[str], folder: str, limit: float, stdin: str) -> str:
        path = program()
        if path is None:
            raise BackupFailed("restic isn't installed. Install its package, or set horaedb_backup_restic.", "program")
        environment = {"PATH": os.environ["PATH"], "HOME": os.path.expanduser("~"), "RESTIC_CACHE_DIR": CACHE + "/restic", **self._environment, "TZ": "UTC"}
        # After SIGINT, restic removes its lock. `timeout` also ends its ssh.
        command = ["timeout", "--signal=INT", "--kill-after=10", str(limit), path, *arguments]
        result = subprocess.run(command, cwd=folder, env=environment, input=stdin, capture_output=True, text=True, errors="replace", check=False)
        if result.returncode == 0:
            return result.stdout
        lines = result.stderr.splitlines() + ["no answer within %g s" % limit] * (result.returncode in (124, -9)) or ["exit code %d" % result.returncode]
        kind, line, remedy = next((kind, line, remedy) for kind, pattern, remedy in PROBLEMS for line in lines if re.search(pattern or ".", line, re.I))
        redactor = Redactor([value for name, value in self._environment.items() if re.search("PASSWORD|SECRET|KEY|TOKEN", name)])
        raise BackupFailed("`restic %s` failed for %s: %s. %s." % (arguments[0], self.place, redactor.mask(line.strip())[:300], remedy), kind)


def _parse_snapshot(entry: Mapping[str, Any]) -> Snapshot:
    text = entry["time"].replace("Z", "+00:00")
    moment = datetime.fromisoformat(text[:19] + text[-6:]).astimezone(timezone.utc)
    return Snapshot(journal.text_of(moment), float(text[19:-6] or 0), entry["id"], entry.get("hostname", ""), entry.get("tags") or [])
