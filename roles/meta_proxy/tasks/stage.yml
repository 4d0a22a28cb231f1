---
- name: Stage the proxy without starting it
  ansible.builtin.import_tasks: converge.yml
  vars:
    __meta_proxy_state: staged
