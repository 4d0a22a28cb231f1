---
- name: Run preflight
  ansible.builtin.include_role:
    name: horaedb.cluster.preflight
  # status.yml and backup.yml leave a result without `access`, because they check less.
  when: preflight_result.access is not defined

- name: Converge the shard keeper
  ansible.builtin.import_tasks: converge.yml
