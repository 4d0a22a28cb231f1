---
- name: Test the connections between the hosts
  ansible.builtin.import_role: {name: horaedb.cluster.preflight, tasks_from: test_connections}
  vars:
    # The firewall of a host outside of this run may refuse a new host, which otherwise looks like a stopped daemon.
    access_running_hosts: "{{ lookup('horaedb.cluster.run', 'excluded_hosts', true) }}"

- name: Refuse connections that are still blocked
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }} can't connect to {{ blocked | map(attribute='host') | zip(blocked | map(attribute='port')) | map('join', ':') | join(', ') }}
      with the new firewall rules, so no daemon was installed. Run this again without --limit, and check for other rules that block these ports. Behind NAT, add
      the gateway's address to horaedb_cluster_administrators.
  when: blocked | length > 0
  vars:
    blocked: "{{ __preflight_connected.unreached | rejectattr('host', 'in', lookup('horaedb.cluster.run', 'excluded_hosts', false)) | list }}"
