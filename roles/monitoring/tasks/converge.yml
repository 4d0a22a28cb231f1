---
- name: Converge the node exporter
  ansible.builtin.include_tasks: exporter.yml
  when: inventory_hostname in __monitoring_plan.ports | default([inventory_hostname])

- name: Write the files on the controller
  ansible.builtin.include_tasks:
    file: write_files.yml
    apply:
      delegate_to: localhost
      vars: {ansible_become: false}
  vars:
    __monitoring_dir: "{{ [lookup('ansible.builtin.env', 'PWD'), __monitoring_plan.dir.path | expanduser] | path_join }}"
  when: inventory_hostname == ansible_play_hosts[0] and __monitoring_plan.dir.path | default('') != '' and not __monitoring_plan.dir.host

- name: Write the files on Prometheus's host
  ansible.builtin.include_tasks: write_files.yml
  vars: {__monitoring_dir: "{{ __monitoring_plan.dir.path }}"}
  when: inventory_hostname == __monitoring_plan.dir.host | default('')

- name: Converge Prometheus and Alertmanager
  ansible.builtin.include_tasks: server.yml
  when: inventory_hostname in __monitoring_plan.servers | default([])
