---
DOCUMENTATION:
  name: unread_inventory
  short_description: "Internal: the inventory files that Ansible can't read"
  version_added: 0.6.0
  description: Returns one sentence for each file. Ansible only warns, and continues without the file's hosts.
