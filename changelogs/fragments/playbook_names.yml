---
minor_changes:
  - preflight - findings and the plan name playbooks as they are installed, for example ``horaedb.cluster.site``.
