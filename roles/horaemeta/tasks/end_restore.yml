---
# If the run is interrupted before this point, the next repair.yml repeats all of it.
- name: Mark the restore as complete
  horaedb.cluster.meta_restore:
    topology: "{{ lookup('horaedb.cluster.run', 'topology') }}"
    host: "{{ inventory_hostname }}"
    state: ended
  when:
    - horaemeta_renumbered.unfinished
    - groups['horaedb'] | default([]) | map('extract', hostvars) | rejectattr('horaedb_agreed_tables', 'defined') | length == 0
