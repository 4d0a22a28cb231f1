# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules for the variables of the backups."""

from __future__ import annotations

import os
import re
from typing import Any, Mapping, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Faults, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology

REPOSITORY, PASSWORD, RESTIC = "horaedb_backup_repository", "horaedb_backup_password", "horaedb_backup_restic"
SHARED = (REPOSITORY, PASSWORD, "horaedb_backup_minutes", "horaedb_backup_keep")
VARIABLES = dict.fromkeys((*SHARED, RESTIC, "horaedb_backup_environment", "horaedb_backup_take_repository"))
_PLACE = re.compile(r"/.+|(sftp|s3|rest|b2|azure|gs|swift|rclone):.+")


@rule("backup.settings")
def wrong_settings(topology: Topology, by_host: Mapping[str, Mapping[str, Any]]) -> Faults:
    """by_host: the variables of each data node. No message contains a value, because it may be a secret."""
    for node in topology.nodes:
        hosts, values, first = (node.host,), by_host[node.host], topology.nodes[0].host
        for name in SHARED:
            if values[name] != by_host[first][name]:
                yield hosts, "%s differs from its value on %s, but applies to the whole cluster." % (name, first), "Set it once, for the group all."
        for name in [name for name in VARIABLES if values[name] and values[REPOSITORY] is None]:
            yield hosts, "%s has no effect without a repository." % name, "Set %s, or remove the variable." % REPOSITORY
        if not values[REPOSITORY]:
            continue
        if not _PLACE.fullmatch(str(values[REPOSITORY])):
            yield hosts, "%s isn't a repository of restic." % REPOSITORY, "Write an absolute path, sftp:USER@HOST:/PATH or s3:https://HOST/BUCKET."
        if not values[PASSWORD]:
            yield hosts, "the repository has no password.", "Set %s, and keep a copy outside of the cluster." % PASSWORD
        if values[RESTIC] and not (os.path.isabs(str(values[RESTIC])) and os.path.isfile(str(values[RESTIC]))):
            yield hosts, "%s isn't the absolute path of a file on the controller." % RESTIC, "Correct it, or remove it to use the distribution's restic."
        if node.wal == node.store == "Local" and not node.has_data_keeper:
            yield hosts, "backups of rows need the data keeper.", "Set horaedb_data_keeper_enabled to true."


@rule("backup.omitted", WARNING)
def omitted_repository(hosts: Sequence[str]) -> Faults:
    if hosts:
        yield hosts, "the backup timers keep their former settings, because %s isn't set." % REPOSITORY, "Set it again, or set it to '' to remove them."
