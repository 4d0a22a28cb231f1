---
major_changes:
  - >-
    Set ``meta_proxy_check_writes`` if clients write with another protocol than SQL. Without it, HoraeDB acknowledges and loses the writes that it forwards
    to a starting data node or during an election (docs/clients.md).
  - >-
    The outage of a restart no longer grows with the rows, and HoraeDB's memory is limited. ``site.yml`` restarts each data node once for the new settings.
    Existing tables keep their buffers; docs/planning.md has the statement that changes them, which makes a loss of rows in HoraeDB's own flushes rarer.
  - With ``horaedb_backup_repository``, timers save rows and metadata with restic, without an outage (docs/backup.md).
  - The new playbook ``recover.yml`` restores shards at any address, after the loss of a data node or of all hosts, or as of an earlier time.
minor_changes:
  - Add ``horaedb_retention``. Without it, tables that clients create still delete their rows after 7 days.
  - The status and alerts name kills for memory, crashes on a full disk, failed flushes and failed backups.
  - The playbook ``backup_data.yml`` stops no data node with a local WAL, and works while another data node is down.
  - With local storage, ``restore_data.yml`` restores only the files of the node's shards, and not the other files in its archive.
  - The final test only flushes data nodes that haven't written to their storage since their start.
bugfixes:
  - A replay or a flush that makes progress no longer fails a run or causes a rollback.
  - The last copy of a moving shard no longer grows with the square of its tables.
