---
DOCUMENTATION:
  name: failures
  short_description: "Internal: the failed hosts of a play"
  version_added: 0.2.0
  description: Returns the C(hosts) with a failed task and the first C(message), for the C(rescue) of a block.
