---
# plugins/module_utils/procedures/reconcile_tables.py
- name: Delete the metadata of missing tables
  horaedb.cluster.procedure:
    name: reconcile_tables
    options:
      forget_tables: "{{ inventory_hostname in horaedb_forget_tables | default('') | split(',') }}"
      metadata_age: "{{ lookup('horaedb.cluster.run', 'metadata_age') }}"
  register: horaedb_agreed_tables
