---
# Shows in a few lines what site.yml would do. Changes nothing. `site.yml --check --diff` shows each file.
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Plan the changes
  hosts: horaemeta:horaedb
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  check_mode: true
  vars: {__preflight_brief: true}
  tasks:
    - name: Run preflight
      ansible.builtin.import_role: {name: horaedb.cluster.preflight, tasks_from: validate}

    - name: Check every daemon
      ansible.builtin.import_role: {name: horaedb.cluster.operation, tasks_from: foresee}

    - name: Check the new firewall rules and SELinux
      ansible.builtin.include_role: {name: horaedb.cluster.access, tasks_from: admit}
      when: preflight_result.access.values() is any

    - name: Check HTTPS and former firewall rules
      ansible.builtin.include_role: {name: horaedb.cluster.access, tasks_from: finish}
      when: preflight_result.access.values() is any

    - name: Find data nodes that gave shards away
      ansible.builtin.set_fact:
        horaedb_former_owner: {stale: "{{ inventory_hostname in preflight_result.former_owners }}"}

    - name: Show the plan
      horaedb.cluster.show:
        text: >-
          {{ ansible_play_hosts_all | horaedb.cluster.site_plan(
               hostvars, lookup('horaedb.cluster.run', 'stale_hosts', 'horaemeta'), lookup('horaedb.cluster.run', 'stale_hosts', 'horaedb')) }}
      run_once: true
