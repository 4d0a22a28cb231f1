---
- name: Stage HoraeMeta
  ansible.builtin.import_tasks: converge.yml
  vars: {__horaemeta_state: staged, __horaemeta_beside_former: true}

# plugins/module_utils/procedures/take_over.py
- name: Replace the former member
  horaedb.cluster.procedure:
    name: take_over_member
    options:
      directories: >-
        {{ preflight_result.moving | selectattr('daemon', 'eq', 'horaemeta') | selectattr('host', 'eq', inventory_hostname)
           | map(attribute='directories') | flatten }}
      duration: "{{ horaedb_downtime_timeout | default(3600) | int }}"
      is_contacted: "{{ inventory_hostname in __takeover.contacted }}"
      managed: "{{ groups['horaemeta'] | difference(ansible_play_hosts_all[ansible_play_hosts_all.index(inventory_hostname) :]) }}"
  register: horaemeta_result

- name: Continue on the members' hosts
  ansible.builtin.include_tasks: resume.yml
  when: horaemeta_result.unfinished is defined
