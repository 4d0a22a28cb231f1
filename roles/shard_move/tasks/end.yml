---
# In a file of its own, because a task's loop would continue on the target after a failure on the source.
- name: End the move on {{ item }}
  horaedb.cluster.procedure:
    name: end_move
    host: "{{ item }}"
    options:
      routes_are_new: "{{ __shard_move_switch.changed | default(false) and __shard_move_switch is succeeded }}"
    login: "{{ lookup('horaedb.cluster.run', 'login') }}"
  delegate_to: "{{ item }}"
