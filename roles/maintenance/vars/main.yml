---
__maintenance_has:
  node: >-
    {{ inventory_hostname in preflight_result.topology.nodes | map(attribute='host')
       and (not maintenance_data or horaedb_downtime_reboot | default(false) | bool or horaedb_downtime_command is defined) }}
  member: "{{ inventory_hostname in preflight_result.topology.members | map(attribute='host') }}"
  work: "{{ horaedb_downtime_reboot | default(false) | bool or horaedb_downtime_command is defined }}"
