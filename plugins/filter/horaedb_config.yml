---
DOCUMENTATION:
  name: horaedb_config
  short_description: "Internal: the configuration of a data node"
  version_added: 0.1.0
  description: Returns the keys of HoraeDB's file. It always has C([analytic.wal]), because the 2.1.0 release build panics without it.
