---
# plugins/module_utils/procedures/move_shard.py
- name: Wait for a healthy cluster
  ansible.builtin.include_role: {name: horaedb.cluster.operation, tasks_from: wait_ready}

- name: Create a key for the transfer
  ansible.builtin.set_fact:
    __shard_move_key: "{{ lookup('horaedb.cluster.run', 'transfer_key') }}"
    __shard_move_switch: {}
  no_log: true

- name: Move the shard
  block:
    - name: Prepare the target for shard {{ __shard_move.shard }}
      horaedb.cluster.procedure:
        name: begin_move
        host: "{{ __shard_move.target }}"
        options: {shard: "{{ __shard_move.shard }}", source: "{{ __shard_move.source }}"}
        transfer_key: "{{ __shard_move_key }}"
      delegate_to: "{{ __shard_move.target }}"

    - name: Offer the files on the source
      horaedb.cluster.procedure:
        name: offer_shard
        host: "{{ __shard_move.source }}"
        options: {port: "{{ __shard_move_port }}"}
        transfer_key: "{{ __shard_move_key }}"
      delegate_to: "{{ __shard_move.source }}"

    - name: Copy the files while the shard serves
      horaedb.cluster.procedure:
        name: copy_shard
        host: "{{ __shard_move.target }}"
        options: {port: "{{ __shard_move_port }}", limit: "{{ __shard_move_limit }}", size: "{{ __shard_move.size }}"}
      delegate_to: "{{ __shard_move.target }}"

    - name: Switch the shard to the target
      horaedb.cluster.procedure:
        name: switch_shard
        host: "{{ __shard_move.target }}"
        options: {port: "{{ __shard_move_port }}", limit: "{{ __shard_move_limit }}"}
        login: "{{ lookup('horaedb.cluster.run', 'login') }}"
      delegate_to: "{{ __shard_move.target }}"
      register: __shard_move_switch
      # Otherwise Ansible would skip the tasks that open the shard again.
      ignore_unreachable: true

    - name: Report a lost target
      ansible.builtin.fail: {msg: "{{ __shard_move.target }} became unreachable. Run the same command again when it is back."}
      when: __shard_move_switch is unreachable
  always:
    - name: Finish or undo the move
      ansible.builtin.include_tasks: end.yml
      loop: ["{{ __shard_move.source }}", "{{ __shard_move.target }}"]
