---
# Stopped daemons first, the leader last, otherwise in the order of the inventory (plugins/plugin_utils/operation/run_state.py).
- name: Select the daemons to restart
  ansible.builtin.add_host: {name: "{{ item.host }}", groups: "{{ item.group }}"}
  loop: "{{ lookup('horaedb.cluster.run', 'restarts') }}"
  loop_control: {label: "{{ item.host }}"}
  changed_when: false
