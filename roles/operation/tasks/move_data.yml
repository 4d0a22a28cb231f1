---
# For your own plays. Run it twice: first while the daemon runs, which also checks that the move is possible, and again after it was stopped.
- name: Move the data
  horaedb.cluster.procedure:
    name: "{{ 'copy_while_running' if operation_data_ahead else 'copy_the_rest' }}"
    options: >-
      {{ dict(directories=operation_data_moves, duration=horaedb_downtime_timeout | default(3600) | int) if operation_data_ahead
         else dict(directories=operation_data_moves, root=operation_data_root, paths=operation_data_paths, user=operation_data_user) }}
  timeout: "{{ horaedb_downtime_timeout | default(3600) | int }}"
