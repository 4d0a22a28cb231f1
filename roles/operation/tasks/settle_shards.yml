---
- name: Wait for the shards to settle
  block:
    - name: Wait for the shards of joined data nodes
      ansible.builtin.import_tasks: wait_ready.yml
      run_once: true
      vars: {operation_settled: true}
    # Check mode records nothing in the cluster, so it uses the result of preflight.
    - name: Record the data nodes that gave shards away
      ansible.builtin.set_fact:
        horaedb_former_owner: # noqa var-naming[no-role-prefix] (the name is a part of the filter roll_order's interface)
          stale: "{{ inventory_hostname in operation_wait_ready.former_owners | default([]) + (preflight_result.former_owners if ansible_check_mode else []) }}"
  # A restart may bring the shards back. Otherwise the final test reports them.
  rescue:
    - name: Show the missing shards and continue
      horaedb.cluster.show: {text: "{{ ansible_failed_result.msg }}"}
      run_once: true
    - name: Clear the recorded failure
      ansible.builtin.set_fact: {ansible_failed_result: {}} # noqa var-naming[no-role-prefix] (a variable of Ansible)
