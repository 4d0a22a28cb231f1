---
minor_changes:
  - daemon - a diff shows one digest for files with the new option ``code``, such as the shard keeper's program.
  - restore.yml - lists the tables that the source lacks, also with ``--check``.
bugfixes:
  - roles - a data or log directory may be a link to root's empty directory, and a linked install directory is no change. Preflight refuses unusable links.
  - daemon - explains a program that can't be run also on hosts with another language.
  - move.yml - a new user also gets the target of a linked directory.
  - replace_disk.yml, restore_data.yml - can be run again after their final test has failed.
  - preflight - names the unreachable proxy or source if a package can't be installed.
  - backup.yml, report.yml, restore.yml, support.yml - don't run sudo on the controller if ``ansible_become`` is set for all hosts.
  - support.yml - creates the folder ``horaedb_cluster_support_dir``.
