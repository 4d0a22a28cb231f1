---
- name: Remove the former client port from the topology
  ansible.builtin.add_host:
    name: "{{ inventory_hostname }}"
    groups: horaemeta_moved
  changed_when: false

- name: Stage HoraeMeta without the former port
  ansible.builtin.import_tasks: stage.yml

- name: Restart the member without the former port
  ansible.builtin.import_tasks: restart_member.yml
