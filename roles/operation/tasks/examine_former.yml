---
# The first step of takeover.yml: plugins/action/former_daemon.py
- name: Refuse a part of the cluster
  horaedb.cluster.show: {text: A takeover needs every host of the cluster. Run it without --limit., refuse: true}
  when: (groups['horaemeta'] | default([]) + groups['horaedb'] | default([])) | difference(ansible_play_hosts_all) | length > 0
  run_once: true

# The members first, because HoraeDB can't start again without a leader.
- name: Examine HoraeMeta
  horaedb.cluster.former_daemon: {daemon: horaemeta}
  register: __former_horaemeta
  when: "'horaemeta' in group_names"

- name: Examine HoraeDB
  horaedb.cluster.former_daemon: {daemon: horaedb}
  register: __former_horaedb
  when: "'horaedb' in group_names"

- name: Collect the results of all hosts
  horaedb.cluster.takeover_plan:
  register: __takeover
  run_once: true

- name: Write the variables and show the plan
  ansible.builtin.include_tasks: propose_takeover.yml
  when: __takeover.plan_file | length > 0
