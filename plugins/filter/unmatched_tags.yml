---
DOCUMENTATION:
  name: unmatched_tags
  short_description: "Internal: the tag options that match no task"
  version_added: 0.6.0
  description: The collection's tasks have no tags, so Ansible would run none and succeed. Empty in other playbooks, which may tag their imports.
