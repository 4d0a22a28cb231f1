---
# A restart must not apply an unfinished change.
- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Look for pending changes, groups: [horaemeta, horaedb], role: operation, tasks: find_pending_changes}
