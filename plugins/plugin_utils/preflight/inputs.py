# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The inputs of the playbooks, for `-e` or the inventory: all variables that are not options of a single role.

An argument spec without defaults. generators/generate.py writes docs/inputs.md from it.
"""

from __future__ import annotations

from typing import Any

INPUTS: dict[str, dict[str, Any]] = {
    "horaedb_cluster_firewall": {
        "type": "bool",
        "description": "True: close the daemons' ports to hosts that don't belong ([security.md](security.md#firewall)). "
        "False: leave them open, without the warning of status.yml and preflight.yml.",
    },
    "horaedb_cluster_administrators": {"type": "list", "description": "IP addresses and networks that may connect to all ports of the daemons."},
    "horaedb_clients": {"type": "list", "description": "IP addresses and networks that may connect to the client ports; by default all."},
    "horaedb_client_protocols": {
        "type": "list",
        "description": "The client ports: `http`, `https`, `grpc`, `mysql`, `postgresql`. By default `grpc`, either `https` with a certificate or `http` "
        "without, and the last two only without users.",
    },
    "horaedb_cluster_open_ports": {"type": "bool", "description": "False: don't open the cluster's ports in firewalld and ufw."},
    "horaedb_tls_certificate": {"type": "str", "description": "The data node's certificate for HTTPS, followed by its intermediate certificates, as PEM."},
    "horaedb_tls_key": {"type": "str", "no_log": True, "description": "The private key of the certificate, as PEM."},
    "horaedb_tls_port": {"type": "int", "description": "The port for HTTPS, 5443 by default."},
    "horaedb_backup_repository": {
        "type": "str",
        "no_log": True,
        "description": "restic's repository for the [backups](backup.md): a directory on all data nodes, `sftp:...` or `s3:...`. Empty: remove the timers.",
    },
    "horaedb_backup_password": {"type": "str", "no_log": True, "description": "The password of the repository. Without it, no backup can be restored."},
    "horaedb_backup_environment": {"type": "dict", "no_log": True, "description": "Further variables for restic, such as `AWS_SECRET_ACCESS_KEY`."},
    "horaedb_backup_minutes": {"type": "int", "description": "Minutes between two backups, 5 by default."},
    "horaedb_backup_keep": {
        "type": "dict",
        "options": {rule: {"type": "int"} for rule in ("last", "hourly", "daily", "weekly", "monthly", "yearly")},
        "description": "The backups of each shard to keep, by default `{last: 60, hourly: 48, daily: 30}`. Also `weekly`, `monthly` and `yearly`.",
    },
    "horaedb_backup_restic": {"type": "path", "description": "The absolute path of restic on the controller, instead of the distribution's package."},
    "horaedb_backup_take_repository": {"type": "str", "description": "Takes over the repository of the cluster with this id, which a refusal has shown."},
    "horaedb_recover_shards": {"type": "str", "description": "recover.yml: `all`, or numbers with commas. By default the shards of lost data nodes."},
    "horaedb_recover_time": {"type": "str", "description": "recover.yml: use the last copies before this time, such as `2026-01-31T14:05Z`."},
    "horaedb_recover_from": {"type": "str", "description": "recover.yml: `backup` (the default), `disk`, `nothing`, or the data nodes' folder of archives."},
    "horaedb_recover_accept_loss": {"type": "str", "description": "recover.yml: the name of the cluster, as consent to the listed losses."},
    "horaedb_monitoring_group": {
        "type": "str",
        "description": "The hosts that get [Prometheus and Alertmanager](monitoring.md#setting-it-up), `monitoring` by default. Empty: none.",
    },
    "horaedb_monitoring_dir": {"type": "str", "description": "Folder for the files of your own Prometheus: on the controller, or `HOST:PATH`."},
    "horaedb_monitoring_label": {"type": "str", "description": "The label `cluster` of all targets, by default the cluster's name."},
    "horaedb_monitoring_node_exporter": {"type": "bool", "description": "False: install no node exporter, and have no alert for disks."},
    "horaedb_monitoring_node_exporter_port": {"type": "int", "description": "The port of the node exporter, 12390 by default."},
    "horaedb_monitoring_proxy_port": {"type": "int", "description": "The port of haproxy's metrics, 12391 by default."},
    "horaedb_monitoring_data_keeper_port": {"type": "int", "description": "The port of the data keeper's metrics, 12392 by default."},
    "horaedb_monitoring_snapshot_hours": {"type": "float", "description": "Age of the last snapshot that raises an alert, 168 by default. 0: no alert."},
    "horaedb_monitoring_backup_hours": {"type": "float", "description": "The same for the last backup of each data node's rows."},
    "horaedb_monitoring_retention": {"type": "str", "description": "Time for which Prometheus keeps the metrics, `30d` by default."},
    "horaedb_monitoring_receivers": {"type": "list", "elements": "dict", "no_log": True, "description": "Alertmanager's `receivers`. Each gets all alerts."},
    "horaedb_monitoring_route": {"type": "dict", "description": "Keys of Alertmanager's `route` to replace, such as `repeat_interval` or `routes`."},
    "horaedb_monitoring_listen": {"type": "str", "description": "Address and port of Prometheus, `127.0.0.1:9090` by default."},
    "horaedb_monitoring_alertmanager_port": {"type": "int", "description": "Alertmanager's port on 127.0.0.1, 9093 by default."},
    "horaedb_downtime": {
        "type": "str",
        "choices": ["begin", "end"],
        "description": "downtime.yml: take one data node out of service, or bring it back. With `--limit` and its host.",
    },
    "horaedb_downtime_reboot": {"type": "bool", "description": "downtime.yml: reboot each host of the run in turn."},
    "horaedb_downtime_command": {
        "type": "str",
        "description": "downtime.yml: a shell command for each host of the run in turn, while its daemons are stopped.",
    },
    "horaedb_downtime_timeout": {
        "type": "int",
        "description": "downtime.yml: time limit of the reboot or the command in seconds, 600 by default. "
        "backup_data.yml, restore_data.yml, move.yml and takeover.yml: time limit of each copy in seconds, 3600 by default.",
    },
    "horaedb_repair": {"type": "bool", "description": "False: only repair.yml and takeover.yml restore forgotten shards. See also shard_keeper_repair."},
    "horaedb_repair_from_evidence": {"type": "bool", "description": "repair.yml, takeover.yml: accept the assignment that follows from the disks."},
    "horaedb_assignment_file": {"type": "path", "description": "repair.yml, takeover.yml: JSON file with the host of each shard, if there is no record."},
    "horaedb_shard_moves": {"type": "str", "description": "rebalance, remove_node, recover, restore: shards with their data nodes, such as `3:db4,5:db1`."},
    "horaedb_transfer_limit": {"type": "int", "description": "rebalance.yml and remove_node.yml: MiB per second for the copy, 50 by default."},
    "horaedb_transfer_port": {"type": "int", "description": "The port on which a data node offers a shard's files during its move, 8873 by default."},
    "horaemeta_replace": {
        "type": "str",
        "description": "replace_member.yml: inventory names of hosts whose member is new or has lost its data, separated by commas.",
    },
    "horaemeta_remove": {"type": "str", "description": "remove_member.yml: names of the members to remove, separated by commas."},
    "horaemeta_restore_from": {
        "type": "str",
        "description": "restore.yml: `newest`, for the source with the most changes; a member's inventory name, for its own database; `HOST:PATH`, for a "
        "snapshot on a member; or the path of one on the controller; `backup`, for restic's last one. Without it the playbook lists the sources. "
        "recover.yml: the snapshot on the controller that belongs to the archives.",
    },
    "horaemeta_etcdctl": {
        "type": "str",
        "description": "restore.yml and schedule_backups.yml: the program etcdctl on the members, by default `etcdctl` on their PATH. "
        "restore.yml takes etcdutl as well, schedule_backups.yml doesn't.",
    },
    "horaedb_cluster_close_former_ports": {
        "type": "bool",
        "description": "site.yml: close the members' former client port, because the load balancer in horaedb_meta_endpoint uses the new one.",
    },
    "horaedb_cluster_backup_dir": {
        "type": "path",
        "description": "backup.yml: folder on the controller for a copy of the snapshot. Without it the snapshots stay on the members.",
    },
    "horaedb_cluster_interface": {"type": "str", "description": "addresses.yml: the network interface whose address the daemons advertise."},
    "horaedb_takeover_include": {"type": "list", "elements": "str", "description": "takeover.yml: units and `FILE:LINE` in its plan to disable as well."},
    "horaedb_takeover_exclude": {"type": "list", "elements": "str", "description": "takeover.yml: units and `FILE:LINE` in its plan to leave alone."},
    "horaemeta_snapshot_calendar": {
        "type": "str",
        "description": "schedule_backups.yml: time at which each member saves HoraeMeta's metadata, in the format of systemd.time(7), such as `daily`. "
        "A value with a space has to be JSON: `-e '{\"horaemeta_snapshot_calendar\": \"*-*-* 03:00\"}'`.",
    },
    "horaemeta_snapshot_textfile_dir": {
        "type": "path",
        "description": "schedule_backups.yml: folder of node_exporter's textfile collector on the members, for the time and size of their last snapshot.",
    },
    "horaedb_data_backup_dir": {
        "type": "path",
        "description": "backup_data.yml: folder on each data node for the copy of its data, on another disk or on a share.",
    },
    "horaedb_data_backup_same_disk": {
        "type": "bool",
        "description": "Allow archives or a new horaedb_backup_repository on the system disk or the data disk.",
    },
    "horaedb_data_restore_from": {"type": "path", "description": "restore_data.yml: path of a copy on the data node."},
    "horaedb_forget_tables": {
        "type": "str",
        "description": "repair.yml: inventory names of data nodes whose missing tables HoraeMeta may forget, separated by commas.",
    },
    "horaedb_lost_disk": {
        "type": "str",
        "description": "replace_disk.yml and restore_data.yml: inventory name of the data node whose tables may be forgotten, as consent.",
    },
    "horaedb_cluster_status_file": {"type": "path", "description": "status.yml: file on the controller that gets the state as JSON."},
    "horaedb_cluster_status_format": {
        "type": "str",
        "choices": ["text", "json"],
        "description": "status.yml: `json` shows the document of docs/monitoring.md instead of tables.",
    },
    "horaedb_cluster_status_fail": {
        "type": "str",
        "choices": ["problem", "warning", "never"],
        "description": "status.yml: lowest severity that makes the playbook fail, `problem` by default.",
    },
    "horaedb_cluster_status_drift": {
        "type": "bool",
        "description": "status.yml: also compare programs, configurations and units with the inventory, which takes some seconds.",
    },
    "horaedb_cluster_stop_unproved": {
        "type": "bool",
        "description": "stop.yml: also stop a cluster that is not healthy, without a flush and without a record of its shards.",
    },
    "horaedb_cluster_preflight_fix": {
        "type": "bool",
        "description": "preflight.yml: also enable time synchronisation, and set transparent huge pages to madvise until the next boot.",
    },
    "horaedb_cluster_report_dir": {"type": "path", "description": "report.yml: folder on the controller for the page, `/tmp` by default."},
    "horaedb_cluster_support_dir": {"type": "path", "description": "support.yml: folder on the controller for the archive, `/tmp` by default."},
    "horaedb_cluster_support_since": {
        "type": "str",
        "description": "support.yml: start of the logs in the format of journalctl, such as `-3days`; two hours ago by default.",
    },
    "horaedb_cluster_hooks": {
        "type": "dict",
        "options": {
            "before_host": {"type": "path"},
            "after_host": {"type": "path"},
            "failure": {"type": "path"},
        },
        "description": "Files with tasks, by their absolute paths: `before_host` and `after_host` run on each host that is restarted or taken out, "
        "and a failure stops the operation before the next host; `failure` runs on the first host that failed, with the reason in "
        "`horaedb_cluster_failure`.",
    },
    "horaedb_cluster_pause": {
        "type": "str",
        "description": "Seconds to wait after each host that was restarted or taken out, or `ask`, which waits for Enter at a terminal.",
    },
    "horaedb_cluster_destroy": {"type": "str", "description": "destroy.yml: the name of the cluster that is to be removed, as consent."},
    "horaedb_cluster_destroy_data": {"type": "bool", "description": "destroy.yml: remove data, logs, snapshots and users as well."},
    "horaedb_cluster_allow_downgrade": {"type": "bool", "description": "Permits a binary with a lower version than the current one."},
    "horaedb_cluster_break_lock": {"type": "str", "description": "Takes over the operation lock with this id, which a refusal has shown."},
    "horaedb_cluster_take_storage": {"type": "str", "description": "Takes over the remote storage of this place, which a refusal has shown."},
    "horaedb_cluster_unchecked_downloads": {"type": "bool", "description": "Permits an address without a checksum."},
    "horaedb_cluster_registry_username": {"type": "str", "description": "Name for the registry of images."},
    "horaedb_cluster_registry_password": {"type": "str", "no_log": True, "description": "Password for the registry of images."},
    "horaedb_cluster_registry_tls_verify": {"type": "bool", "description": "False: the registry uses plain HTTP or a self-signed certificate."},
    "horaedb_cluster_image_architecture": {"type": "str", "description": "Architecture of the images, amd64 by default."},
    "horaedb_cluster_adopt_secrets": {"type": "bool", "description": "adopt.yml: show secrets."},
    "horaemeta_adopt_config": {"type": "str", "description": "adopt.yml: path of HoraeMeta's configuration, if the playbook doesn't find it."},
    "horaemeta_adopt_unit": {"type": "str", "description": "adopt.yml: name of HoraeMeta's unit, if the playbook doesn't find it."},
    "horaedb_adopt_config": {"type": "str", "description": "adopt.yml: path of HoraeDB's configuration, if the playbook doesn't find it."},
    "horaedb_adopt_unit": {"type": "str", "description": "adopt.yml: name of HoraeDB's unit, if the playbook doesn't find it."},
    "horaedb_cluster_bundle": {"type": "path", "description": "bundle.yml: the file to write."},
    "horaedb_cluster_bundle_python": {"type": "str", "description": "bundle.yml: version of Python on the controller that the bundle is for."},
}

# Variables with our prefixes that plays and roles set themselves, as results for other roles.
RESULTS = frozenset({
    *("horaedb_cluster_failure", "horaedb_data_copy", "horaemeta_snapshot"),
    *("horaemeta_result", "horaedb_result", "meta_proxy_result", "shard_keeper_result"),
    *("horaedb_agreed_tables", "horaedb_former_owner", "horaedb_logged_tables", "horaemeta_renumbered", "meta_proxy_https", "horaedb_data_keeper_result"),
    # Set by the inventory plugin.
    *("horaemeta_learner", "horaemeta_etcd_version", "horaedb_registered_as", "horaedb_shards"),
})
