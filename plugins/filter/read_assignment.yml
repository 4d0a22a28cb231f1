---
DOCUMENTATION:
  name: read_assignment
  short_description: "Internal: the content of an assignment file"
  version_added: 0.6.0
  description: Reads a JSON file on the controller. A relative path begins in the working directory. A repeated shard is an error.
