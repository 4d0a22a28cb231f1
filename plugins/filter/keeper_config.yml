---
DOCUMENTATION:
  name: keeper_config
  short_description: "Internal: the files of a shard keeper"
  version_added: 0.1.0
  description: Returns options of M(horaedb.cluster.daemon). They include units that end or restart HoraeMeta, so that the keeper needs no privileges.
