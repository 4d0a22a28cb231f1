---
DOCUMENTATION:
  name: cluster_groups
  short_description: "Internal: the groups of the cluster"
  version_added: 0.6.0
  description: Returns the group names C(members) and C(nodes), and a C(refusal) if the hosts belong to several clusters.
