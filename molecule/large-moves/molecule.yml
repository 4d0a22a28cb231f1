---
# The outage and the duration of a move, by the size of the shard. The tests deploy the cluster.
scenario: {name: large-moves}
