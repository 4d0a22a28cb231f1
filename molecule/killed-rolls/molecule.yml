---
# The controller dies at every task of a restart, an upgrade and a repair. The tests deploy the cluster.
scenario: {name: killed-rolls}
