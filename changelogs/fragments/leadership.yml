minor_changes:
  - role shard_keeper - also restarts a leader that is behind its own etcd, and protects a data node that only sends heartbeats.
bugfixes:
  - A healthy leader no longer counts as hung because of another member's report, or because another program has its new port.
  - A hung member loses the leadership first. If another member is down, its kill waits up to 8 s.
  - Several hangs in a row no longer end a run or leave a hung leader in place.
  - A slow leader that couldn't hand over no longer counts as a new leader, which could cost a stopped data node its shards.
  - The member list of a member that is cut off no longer counts as the quorum's.
