---
DOCUMENTATION:
  name: maintenance_order
  short_description: "Internal: the order of hosts for a downtime"
  version_added: 0.5.0
  description: Returns the members, the leader last, then the data nodes. Hosts that were down come first in each group.
