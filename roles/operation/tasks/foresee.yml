---
# In check mode, finds out what site.yml would do to each daemon of this host. The filter `site_plan` and the module `cluster_status` use the results.
- name: Read the record of playbook variables
  ansible.builtin.include_role: {name: horaedb.cluster.preflight, tasks_from: check_host}
  when: preflight_host is not defined

- name: Check the member
  when: preflight_result.topology.members | selectattr('host', 'equalto', inventory_hostname) | length > 0
  block:
    - name: Check HoraeMeta
      ansible.builtin.import_role: {name: horaedb.cluster.horaemeta, tasks_from: converge}
    - name: Check the shard keeper
      ansible.builtin.import_role: {name: horaedb.cluster.shard_keeper, tasks_from: converge}

- name: Check the data node
  when: preflight_result.topology.nodes | selectattr('host', 'equalto', inventory_hostname) | length > 0
  block:
    - name: Check the proxy
      ansible.builtin.import_role: {name: horaedb.cluster.meta_proxy, tasks_from: converge}
    - name: Check HoraeDB
      ansible.builtin.import_role: {name: horaedb.cluster.horaedb, tasks_from: converge}
