---
minor_changes:
  - Restarts, downtimes, moves and new members need fewer module executions and print fewer tasks.
  - daemon - ``state=staged`` installs a generation without starting it, and the result ``damaged`` reports changed files of a generation.
  - horaedb.cluster.restart - only refuses pending changes that affect a daemon's process.
  - topology_check - with ``brief``, a refusal returns only its message. The playbooks that change a cluster use it.
bugfixes:
  - Preflight refuses ``horaemeta_snapshot_keep=0``, with which the timer deleted every snapshot, and names a wrong install method.
  - horaedb.cluster.move and horaedb.cluster.restore_data - no longer change the shell and the home directory of an existing account.
  - horaedb.cluster.destroy - also removes accounts that a move or a restore has created.
