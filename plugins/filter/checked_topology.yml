---
DOCUMENTATION:
  name: checked_topology
  short_description: "Internal: the topology that preflight has validated"
  version_added: 0.5.0
  description: Returns the topology of C(preflight_result) as JSON text, without the former names and ports of moved daemons. Fails if preflight didn't run.
