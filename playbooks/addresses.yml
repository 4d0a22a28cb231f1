---
# Writes the address of a network interface into each host's host_vars:  -e horaedb_cluster_interface=eth1
# The other playbooks use no facts, because they also need the addresses of hosts that are down or outside of --limit.
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Write the addresses into the inventory
  hosts: horaemeta:horaedb
  gather_facts: false
  become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
  become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
  remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  any_errors_fatal: true
  vars:
    __address: "{{ ansible_facts[horaedb_cluster_interface | default('') | regex_replace('[-:]', '_')].ipv4.address | default('') }}"
    __folder: "{{ inventory_dir }}/host_vars/{{ inventory_hostname }}"
  tasks:
    - name: Read the network interfaces
      ansible.builtin.setup: {gather_subset: ["!all", "!min", network]}

    - name: Require an interface with an address
      ansible.builtin.fail:
        msg: "Set horaedb_cluster_interface to an interface of {{ inventory_hostname }} with an IPv4 address: {{ ansible_facts.interfaces | join(', ') }}."
      when: not __address

    - name: Refuse to hide a file of variables
      ansible.builtin.fail: {msg: "The new folder {{ __folder }} would hide {{ item }}. Move that file into the folder, as main.yml."}
      loop: "{{ [__folder] | product(['', '.yml', '.yaml', '.json']) | map('join') | select('file') }}"

    - name: Write the variables
      delegate_to: localhost
      vars: {ansible_become: false}
      block:
        # Without a mode, so that an existing folder keeps its own.
        - name: Create the host's folder  # noqa: risky-file-permissions
          ansible.builtin.file: {path: "{{ __folder }}", state: directory}

        - name: Write the address
          ansible.builtin.copy:
            dest: "{{ __folder }}/horaedb_address.yml"
            mode: "0644"
            content: |
              ---
              # Written by horaedb.cluster.addresses from the interface {{ horaedb_cluster_interface }}.
              {% for daemon in ['horaemeta', 'horaedb'] | select('in', group_names) %}
              {{ daemon }}_address: {{ __address | to_json }}
              {% endfor %}
