---
# plugins/module_utils/procedures/newer_tables.py
- name: Read the table names from the log
  horaedb.cluster.procedure:
    name: read_logged_tables
  register: horaedb_logged_tables
