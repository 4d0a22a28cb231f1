---
- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Offer HTTPS and remove former firewall rules, groups: [horaedb_with_access_rules], role: access, tasks: finish}
