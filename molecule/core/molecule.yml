---
# The life of one cluster, in which each playbook succeeds once. The tests deploy it.
scenario: {name: core}
