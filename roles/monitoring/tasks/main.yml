---
# horaedb.cluster.site would undo such a value, and the firewalls, keepers and proxies wouldn't know it.
- name: Refuse variables that only this play has
  horaedb.cluster.show:
    refuse: true
    text: >-
      {{ inventory_hostname }}: {{ item }} is only set for this play or role, but the other roles need it too. Move it to the inventory, or to the play
      that runs horaedb.cluster.access.
  loop: "{{ query('ansible.builtin.varnames', '^horaedb_monitoring_') }}"
  when: lookup('ansible.builtin.vars', item) not in groups['all'] | map('extract', hostvars) | selectattr(item, 'defined') | map(attribute=item)
  any_errors_fatal: true

- name: Validate the inventory
  horaedb.cluster.topology_check: {live: false, variables: true}
  register: __monitoring_check
  run_once: true
  any_errors_fatal: true

- name: Report that there is nothing to do
  horaedb.cluster.show:
    text: The inventory has no monitoring. Add a host to the group monitoring, or set horaedb_monitoring_dir.
  when: not __monitoring_plan
  run_once: true

- name: Converge the monitoring
  ansible.builtin.import_tasks: converge.yml
  when: __monitoring_plan | length > 0
