---
# For preflight's connection test, which accepts a blocked port if the new rules will open it.
- name: Find the addresses of the hosts
  ansible.builtin.import_tasks: find_addresses.yml

- name: Find the firewalls that will be opened
  horaedb.cluster.firewall: {state: extended}
  register: access_plan
  check_mode: true
  diff: false
  changed_when: false
  failed_when: false  # extend_rules.yml reports the failure and releases the operation lock.
