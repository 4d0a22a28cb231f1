---
major_changes:
  - >-
    Earlier releases don't protect tables from a power cut. Run ``site.yml`` to install the data keeper on each data node with a local WAL. It
    limits the loss to the rows of the last 0.25 s (docs/power.md). With monitoring, it listens on port 12392.
minor_changes:
  - The shard keeper is installed as one file, ``shard_keeper.pyz``.
bugfixes:
  - The final test and ``status.yml`` fail for tables whose files are missing, and the alert ``HoraeDBTableDamaged`` names them.
  - A data node with closed shards, or in a crash loop, is no longer shown as healthy.
  - A member or data node that has had data no longer starts on an empty directory. To start again with empty disks, run ``destroy.yml`` first.
  - New generations, restored directories and the files of a takeover are synced before the next step relies on them.
