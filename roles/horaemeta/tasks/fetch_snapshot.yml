---
- name: Copy the newest snapshot to the controller
  vars:
    __horaemeta_backup: "{{ lookup('horaedb.cluster.run', 'newest_snapshot') }}"
  block:
    - name: Copy the snapshot to the controller
      ansible.builtin.fetch: {src: "{{ __horaemeta_backup.src }}", dest: "{{ __horaemeta_backup.dest }}.snapshot", flat: true}
      delegate_to: "{{ __horaemeta_backup.host }}"

    - name: Make the copy private
      ansible.builtin.file: {path: "{{ __horaemeta_backup.dest }}.snapshot", mode: "0600"}
      delegate_to: localhost
      vars: {ansible_become: false}

    # The snapshot itself doesn't contain the hosts, addresses, versions and configurations of its cluster.
    - name: Read the cluster
      horaedb.cluster.cluster_info: {topology: "{{ preflight_result.topology_json }}", journal: 10}
      register: __horaemeta_cluster

    - name: Write the state of the cluster beside it
      ansible.builtin.copy:
        content: "{{ __horaemeta_cluster | combine(__horaemeta_backup.details) | to_nice_json }}"
        dest: "{{ __horaemeta_backup.dest }}.json"
        mode: "0600"
      delegate_to: localhost
      vars: {ansible_become: false}

    - name: Show the name of the copy
      horaedb.cluster.show: {text: "Saved {{ __horaemeta_backup.dest }}.snapshot"}
