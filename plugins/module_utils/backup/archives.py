# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The archives of backup_data.yml as a source of single shards."""

from __future__ import annotations

import glob
import os
import re
import subprocess
from datetime import datetime, timezone
from typing import Collection, Dict

from ansible_collections.horaedb.cluster.plugins.module_utils.backup.restic import BackupFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import Folders
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_copy

# The procedures have no AnsibleModule.
# pylint: disable=ansible-bad-function

_NAME = re.compile(r"(.+)-(\d{8}T\d{6})Z\.tar\.\w+")
_LOG_FILE = re.compile(r"(.*)/manifest/(\d+)/[^/]+")


def saved_at(archive: str) -> str:
    """Return the time in the name, or that of a renamed file."""
    match = _NAME.fullmatch(os.path.basename(archive))
    return journal.text_of(datetime.strptime(match[2], "%Y%m%dT%H%M%S") if match else datetime.fromtimestamp(os.path.getmtime(archive), timezone.utc))


def find(path: str, cluster: str, shards: Collection[int], before: str) -> Dict[int, str]:
    """Return the newest archive that has each shard. path: one archive, or a folder."""
    digests = glob.glob("%s/%s-*%s" % (glob.escape(path), glob.escape(cluster), data_copy.DIGEST))
    archives = [path] if os.path.isfile(path) else [name[: -len(data_copy.DIGEST)] for name in digests]
    archives = sorted((archive for archive in archives if saved_at(archive) <= before), key=saved_at, reverse=True)
    if not archives:
        raise BackupFailed("%s has no archive of %s for that time. Correct horaedb_recover_from, and mount it on every data node." % (path, cluster), "none")
    places: Dict[int, str] = {}
    for archive in archives:
        if not places.keys() >= set(shards):
            places = {**{int(match[2]): archive for match in filter(None, map(_LOG_FILE.fullmatch, data_copy.list_entries(archive)))}, **places}
    return places


def unpack(archive: str, folder: str) -> Folders:
    """Verify and unpack the archive, whatever directories its node had."""
    data_copy.verify(archive)
    os.makedirs(folder)
    command = [*data_copy.TAR, "--extract", "--verbose", "--quoting-style=literal", "--file=" + archive, "--directory=" + folder]
    result = subprocess.run(command, capture_output=True, text=True, errors="replace", check=False)
    if result.returncode:
        raise BackupFailed("%s can't be unpacked: %s." % (archive, result.stderr.partition("\n")[0]), "unpack")
    names = result.stdout.splitlines()
    wal_dirs = {match[1] for match in map(_LOG_FILE.fullmatch, names) if match}
    stores = [name for name in names if name.endswith("/store/")]
    stores = [name for name in stores if not any(other != name and other.startswith(name) for other in stores)]  # a data directory may be named store
    if len(wal_dirs) != 1 or len(stores) != 1:
        raise BackupFailed("%s doesn't have exactly one WAL and one store. Choose another archive." % archive, "unpack")
    return Folders.below(os.path.join(folder, wal_dirs.pop()), os.path.join(folder, os.path.dirname(stores[0][:-1])))
