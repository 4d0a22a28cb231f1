---
minor_changes:
  - The playbook ``addresses.yml`` writes the address of a network interface into each host's variables.
  - The plan of ``takeover.yml`` lists doubtful starters, and ``horaedb_takeover_include`` and ``horaedb_takeover_exclude`` decide them.
  - The topology type and the install methods may have any letter case.
  - Preflight warns before an omitted variable removes the firewall, the users or HTTPS.
bugfixes:
  - >-
    Takeovers, moves, restores and ``destroy.yml`` leave other programs' files in a data directory alone, and ``destroy.yml --check`` lists each path.
    If release 0.6.0 took over a shared directory, check the owners of the other files.
  - The move of a shard compares the copy with the source's own list, refuses links, reads rows before it deletes, and tolerates slow disks.
  - >-
    A takeover no longer stops services that only mention a daemon, refuses a compose unit with both daemons, and recognises ``~/start.sh`` in cron,
    podman-docker and ``-config``.
  - Without its variable, ``schedule_backups.yml`` no longer removes the timer. Pass an empty ``horaemeta_snapshot_calendar`` for that.
  - Alerts that match no route reach a receiver, playbooks no longer resolve firing alerts, and ``validate.yml`` finds wrong receivers.
  - The monitoring works on Debian 11, installs no recommended packages, and is admitted by the address that it uses. "Compacted bytes" has the right unit.
  - >-
    The deployed files no longer depend on the order of the inventory or, with ``ansible_ssh_host``, on the first host of a run. Existing clusters keep their
    addresses and need no restart. The topology and the status list the hosts by name.
  - A stopped cluster is compared with the inventory too, and ``status.yml`` and ``stop.yml`` explain a removed data node.
  - The playbook ``repair.yml`` reports a crashing data node at once, ``status.yml`` shows HoraeMeta's commit, and a bundle's ``packages.txt`` is complete.
