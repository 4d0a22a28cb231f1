---
# Written by horaedb.cluster. Every keeper reports the whole cluster, so `min` and `max` find the problems on which all keepers agree.
groups:
  - name: horaedb-service
    interval: 15s
    rules:
      - record: horaedb:problem
        labels: {problem: node_silent}
        expr: max by (cluster, host) (horaedb_cluster_node_up) == 0
      - record: horaedb:problem
        labels: {problem: shards_unavailable}
        expr: >-
          min by (cluster, host) (horaedb_cluster_shards{state="unavailable"}) > 0
          unless on (cluster, host) horaedb:problem{problem="node_silent"}
      - record: horaedb:problem
        labels: {problem: shards_misplaced}
        expr: min by (cluster, host) (horaedb_cluster_shards{state="misplaced"}) > 0
      - record: horaedb:problem
        labels: {problem: shards_forgotten}
        expr: min by (cluster, host) (horaedb_cluster_forgotten_shards) > 0
      - record: horaedb:problem
        labels: {problem: shards_unmapped}
        expr: min by (cluster) (horaedb_cluster_unmapped_shards) > 0 unless on (cluster) horaedb:problem{problem="shards_forgotten"}
      - record: horaedb:problem
        labels: {problem: member_down}
        expr: max by (cluster, host) (horaedb_cluster_member_healthy) == 0 and on (cluster) max by (cluster) (horaedb_cluster_quorum_margin) > 0
      - record: horaedb:problem
        labels: {problem: no_quorum_margin}
        expr: max by (cluster, host) (horaedb_cluster_member_healthy) == 0 and on (cluster) max by (cluster) (horaedb_cluster_quorum_margin) == 0
      - record: horaedb:problem
        labels: {problem: no_leader}
        expr: max by (cluster) (horaedb_cluster_has_leader) == 0
      - record: horaedb:problem
        labels: {problem: leader_hung}
        expr: max by (cluster, host) (label_replace(horaedb_shard_keeper_hung, "host", "$1", "instance", "(.*)")) == 1
      - record: horaedb:problem
        labels: {problem: no_keeper}
        expr: >-
          max by (cluster, host) (label_replace(etcd_server_is_leader{job="horaemeta"}, "host", "$1", "instance", "(.*)")) == 1
          and on (cluster) up{job="horaedb-keeper"}
          unless on (cluster) horaedb_shard_keeper_state{state=~"watch|move|restart"} == 1
          unless on (cluster) horaedb:problem{problem="no_leader"}
      - record: horaedb:problem
        labels: {problem: target_down}
        expr: >-
          max by (cluster, host, job) (label_replace(up{job=~"horaemeta|horaedb(-keeper|-proxy|-host)?"}, "host", "$1", "instance", "(.*)")) == 0
          unless on (cluster, host) horaedb:problem{problem=~"node_silent|member_down|no_quorum_margin"}
      - record: horaedb:problem
        labels: {problem: unprotected}
        expr: >-
          min by (cluster, host) (label_replace(horaedb_data_keeper_protected or up{job="horaedb-data-keeper"}, "host", "$1", "instance", "(.*)")) == 0
          unless on (cluster, host) horaedb:problem{problem="node_silent"}

      # A playbook hides problems that are younger than 15 minutes (60 evaluations, less two for delays). A downtime hides the problems of its host.
      # Neither hides a problem whose alert already fires, because its receivers would get "resolved".
      - record: horaedb:unplanned_problem
        expr: >-
          (
            horaedb:problem unless on (cluster) max_over_time(horaedb_cluster_operation_running[1m]) == 1
            or horaedb:problem and count_over_time(horaedb:problem[15m]) >= 58
          ) unless on (cluster, host) max_over_time(horaedb_cluster_downtime_start_timestamp_seconds[1m])
          or horaedb:problem and on (cluster, host, job, problem) ALERTS{alertstate="firing"}

      - alert: HoraeDBNodeSilent
        expr: horaedb:unplanned_problem{problem="node_silent"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The data node {{ $labels.host }} doesn't answer.
          description: Check its log. horaedb.cluster.site starts a stopped data node.
      - alert: HoraeDBShardsUnavailable
        expr: horaedb:unplanned_problem{problem="shards_unavailable"}
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.host }} doesn't serve {{ $value }} of its shards."
          description: Check its log and its disk, then run horaedb.cluster.repair.
      - alert: HoraeDBShardsMisplaced
        expr: horaedb:unplanned_problem{problem="shards_misplaced"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.host }} serves {{ $value }} shards that the shard map gives to another data node."
          description: horaedb.cluster.status names the shards and the remedy.
      - alert: HoraeDBShardsForgotten
        expr: horaedb:unplanned_problem{problem="shards_forgotten"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: HoraeMeta has forgotten {{ $value }} shards of {{ $labels.host }}, and their tables are unavailable.
          description: Start the data node if it is down, then run horaedb.cluster.repair.
      - alert: HoraeDBShardsUnmapped
        expr: horaedb:unplanned_problem{problem="shards_unmapped"}
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} shards have no data node, and their tables are unavailable."
          description: Run horaedb.cluster.status, then horaedb.cluster.repair.
      - alert: HoraeMetaMemberDown
        expr: horaedb:unplanned_problem{problem="member_down"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The member {{ $labels.host }} is down.
          description: &start_member horaedb.cluster.site starts a stopped member. If its disk is lost, run horaedb.cluster.replace_member.
      - alert: HoraeMetaNoQuorumMargin
        expr: horaedb:unplanned_problem{problem="no_quorum_margin"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The member {{ $labels.host }} is down, and the failure of another member would stop the cluster.
          description: *start_member
      - alert: HoraeMetaNoLeader
        expr: horaedb:unplanned_problem{problem="no_leader"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: HoraeMeta has no working leader, so all tables are unavailable.
          description: horaedb.cluster.status shows the members. horaedb.cluster.site starts stopped ones, and horaedb.cluster.restore replaces a lost quorum.
      - alert: HoraeMetaLeaderHangs
        expr: horaedb:unplanned_problem{problem="leader_hung"}
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The leader {{ $labels.host }} hangs, and its keeper can't cure it.
          description: Run horaedb.cluster.repair.
      - alert: HoraeMetaLeaderCured
        expr: >-
          max by (cluster, host) (label_replace(increase(horaedb_shard_keeper_cures_total{result="done"}[2m]), "host", "$1", "instance", "(.*)")) > 0
          unless on (cluster) max_over_time(horaedb_cluster_operation_running[150s]) == 1
        labels: {severity: warning}
        annotations:
          summary: The leader {{ $labels.host }} hung, and its keeper has restarted it.
          description: horaedb.cluster.status lists the cures. If they recur, check the load and the disks of the members.
      - alert: HoraeDBNoActiveKeeper
        expr: horaedb:unplanned_problem{problem="no_keeper"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No keeper is active beside the leader {{ $labels.host }}, so a failing data node would lose its shards.
          description: Check the keeper's log there. horaedb.cluster.site starts a stopped keeper.
      - alert: HoraeDBNodeUnprotected
        expr: horaedb:unplanned_problem{problem="unprotected"}
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The data keeper on {{ $labels.host }} doesn't work, so a power cut can destroy tables.
          description: horaedb.cluster.status shows the reason. horaedb.cluster.site starts a stopped keeper.
      - alert: HoraeDBTargetDown
        expr: horaedb:unplanned_problem{problem="target_down"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus can't scrape {{ $labels.job }} on {{ $labels.host }}.
          description: horaedb.cluster.site starts stopped services and updates the targets.

  # The gauges of the keepers have gaps during an election. max_over_time bridges them, so that an alert doesn't resolve and fire again.
  - name: horaedb-upkeep
    interval: 15s
    rules:
      - alert: HoraeDBKeeperCannotAct
        expr: >-
          max by (cluster, host) (label_replace(
            increase(horaedb_shard_keeper_moves_total{result="failed"}[10m]) + increase(horaedb_shard_keeper_cures_total{result="failed"}[10m])
            + increase(horaedb_shard_keeper_repairs_total{result="failed"}[10m]), "host", "$1", "instance", "(.*)")) > 3
        labels: {severity: warning}
        annotations:
          summary: The actions of the keeper on {{ $labels.host }} fail repeatedly.
          description: Check the keeper's log there, and run horaedb.cluster.status.
      - alert: HoraeDBTableDamaged
        expr: max by (cluster, host, table) (label_replace(max_over_time(horaedb_data_keeper_missing_files[2m]), "host", "$1", "instance", "(.*)"))
        labels: {severity: critical}
        annotations:
          summary: The table {{ $labels.table }} lacks {{ $value }} files on {{ $labels.host }}, so its queries fail.
          description: Run horaedb.cluster.recover, or follow "Damaged tables" in docs/power.md.
      - alert: HoraeDBOutOfMemory
        expr: time() - max by (cluster, host) (label_replace(horaedb_crash_timestamp_seconds{cause="out-of-memory"}, "host", "$1", "instance", "(.*)")) < 900
        labels: {severity: critical}
        annotations:
          summary: The kernel has killed HoraeDB on {{ $labels.host }} because it was out of memory.
          description: Raise MemoryMax in horaedb_service_options or add memory, and run horaedb.cluster.site.
      - alert: HoraeDBKilledByFullDisk
        expr: time() - max by (cluster, host) (label_replace(horaedb_crash_timestamp_seconds{cause="disk-full"}, "host", "$1", "instance", "(.*)")) < 900
        labels: {severity: critical}
        annotations:
          summary: HoraeDB on {{ $labels.host }} has died of SIGBUS, because the disk of its WAL was full or failing.
          description: Free some space; HoraeDB then starts by itself. Check it with horaedb.cluster.status.
      - alert: HoraeDBFlushFails
        expr: max by (cluster, host) (label_replace(horaedb_data_keeper_flush_failed, "host", "$1", "instance", "(.*)")) == 1
        labels: {severity: critical}
        annotations:
          summary: HoraeDB on {{ $labels.host }} can't write tables to its storage, so its WAL grows.
          description: Check its log, correct the storage, and run horaedb.cluster.restart --limit {{ $labels.host }}.
      - alert: HoraeMetaDatabaseNearQuota
        expr: >-
          max by (cluster, host) (label_replace(
            etcd_mvcc_db_total_size_in_bytes{job="horaemeta"} / etcd_server_quota_backend_bytes, "host", "$1", "instance", "(.*)")) > 0.8
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: etcd's database on {{ $labels.host }} has {{ $value | humanizePercentage }} of its quota, and refuses all writes at the quota.
          description: Run horaedb.cluster.backup, then follow "When etcd's database is full" in docs/troubleshooting.md.
      - alert: HoraeMetaSlowFsync
        expr: >-
          max by (cluster, host) (label_replace(
            histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job="horaemeta"}[5m])), "host", "$1", "instance", "(.*)")) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: An fsync on {{ $labels.host }} takes up to {{ $value | humanizeDuration }}, which causes elections.
          description: Stop other work on that disk, or change horaemeta_data_dir and run horaedb.cluster.move.
      - alert: HoraeDBDiskFillsUp
        expr: >-
          min by (cluster, host, mountpoint) (label_replace(
            node_filesystem_avail_bytes{job="horaedb-host"} / node_filesystem_size_bytes < 0.03
            or node_filesystem_avail_bytes{job="horaedb-host"} / node_filesystem_size_bytes < 0.25
            and predict_linear(node_filesystem_avail_bytes{job="horaedb-host"}[1h], 6 * 3600) < 0, "host", "$1", "instance", "(.*)"))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.mountpoint }} on {{ $labels.host }} has {{ $value | humanizePercentage }} free, and is full or will be within six hours.
          description: Free some space, or add a data node and run horaedb.cluster.rebalance.
      - alert: HoraeDBBackupFails
        expr: max by (cluster, host) (max_over_time(horaedb_cluster_backup_failed[1m])) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The backup job of {{ $labels.host }} has failed.
          description: horaedb.cluster.status shows restic's error and the remedy.
      - alert: HoraeDBBackupLate
        expr: >-
          time() - (max by (cluster, kind, host) (max_over_time(horaedb_cluster_backup_timestamp_seconds[1m])) > 0)
          > on (cluster) group_left 2 * max by (cluster) (max_over_time(horaedb_cluster_backup_interval_seconds[1m])) + 600
        labels: {severity: critical}
        annotations:
          summary: No timer has saved the {{ $labels.kind }}{{ with $labels.host }} of {{ . }}{{ end }} for {{ $value | humanizeDuration }}.
          description: Run horaedb.cluster.backup, which shows the error.
      - alert: HoraeDBBackupOld
        expr: >-
          time() - (max by (cluster, kind, host) (max_over_time(horaedb_cluster_backup_timestamp_seconds[1m])) > 0)
          > on (cluster, kind) group_left max by (cluster, kind) (max_over_time(horaedb_cluster_backup_max_age_seconds[1m]) > 0)
        labels: {severity: warning}
        annotations:
          summary: The last backup of the {{ $labels.kind }}{{ with $labels.host }} of {{ . }}{{ end }} is {{ $value | humanizeDuration }} old.
          description: &back_up >-
            Run {{ if $labels.host }}horaedb.cluster.backup_data{{ else }}horaedb.cluster.backup, and check the timer of
            horaedb.cluster.schedule_backups{{ end }}.
      - alert: HoraeDBBackupMissing
        expr: >-
          max by (cluster, kind, host) (max_over_time(horaedb_cluster_backup_timestamp_seconds[1m])) == 0
          and on (cluster, kind) max_over_time(horaedb_cluster_backup_max_age_seconds[1m]) > 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: No backup of the {{ $labels.kind }}{{ with $labels.host }} of {{ . }}{{ end }} is recorded.
          description: *back_up
      - alert: HoraeDBDowntimeForgotten
        expr: time() - max by (cluster, host) (max_over_time(horaedb_cluster_downtime_start_timestamp_seconds[1m])) > 4 * 3600
        labels: {severity: warning}
        annotations:
          summary: The planned downtime of {{ $labels.host }} began {{ $value | humanizeDuration }} ago.
          description: To end it, run horaedb.cluster.downtime -e horaedb_downtime=end --limit {{ $labels.host }}.
      - alert: HoraeDBOperationTooLong
        expr: time() - max by (cluster) (max_over_time(horaedb_cluster_operation_start_timestamp_seconds[1m])) > 4 * 3600
        labels: {severity: warning}
        annotations:
          summary: A playbook has held the operation lock for {{ $value | humanizeDuration }}.
          description: horaedb.cluster.status shows its operator and its current step.
      - alert: HoraeDBMoveUnfinished
        expr: >-
          max by (cluster, shard, host, target) (max_over_time(horaedb_cluster_shard_moving[1m]))
          unless on (cluster) (
            max_over_time(horaedb_cluster_operation_running[1m]) == 1 unless on (cluster) ALERTS{alertname="HoraeDBMoveUnfinished", alertstate="firing"}
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The move of shard {{ $labels.shard }} from {{ $labels.host }} to {{ $labels.target }} was interrupted.
          description: Repeat horaedb.cluster.rebalance or horaedb.cluster.remove_node.
      - alert: HoraeDBCertificateExpires
        expr: max by (cluster, host) (max_over_time(horaedb_cluster_certificate_expiry_timestamp_seconds[1m])) < time() + 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: The HTTPS certificate of {{ $labels.host }} is only valid until {{ $value | humanizeTimestamp }}.
          description: Replace horaedb_tls_certificate and horaedb_tls_key, and run horaedb.cluster.site.
