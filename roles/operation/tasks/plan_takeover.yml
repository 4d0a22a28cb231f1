---
- name: Plan the takeover
  horaedb.cluster.takeover_plan:
  register: __takeover
  run_once: true

- name: Collect the inputs of a repair
  ansible.builtin.set_fact:
    __takeover_repair:
      disks: "{{ __takeover.disks }}"
      from_evidence: "{{ horaedb_repair_from_evidence | default(false) | bool }}"
      assignment: "{{ horaedb_assignment_file | horaedb.cluster.read_assignment if horaedb_assignment_file | default('') else {} }}"
  run_once: true

- name: Check the data directories
  horaedb.cluster.procedure: {name: check_directories, options: {directories: "{{ directories }}", daemons: "{{ daemons }}"}}
  vars:
    directories: "{{ preflight_result.moving | selectattr('host', 'eq', inventory_hostname) | map(attribute='directories') | flatten }}"
    daemons: "{{ __takeover.order | selectattr('host', 'eq', inventory_hostname) | map(attribute='group') | map('replace', '_to_take_over', '') }}"
  when: directories | length > 0 or daemons | length > 0

- name: Check the daemons and the shard map
  horaedb.cluster.procedure: {name: check_takeover, options: "{{ __takeover_repair }}"}
  when: __takeover.order | length > 0
  run_once: true

- name: Show the plan
  horaedb.cluster.show: {text: "{{ __takeover.plan or 'This collection already manages every daemon.' }}"}
  run_once: true
