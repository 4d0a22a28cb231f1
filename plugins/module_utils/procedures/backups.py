# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Install the backup timers of a data node, and run their job on request. backup/save.py has the job."""

from __future__ import annotations

import base64
import json
import os
import re
import shutil
from typing import Any, Dict, List, Mapping

from ansible_collections.horaedb.cluster.plugins.module_utils.backup import restic, save, shard_copy
from ansible_collections.horaedb.cluster.plugins.module_utils.backup.restic import BackupFailed, Repository
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context, ProcedureFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.records.data_backups import Schedule
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_copy

TIMERS = ("horaedb-backup", "horaedb-backup-upkeep")
UNITS = "/etc/systemd/system/"
# Exists once a backup has succeeded with the current files.
TESTED = restic.FOLDER + "/tested"


def repository_of(context: Context) -> Repository:
    if not context.restic_environment:
        raise BackupFailed("horaedb_backup_repository isn't set for %s. Set it and horaedb_backup_password, or see docs/backup.md." % context.host, "unset")
    return Repository(json.loads(context.restic_environment))


def find_restic(context: Context, has_own_file: bool) -> Dict[str, List[str]]:
    """Return the package that the action plugin has to install, or create the folder for the operator's file."""
    machine = context.machine
    context.changed = not machine.stat(restic.FOLDER) if has_own_file else bool(machine.stat(restic.FOLDER + "/restic"))
    if context.changed and context.may_change():
        machine.mkdir(restic.FOLDER, 0o700, "root")
        machine.remove(restic.FOLDER + "/restic")
    return {"packages": [] if has_own_file or shutil.which("restic") else ["restic"]}


def open_repository(context: Context, seconds: int, same_disk: bool, take: str, may_skip: bool) -> Dict[str, bool]:
    """Create the repository, and refuse that of another cluster. Only one host does this, so a share that another host lacks is noticed."""
    if not context.may_change():
        return {}
    repository, schedule = repository_of(context), Schedule(context.topology)
    try:
        owner = repository.owner()
    except BackupFailed as failure:
        if failure.kind != "backup.missing":
            raise
        if repository.place.startswith("/"):
            data_copy.refuse_place(context.data_dirs, repository.place, same_disk)
        repository.run("init")
        owner = ""
    cluster_id = schedule.cluster_id()
    if owner != cluster_id and owner in ("", take):
        repository.set_owner(cluster_id)
        owner, context.changed = repository.owner(), True
    try:
        save.refuse_other_owner(repository, owner, cluster_id)
    except BackupFailed as failure:
        if not may_skip:
            raise
        context.warnings.append(str(failure))
        return {"is_foreign": True}
    schedule.put("seconds", str(seconds))
    return {}


def schedule_backups(context: Context, files: Mapping[str, str], program: str, python: str, save_now: bool) -> Dict[str, Any]:
    """Write the files, save once with them, and start the timers. files: texts by path. program: the zipapp in base64."""
    machine, contents = context.machine, {path: text.encode() for path, text in files.items()}
    contents.update({restic.FOLDER + "/backup.pyz": base64.b64decode(program), restic.FOLDER + "/secrets.json": context.restic_environment.encode()})
    before = {path: machine.read(path) or b"" for path in contents}
    changes = {path: content for path, content in contents.items() if before[path] != content}
    timers = [name + ".timer" for name in TIMERS]
    states = machine.run(["systemctl", "show", "--property=ActiveState,UnitFileState", "--value", *timers]).out.split()
    context.changed = bool(changes) or save_now or not machine.stat(TESTED) or sorted(states) != ["active", "active", "enabled", "enabled"]
    if context.changed and context.may_change():
        machine.mkdir(restic.FOLDER, 0o700, "root")
        machine.remove(TESTED)
        for path, content in changes.items():
            machine.write(path, content, 0o644 if path.startswith(UNITS) else 0o600, "root")
        _systemctl(context, "daemon-reload")
        _systemctl(context, "enable", "--quiet", "--no-reload", *timers)
        _systemctl(context, "restart", *timers)
        run_backup(context, python, context.host in context.play_hosts[:1])
        machine.write(TESTED, b"", 0o600, "root")
    return {"diff": [{"after_header": path, "before": before[path].decode(errors="replace"), "after": files[path]} for path in changes if path in files]}


def run_backup(context: Context, python: str, with_metadata: bool) -> None:
    """Run the timer's job. with_metadata: also if another data node has just saved it."""
    if not context.machine.stat(restic.FOLDER + "/backup.pyz"):
        raise BackupFailed("%s has no backup timer yet. Run horaedb.cluster.site." % context.host, "unset")
    context.changed = True
    if context.may_change():
        force = ["--force"] if with_metadata else []
        result = context.machine.run([python, "-IBS", restic.FOLDER + "/backup.pyz", "save", *force])
        if result.rc:
            raise BackupFailed("The backup of %s failed: %s" % (context.host, result.output))
        context.messages.append(result.output)


def unschedule_backups(context: Context, in_cluster: bool = False) -> None:
    """Remove the timers and their files, but not the repository. in_cluster: the whole cluster continues without backups."""
    units = [name + kind for kind in (".timer", ".service") for name in TIMERS if context.machine.stat(UNITS + name + kind)]
    node = context.topology.node(context.host)
    links = [shard_copy.work_folder(node)] if node and node.store_dir else []
    paths = list(filter(context.machine.stat, [*(UNITS + unit for unit in units), *links, restic.CACHE, restic.FOLDER]))
    context.changed = bool(paths)
    if paths and context.may_change():
        if in_cluster:
            Schedule(context.topology).put("seconds", "")
        if units:
            _systemctl(context, "disable", "--quiet", "--now", *units)
        for path in paths:
            context.machine.remove(path)
        _systemctl(context, "daemon-reload")


def fetch_metadata(context: Context, folder: str) -> Dict[str, str]:
    """Put the repository's last snapshot of the metadata among this member's snapshots."""
    repository = repository_of(context)
    snapshot = next((entry for entry in reversed(repository.snapshots()) if entry.name == restic.METADATA), None)
    if snapshot is None:
        raise BackupFailed("%s has no metadata. Correct horaedb_backup_repository or horaemeta_restore_from." % repository.place, "none")
    path, scratch = "%s/%s.snapshot" % (folder, re.sub("[-:]", "", snapshot.at)), restic.CACHE + "/restored"
    context.messages.append("The repository has the metadata of %s." % snapshot.at)
    context.changed = True
    if context.may_change():
        repository.restore(snapshot.id, scratch, 0)
        os.makedirs(folder, mode=0o700, exist_ok=True)
        context.machine.copy(os.path.join(scratch, save.SNAPSHOT_FILE), path, 0o600, "root")
        shutil.rmtree(restic.CACHE)
    return {"path": path}


def _systemctl(context: Context, *arguments: str) -> None:
    result = context.machine.run(["systemctl", *arguments])
    if result.rc:
        raise ProcedureFailed("`systemctl %s` failed on %s: %s" % (" ".join(arguments), context.host, result.output))
