---
minor_changes:
  - Restarts, downtimes, moves and new members need fewer module executions and print fewer tasks.
  - daemon - ``state=staged`` installs a generation without starting it, and the result ``damaged`` reports changed files of a generation.
  - horaedb.cluster.restart - only refuses pending changes that affect a daemon's process.
bugfixes:
  - horaedb.cluster.move and horaedb.cluster.restore_data - no longer change the shell and the home directory of an existing account.
  - horaedb.cluster.destroy - also removes accounts that a move or a restore has created.
