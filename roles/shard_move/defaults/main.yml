---
shard_move_leaving: []
