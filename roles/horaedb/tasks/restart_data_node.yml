---
# plugins/module_utils/procedures/restart_data_node.py
- name: Restart the data node
  horaedb.cluster.procedure:
    name: restart_data_node
    options:
      force: >-
        {{ operation_restart_all | default(false) | bool or horaedb_former_owner.stale | default(false) or meta_proxy_result.restarted | default(false) }}
  register: horaedb_result

- name: Continue on the members' hosts
  ansible.builtin.include_tasks: resume.yml
  when: horaedb_result.unfinished is defined
