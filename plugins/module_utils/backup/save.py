# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The jobs of a data node's timers: save its shards and the metadata, and maintain the repository."""

from __future__ import annotations

import contextlib
import os
import pwd
import re
import shutil
from pathlib import Path
from typing import Iterator, List, Mapping

from ansible_collections.horaedb.cluster.plugins.module_utils.api import etcd_snapshot
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, Patience, through_any
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.backup import restic, shard_copy
from ansible_collections.horaedb.cluster.plugins.module_utils.backup.restic import BackupFailed, Repository
from ansible_collections.horaedb.cluster.plugins.module_utils.backup.shard_copy import ShardCopy
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import layout, live_copy
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import Folders
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node, Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.files import size_of
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment, data_backups, journal, snapshots
from ansible_collections.horaedb.cluster.plugins.module_utils.records.catalog import Catalog, StoredCatalog

SNAPSHOT_FILE = "metadata.snapshot"
HOUR, DAY = 3600, 86400
# A turn ends before the next run of the same timer.
TURN = 0.8


class NotInCluster(Failure):
    """This host was given up. Another host may have its inventory name now."""

    kind = "backup.stranger"


def refuse_other_owner(repository: Repository, owner: str, cluster_id: str) -> None:
    if owner != cluster_id:
        raise BackupFailed(
            "%s has the backups of another cluster, so this cluster saves nothing. Set another horaedb_backup_repository; or, once this cluster has "
            "recovered its shards and replaces it, run horaedb.cluster.site -e horaedb_backup_take_repository=%s" % (repository.place, owner),
            "owner",
        )


def save_rows(topology: Topology, node: Node, repository: Repository) -> str:
    """Save each shard of this data node. One shard's failure doesn't stop the others. Return a summary."""
    if not shard_copy.is_local(node):
        return "The rows of %s aren't saved, because horaedb_object_store or horaedb_wal isn't Local. Only the metadata is saved." % node.host
    moment, folder = journal.now(), shard_copy.work_folder(node)
    shards, catalog = _own_shards(topology, node), StoredCatalog(topology).read()
    _refuse_former_directories(node)
    copies, problems = [], []
    with _as_user(node.user):
        for name in set(layout.names_in(folder)) - set(map(str, shards)):
            shutil.rmtree(os.path.join(folder, name))
        for shard in shards:
            try:
                copies.append(_copy(node, catalog, shard, journal.text_of(moment)))
            except (Failure, OSError) as error:
                problems.append((shard, "Shard %d wasn't saved: %s." % (shard, error)))
    # A move or a restore changes the record before it deletes a file.
    shards = _own_shards(topology, node)
    copies = [copy for copy in copies if copy.shard in shards]
    added = sum(repository.save(restic.shard_name(copy.shard), "%s/%d" % (folder, copy.shard), moment, copy.size) for copy in copies)
    messages = [message for shard, message in problems if shard in shards]
    messages += ["The table %s was saved, but it is damaged: docs/power.md#damaged-tables." % copy.damaged[0] for copy in copies if copy.damaged]
    if messages:
        raise BackupFailed(" ".join(messages), "files")
    if len(copies) == len(shards):
        data_backups.write(topology, node.host, journal.text_of(moment))
    return "Saved %d shards of %s: %d KiB, of which %d KiB are new." % (len(copies), node.host, sum(copy.size for copy in copies) >> 10, added >> 10)


def save_metadata(topology: Topology, repository: Repository) -> str:
    def download(etcd: Etcd) -> int:
        etcd.health()  # a member without a quorum has old data
        return etcd_snapshot.save(etcd.url, folder, SNAPSHOT_FILE)

    moment, folder = journal.now(), restic.CACHE + "/metadata"
    size = through_any(topology, REQUEST_TIMEOUT, download, Patience())
    repository.save(restic.METADATA, folder, moment, size)
    snapshots.note(topology, snapshots.TakenSnapshot(journal.text_of(moment), "restic's repository", size), REQUEST_TIMEOUT)
    return "Saved the metadata in %s." % repository.place


def maintain(topology: Topology, repository: Repository, keep: Mapping[str, int], is_thorough: bool) -> None:
    """Apply the retention. is_thorough: also free the space, and read another 30th of the data."""
    repository.forget([restic.METADATA, *map(restic.shard_name, range(topology.shard_total))], keep)
    if is_thorough:
        # No backup can run during the prune, so its work is limited.
        repository.run("prune", "--quiet", "--max-repack-size=1G", limit=HOUR)
        repository.run("check", "--no-lock", "--read-data-subset=%d/30" % (journal.now().toordinal() % 30 + 1), limit=DAY / 2)


def _refuse_former_directories(node: Node) -> None:
    """move.yml leaves the old files in place, and only updates the timers at its end."""
    config = Path(node.directories["horaedb_install_dir"], "current", "horaedb.toml").read_text(encoding="utf-8")
    if set(map(os.path.normpath, re.findall(r'^data_dir = "(.*)"$', config, re.MULTILINE))) != {node.wal_dir, node.store_dir}:
        raise BackupFailed("HoraeDB on %s has other directories than the backup timer. Run horaedb.cluster.site." % node.host, "moved")


def _own_shards(topology: Topology, node: Node) -> List[int]:
    record = assignment.read(topology, REQUEST_TIMEOUT)
    if record is None or node.name not in record.nodes:
        raise NotInCluster("%s isn't a data node of the cluster, so it saves nothing. If it is new, run horaedb.cluster.site." % node.name)
    return [shard for shard, name in sorted(record.shards.items()) if name == node.name and shard not in record.incomplete_shards]


def _copy(node: Node, catalog: Catalog, shard: int, at: str) -> ShardCopy:
    folder = "%s/%d" % (shard_copy.work_folder(node), shard)
    source, target, tables = Folders.below(node.wal_dir, node.store_dir), Folders.below(folder, folder), catalog.of_shards(shard)
    for root in node.data_folders:
        os.stat(root)  # creating it would let HoraeDB start without its disk
    schemas = {table.id: table.schema_id for table in tables if not table.is_partitioned}
    for root in (target.store, os.path.join(target.store, layout.SNAPSHOTS)):
        for path in [path for schema in layout.numbered(root).values() for table, path in layout.numbered(schema).items() if table not in schemas]:
            shutil.rmtree(path)
    copied = live_copy.copy_shard(source, target, shard, schemas)
    records = [table.record for table in tables if table.id not in copied.absent]
    damaged = [table.name for table in tables if table.id in copied.damaged]
    copy = ShardCopy(shard, len(catalog.shards), at=at, records=records, schemas=catalog.schemas, damaged=damaged, size=size_of([folder]))
    Path(folder, shard_copy.FILE).write_text(copy.to_json(), encoding="utf-8")
    return copy


@contextlib.contextmanager
def _as_user(user: str) -> Iterator[None]:
    """Root would follow any link that HoraeDB's user has put into its directories."""
    account, uid, gid = pwd.getpwnam(user), os.geteuid(), os.getegid()
    os.setegid(account.pw_gid)
    os.seteuid(account.pw_uid)
    try:
        yield
    finally:
        os.seteuid(uid)
        os.setegid(gid)
