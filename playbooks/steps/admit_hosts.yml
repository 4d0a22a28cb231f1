---
# Preflight selects the hosts if the cluster uses a firewall, SELinux or HTTPS.
- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Admit the hosts of the cluster, groups: [horaedb_with_access_rules], role: access, tasks: admit}
