---
- name: Restart the proxy
  ansible.builtin.import_tasks: converge.yml
  vars:
    __meta_proxy_state: restarted
