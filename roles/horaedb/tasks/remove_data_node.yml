---
- name: Stop the node and wait for its shards
  ansible.builtin.import_tasks: take_data_node_out.yml

- name: Remove HoraeDB
  ansible.builtin.import_tasks: remove.yml

- name: Remove the proxy
  ansible.builtin.include_role: {name: horaedb.cluster.meta_proxy, tasks_from: remove}

- name: Remove the firewall rules
  ansible.builtin.include_role: {name: horaedb.cluster.access, tasks_from: remove}
  when: "'horaedb_with_access_rules' in group_names and 'horaemeta' not in group_names"

- name: Record the end of its downtime
  horaedb.cluster.node_downtime: {topology: "{{ lookup('horaedb.cluster.run', 'topology') }}", host: "{{ inventory_hostname }}", state: ended}

- name: Show the remaining step
  horaedb.cluster.show: {text: "{{ inventory_hostname }} is removed. Remove it from the group horaedb and run horaedb.cluster.site."}
  when: not ansible_check_mode
