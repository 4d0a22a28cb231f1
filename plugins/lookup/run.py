# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: run
short_description: "Internal: read the state of the current run"
version_added: 0.6.0
author:
  - the horaedb.cluster authors (@horaedb)
description:
  - Returns values that the roles derive from the results of earlier tasks, such as the hosts to restart.
  - This lookup is internal and may change in any release.
options:
  _terms:
    description: A name from the notes, and its arguments. Each name is a method in C(plugins/plugin_utils/operation/*_state.py).
    type: list
    elements: str
    required: true
notes:
  - C(access) - This host's variables for the firewall and HTTPS.
  - C(admitted_host) - A host that the other hosts' firewalls admit, if they may block this host.
  - C(archive) - The path of this data node's backup.
  - C(backup_minutes) - The interval of the backups.
  - C(backup_python) - The interpreter of the backup timers.
  - C(backup_timers) - Their program, units and settings.
  - C(by_host VARIABLE FIELD) - A registered result, or one of its fields, for each host of the play.
  - C(connections) - The results of the connection test.
  - C(daemons before|after) - The versions and generations, for the journal.
  - C(data_dirs) - This data node's directories with data.
  - C(data_keeper PYTHON PRIVATE_USERS) - The program and the unit of this host's data keeper.
  - C(drop_in DAEMON) - The drop-in that protects the daemon's data.
  - C(excluded_hosts IS_RUNNING) - The running or the stopped hosts outside of this run.
  - C(excluded_running_hosts) - The hosts outside of this run with at least one running daemon.
  - C(failed_connections) - The results of the connection test, if it failed.
  - C(has_local_shards) - Whether single shards can be restored.
  - C(has_proxies) - Whether the data nodes reach HoraeMeta through haproxy.
  - C(is_unchanged) - Whether this run has changed nothing on a running cluster.
  - C(keyword NAME) - A keyword such as C(become), from the user's play or the command line.
  - C(local_wal_hosts) - The data nodes with a local WAL.
  - C(login) - The user and the password for the write-read test.
  - C(member) - This host's member in the topology.
  - C(memory) - The MiB for this host's HoraeDB.
  - C(memory_comment) - The line of HoraeDB's file that records them.
  - C(metadata_age) - The seconds since HoraeMeta's metadata was restored.
  - C(monitoring_server SERVERS) - The settings of Prometheus and Alertmanager on this host.
  - C(moves) - The hosts to move, with their groups for C(add_host).
  - C(newest_snapshot) - The snapshot of this run with the highest revision.
  - C(node) - This host's data node in the topology.
  - C(optional_steps REPAIRING) - The hosts for the optional plays, with their groups for C(add_host).
  - C(pending_changes) - One sentence for each stopped or changed daemon on this host.
  - C(restarted_nodes) - The data nodes that this run restarts.
  - C(restarts) - The hosts to restart, with their groups for C(add_host).
  - C(restic_environment) - The variables of restic, with the secrets.
  - C(snapshot_shards PATH) - The tables of each shard in a snapshot on the controller.
  - C(stale_hosts DAEMON) - The hosts on which the daemon needs a restart, the leader last.
  - C(topology) - The topology as JSON, with the names and ports that this run has changed.
  - C(transfer_key) - A new key for the move of a shard.
  - C(users_configs) - The users file for HoraeDB's generation.
  - C(users_file_problems) - The problems with the operator's own users file.
  - C(users_volumes) - The options that mount the operator's own users file into the container.
"""

EXAMPLES = r"""
- name: Show the hosts to restart
  ansible.builtin.debug:
    msg: "{{ lookup('horaedb.cluster.run', 'restarts') }}"
"""

RETURN = r"""
_raw:
  description: The value.
  type: list
  elements: raw
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.backup_state import BackupState


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **_options: Any) -> list[Any]:
        method, *arguments = terms
        return [getattr(BackupState(variables or {}, self._templar.template), method)(*arguments)]
