---
# plugins/module_utils/procedures/remove_data.py
- name: Remove data, logs and account if requested
  horaedb.cluster.procedure:
    name: remove_data
    options: >-
      {{ dict(paths=operation_data_paths, user=operation_data_user, confirmed=horaedb_cluster_destroy_data | default(false) | bool, kept=operation_kept)
         | combine(__operation_removal | default({})) }}
