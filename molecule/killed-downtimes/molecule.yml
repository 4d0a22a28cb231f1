---
# The controller dies at every task of a downtime. The tests deploy the cluster.
scenario: {name: killed-downtimes}
