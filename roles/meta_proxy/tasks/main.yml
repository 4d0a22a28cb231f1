---
- name: Run preflight
  ansible.builtin.include_role:
    name: horaedb.cluster.preflight
  # status.yml and backup.yml leave a result without `access`, because they check less.
  when: preflight_result.access is not defined

- name: Converge the proxy
  ansible.builtin.import_tasks: converge.yml

- name: Converge the HTTPS proxy
  ansible.builtin.include_tasks: https.yml
  when: inventory_hostname in preflight_result.access.https | default([])
