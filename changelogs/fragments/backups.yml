minor_changes:
  - backup.yml, schedule_backups.yml, restore.yml - save and restore HoraeMeta's metadata.
  - backup_data.yml, restore_data.yml - save and restore the rows of data nodes with local storage.
  - replace_disk.yml - returns a data node to service after the loss of its disk, without a backup.
bugfixes:
  - replace_member.yml, replace_disk.yml - create the data directory if it was lost with the disk.
  - schedule_backups.yml - takes a first snapshot and fails if it can't. Run it once on members that already have the timer.
  - restore.yml - new tables no longer get the IDs, and so the rows, of lost tables.
  - restore.yml, restore_data.yml, repair.yml - a table that only HoraeMeta lists no longer keeps its shard from opening.
  - restore.yml - no longer asks for ``horaedb_forget_tables`` only because a data node has been running since before its tables were created.
  - backup_data.yml - refuses a target on the system disk or the data disk, unless ``horaedb_data_backup_same_disk`` is true.
  - backup.yml, restore.yml, report.yml, support.yml - relative paths start in the working directory.
  - backup.yml - the copy on the controller is readable only by its owner, and the run prints its name.
  - restore.yml - no longer leaves a second journal entry that appears as interrupted.
  - data_copy - refuses a mount inside the data directory in check mode too.
