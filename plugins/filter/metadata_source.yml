---
DOCUMENTATION:
  name: metadata_source
  short_description: "Internal: the source of a restore"
  version_added: 0.6.0
  description: Returns the C(host) and C(path) of the requested source, or a C(refusal) that lists the available sources.
