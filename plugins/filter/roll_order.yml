---
DOCUMENTATION:
  name: roll_order
  short_description: "Deprecated: the hosts to restart"
  version_added: 0.1.0
  description: Returns the hosts with a C(stale) result. Hosts that were down come first, and the leader last.
  deprecated:
    removed_in: 2.0.0
    why: The playbooks no longer use it.
    alternative: The playbooks C(horaedb.cluster.site) and C(horaedb.cluster.restart).
