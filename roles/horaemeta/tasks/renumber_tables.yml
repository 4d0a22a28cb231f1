---
# After a restore, and before clients can create tables, because new tables need unused ids (recovery/table_numbers.py).
- name: Advance the table ids
  horaedb.cluster.meta_restore:
    topology: "{{ preflight_result.topology_json }}"
    host: "{{ inventory_hostname }}"
    state: renumbered
  register: horaemeta_renumbered
