---
# Writes the state of the cluster into a single HTML file on the controller.
- name: Read the cluster
  ansible.builtin.import_playbook: status.yml
  vars: {horaedb_cluster_status_fail: never}

- name: Write the page
  hosts: horaemeta:horaedb
  gather_facts: false
  vars:
    __report_path: >-
      {{ [lookup('ansible.builtin.env', 'PWD'), horaedb_cluster_report_dir | default('/tmp') | expanduser, preflight_result.topology.cluster ~ '.html']
         | path_join }}
  tasks:
    - name: Write {{ __report_path }}
      ansible.builtin.copy: {content: "{{ __status_cluster.status | horaedb.cluster.status_page }}", dest: "{{ __report_path }}", mode: "0600"}
      delegate_to: localhost
      vars: {ansible_become: false}
      run_once: true
