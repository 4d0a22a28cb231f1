---
# Validates the inventory without connecting to any host, for example in a CI job.
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Validate the inventory
  hosts: horaemeta:horaedb
  gather_facts: false
  tasks:
    - name: Validate the topology, the variables and the programs
      horaedb.cluster.topology_check:
        live: false
        brief: true
        deploy: true
      register: __validated
      run_once: true

    - name: Show the cluster
      horaedb.cluster.show:
        text: |-
          The inventory is valid.
            cluster:    {{ __validated.topology.cluster }}, {{ __validated.topology.topology_type }} topology, {{ __validated.topology.shard_total }} shards
            members:    {{ __validated.topology.members | map(attribute='host') | join(', ') }}
            data nodes: {{ __validated.topology.nodes | map(attribute='host') | join(', ') }}
      run_once: true
