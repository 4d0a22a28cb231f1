---
minor_changes:
  - A static data node's shards are opened as soon as it answers after a restart, a crash or a reboot. A restart no longer moves the leadership first.
  - A repair writes the shard map. It restarts no data node, never sets the topology type to dynamic, and works while a member is down.
  - Without an assignment record, a repair uses the history of the shard map if the files on the data nodes confirm it.
  - The shard keeper restores forgotten shards once their data node is back. Set ``shard_keeper_repair`` to false to leave this to the playbooks.
deprecated_features:
  - daemon - the option ``protection.in_step`` has no effect.
