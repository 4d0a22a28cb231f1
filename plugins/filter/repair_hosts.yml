---
DOCUMENTATION:
  name: repair_hosts
  short_description: "Internal: the host that plans a repair"
  version_added: 0.2.0
  description: Returns one host, or none if no shard is forgotten or C(horaedb_repair) disables the repair.
