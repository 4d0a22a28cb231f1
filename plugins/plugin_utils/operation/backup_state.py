# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Values for backups and recoveries. Roles read them with the lookup horaedb.cluster.run."""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import Any, Dict, List

from ansible.errors import AnsibleError
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import defaults
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.access_state import AccessState
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import backup_timers
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.keeper_program import program_config


class BackupState(AccessState):
    def restic_environment(self) -> str:
        """restic's variables as JSON. Ansible would hide each value of a dictionary in all results, also a short one such as a region."""
        values = {"RESTIC_" + name.upper(): self.value("horaedb_backup_" + name, "") for name in ("repository", "password")}
        environment = {name: str(value) for name, value in plain({**(self.value("horaedb_backup_environment", {}) or {}), **values}).items()}
        return json.dumps(environment, sort_keys=True) if values["RESTIC_REPOSITORY"] else ""

    def backup_minutes(self) -> int:
        return int(self.value("horaedb_backup_minutes", backup_timers.MINUTES))

    def backup_python(self) -> str:
        return str(self.value("horaedb_data_keeper_executable", defaults("horaedb")["horaedb_data_keeper_executable"]))

    def backup_timers(self) -> Dict[str, Any]:
        """The options of the procedure schedule_backups."""
        keep, python = plain(self.value("horaedb_backup_keep", None) or backup_timers.KEEP), self.backup_python()
        files = backup_timers.files(Topology.from_dict(self.topology()), self._variables["inventory_hostname"], python, self.backup_minutes(), keep)
        return {"files": files, "program": program_config("backup", "backup_job")["content"], "python": python}

    def has_local_shards(self) -> bool:
        """True if single shards can be restored."""
        topology = Topology.from_dict(self.topology())
        return topology.static and all(node.wal == node.store == "Local" for node in topology.nodes)

    def snapshot_shards(self, path: str) -> List[str]:
        """The tables of each shard in a snapshot on the controller, for plan_recovery."""
        from ansible_collections.horaedb.cluster.plugins.module_utils.backup.shard_copy import describe_shards
        from ansible_collections.horaedb.cluster.plugins.module_utils.records import catalog
        from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import member_data
        from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation import etcd_file

        file = Path(os.environ.get("PWD", ""), os.path.expanduser(path))
        try:
            member_data.is_snapshot(str(file))  # compares the digest
            keys = etcd_file.read_keys(file.read_bytes())
            prefix = catalog.prefix_in(keys, Topology.from_dict(self.topology()))
        except (OSError, ValueError, member_data.UnfitSource) as error:
            raise AnsibleError("horaemeta_restore_from=%s can't be used: %s. It must be a snapshot on the controller." % (path, error)) from None
        return [copy.to_json() for copy in describe_shards(catalog.Catalog.parse(keys, prefix))]
