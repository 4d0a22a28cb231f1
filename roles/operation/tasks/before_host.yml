---
# Runs before each host is restarted or taken out of service. A failure stops the operation.
- name: Wait before the next host
  ansible.builtin.pause:
    seconds: "{{ horaedb_cluster_pause if horaedb_cluster_pause != 'ask' else omit }}"
    prompt: "{{ 'Enter: continue with ' ~ inventory_hostname ~ '. Ctrl+C and A: stop here' if horaedb_cluster_pause == 'ask' else omit }}"
  when: horaedb_cluster_pause is defined and groups['horaedb_cluster_done'] | default([]) | length > 0

- name: Run the operator's tasks before this host
  ansible.builtin.include_tasks: "{{ horaedb_cluster_hooks.before_host }}"
  when: (horaedb_cluster_hooks | default({})).before_host is defined
