---
# Unplanned failures, with and without the shard keepers. The tests deploy the cluster.
scenario: {name: chaos}
