---
# Collects state, journal, units and logs for a support request in one archive on the controller, without secrets.
- name: Read the cluster
  ansible.builtin.import_playbook: status.yml
  vars: {horaedb_cluster_status_fail: never}

- name: Collect logs, units and state
  hosts: horaemeta:horaedb
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  check_mode: false  # It changes no host.
  vars:
    __support_archive: >-
      {{ [lookup('ansible.builtin.env', 'PWD'), horaedb_cluster_support_dir | default('/tmp') | expanduser] | path_join }}/{{
      preflight_result.topology.cluster }}-{{ __support_folder.path | basename }}.tar.gz
  tasks:
    - name: Read the logs, the units and the state of this host
      ansible.builtin.raw: "{{ preflight_result.topology | horaedb.cluster.report_command(inventory_hostname, horaedb_cluster_support_since | default('')) }}"
      register: __support_report
      changed_when: false
      no_log: true
    - name: Pack the archive on the controller
      delegate_to: localhost
      vars: {ansible_become: false}
      block:
        - name: Create a folder
          ansible.builtin.tempfile: {state: directory, prefix: support.}
          register: __support_folder
          run_once: true
        - name: Write the state of the cluster
          ansible.builtin.copy: {content: "{{ __status_cluster.status | to_nice_json }}", dest: "{{ __support_folder.path }}/status.json", mode: "0600"}
          run_once: true
        - name: Write the output of this host
          ansible.builtin.copy:
            content: >-
              {{ __support_report.stdout | horaedb.cluster.without_secrets(
                   ['horaemeta_settings', 'horaemeta_environment', 'horaedb_settings', 'horaedb_environment', 'horaedb_object_store', 'horaedb_wal']
                   | map('extract', hostvars[inventory_hostname]) | select('defined') | list
                   + [{'passwords': horaedb_users | default({})}]) }}
            dest: "{{ __support_folder.path }}/{{ inventory_hostname }}.txt"
            mode: "0600"
        - name: Write the archive {{ __support_archive }}
          ansible.builtin.shell:
            cmd: >-
              cd {{ __support_folder.path | quote }} && umask 077 && mkdir -p {{ __support_archive | dirname | quote }}
              && tar -czf {{ __support_archive | quote }} . && rm -r "$PWD"
            creates: "{{ __support_archive }}"
          run_once: true
