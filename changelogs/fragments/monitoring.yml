---
major_changes:
  - site.yml installs Prometheus and Alertmanager on the hosts of a group ``monitoring``, or writes targets, alert rules and Grafana dashboards into
    ``horaedb_monitoring_dir``. If your inventory already has such a group for another purpose, set ``horaedb_monitoring_group`` to an empty text first.
minor_changes:
  - The shard keepers report shards, data nodes, members, backups and operations as metrics, and status.yml shows the firing alerts.
