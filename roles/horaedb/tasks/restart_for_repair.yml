---
# For playbooks that were written for release 0.5.0. A repair no longer needs this restart.
- name: Restart the data node that serves forgotten shards
  horaedb.cluster.procedure: {name: restart_for_repair}
