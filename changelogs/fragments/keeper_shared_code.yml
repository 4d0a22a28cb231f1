---
minor_changes:
  - shard_keeper - uses the same API clients, hang detection and cure steps as the modules. The next run of ``site.yml`` restarts the keepers once.
  - keeper_config - also returns ``configs``, the keeper's program and configuration file.
bugfixes:
  - meta_leader - recognizes a leader that hangs at its former port during a change of ports.
  - meta_leader - counts consecutive cures in the order of their creation, so that differing clocks of the hosts don't change the order.
