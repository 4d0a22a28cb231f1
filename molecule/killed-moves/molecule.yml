---
# The controller, the source, the target and the leader die during the move of a shard. The tests deploy the cluster.
scenario: {name: killed-moves}
