---
# A proxy whose data node is down is restarted at once: it isn't in use, and with the members' old ports it would prevent HoraeDB's start.
__meta_proxy_state: "{{ 'restarted' if inventory_hostname in preflight_result.silent_nodes | default([]) else 'started' }}"
# The members' addresses that are host names.
__meta_proxy_names: "{{ (lookup('horaedb.cluster.run', 'topology') | from_json).members | map(attribute='address') | reject('match', '[0-9.]+$') | list }}"
# Empty without monitoring.
__meta_proxy_metrics_ports: "{{ [preflight_result.monitoring.ports[inventory_hostname]['horaedb-proxy'] | default(0)] | select | list }}"
