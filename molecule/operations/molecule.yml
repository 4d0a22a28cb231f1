---
# All operations on a cluster while clients write and read. The tests deploy the cluster.
scenario: {name: operations}
