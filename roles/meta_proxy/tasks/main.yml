---
- name: Run preflight
  ansible.builtin.include_role: {name: horaedb.cluster.preflight, tasks_from: for_role}
  vars: {__preflight_caller: meta_proxy}

- name: Converge the proxy
  ansible.builtin.import_tasks: converge.yml

- name: Converge the HTTPS proxy
  ansible.builtin.include_tasks: https.yml
  when: inventory_hostname in preflight_result.access.https | default([])

- name: Report a staged change
  horaedb.cluster.show:
    text: >-
      {{ inventory_hostname }}: the change of the proxy is only staged. To apply it, end the playbook with an import of horaedb.cluster.site, and run it
      without --tags.
  when: meta_proxy_result.stale | default(false)
