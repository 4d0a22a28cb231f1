---
# Operations during which the new leader hangs. The tests deploy the cluster.
scenario: {name: hangs}
