---
- name: Check whether the member needs to join
  horaedb.cluster.etcd_member:
    topology: "{{ preflight_result.topology_json }}"
    host: "{{ inventory_hostname }}"
    state: learner
  register: __horaemeta_membership
  check_mode: true

- name: Skip a healthy member
  ansible.builtin.debug:
    msg: >-
      HoraeMeta on {{ inventory_hostname }} is a healthy member, so it isn't replaced; pending changes are applied. To replace it anyway, stop it first:
      systemctl stop horaemeta
  when: __horaemeta_membership.votes

- name: Add the member
  when: not __horaemeta_membership.votes
  block:
    # If several members are new, later ones aren't in the member list yet.
    - name: Stage HoraeMeta with the current member list
      ansible.builtin.import_tasks: converge.yml
      vars:
        __horaemeta_state: staged
        __horaemeta_joining: {initial-cluster-state: existing, initial-cluster: "{{ __horaemeta_membership.initial_cluster }}"}

    # plugins/module_utils/procedures/join_member.py
    - name: Add the member to the cluster
      horaedb.cluster.procedure: {name: join_member}
      register: horaemeta_result
