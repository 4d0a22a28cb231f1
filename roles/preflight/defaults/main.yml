---
# Acquire the operation lock, as the playbooks do.
preflight_take_lock: false

# Hosts whose planned downtime is allowed.
preflight_downtimes: []

# The run is a repair: it ignores pending changes and restarts daemons with their current version.
preflight_repair: false

# The run only stops daemons, so remote storage may be unavailable and isn't tested.
preflight_only_stops: false

# The run restores HoraeMeta's metadata: it accepts empty members and refuses a cluster with a quorum.
preflight_restore: false

# The run can make a cluster again that has never been verified and has no tables, or it removes the cluster.
preflight_start_over: false

# Hosts whose members will join the cluster again, and names of members that will leave it. Their current problems are ignored.
preflight_replaced: []

# The run moves data to other directories or users, so these changes are allowed.
preflight_moved: []

# The run restores shards: it accepts lost data nodes and an unfinished recovery.
preflight_recover: false
