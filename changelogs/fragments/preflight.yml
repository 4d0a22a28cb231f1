minor_changes:
  - validate.yml - checks an inventory without a connection to any host.
  - preflight.yml - checks clocks, memory, disks and all connections of the hosts.
  - site.yml - tests connections, addresses and package sources before it installs anything on a new host.
  - role preflight - refuses values of a wrong type, unreadable inventory files, ignored variable files and missing hooks.
  - role preflight - refuses unsuitable directories, programs for another architecture or glibc, and changes that need move.yml.
  - role preflight - reports a mistake of many hosts as one finding.
  - role preflight - suggests ``horaedb_settings.logger.level`` for an unknown variable such as ``horaedb_log_level``.
bugfixes:
  - The roles no longer skip preflight if the playbook has imported status.yml, backup.yml or schedule_backups.yml before them.
  - Numbers and booleans work in quotes and with ``-e``. A value with a space after ``-e`` is refused instead of being cut off.
  - role preflight - refuses log levels and other values with which the daemons don't start.
  - role preflight - refuses another bucket, prefix or Kafka for a running cluster, and secrets that end with a line break.
  - role preflight - detects a lost disk also if the directory is a link or ends with a slash.
  - storage_check - connects as HoraeDB does, through its proxy, and refuses certificates of a private CA.
  - config_check, adopt.yml, repair.yml - read files with a byte order mark.
  - storage_check - recognizes mount points with letters outside ASCII.
  - adopt.yml, connection_check - name the remedy if sudo refuses to run their command.
  - role preflight - doesn't blame the firewall for a name server that doesn't answer.
