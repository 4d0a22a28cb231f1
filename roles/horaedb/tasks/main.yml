---
# The roles horaemeta and meta_proxy must have run before.
- name: Run preflight
  ansible.builtin.include_role: {name: horaedb.cluster.preflight, tasks_from: for_role}
  vars: {__preflight_caller: horaedb}

- name: Converge HoraeDB
  ansible.builtin.import_tasks: converge.yml

- name: Check that the data keeper works
  horaedb.cluster.data_check: {topology: "{{ lookup('horaedb.cluster.run', 'topology') }}", host: "{{ inventory_hostname }}"}
  when: horaedb_data_keeper_result is changed and not ansible_check_mode

- name: Report a staged change
  horaedb.cluster.show:
    text: >-
      {{ inventory_hostname }}: the change of HoraeDB is only staged. To apply it, end the playbook with an import of horaedb.cluster.site, and run it
      without --tags.
  when: horaedb_result.stale | default(false)
