---
# plugins/module_utils/procedures/rebalance.py
- name: Check the request
  horaedb.cluster.procedure:
    name: check_request
    options: {named: "{{ __shard_move_named }}", leaving: "{{ shard_move_leaving }}"}
  register: __shard_move_request

- name: Finish or undo an interrupted move
  ansible.builtin.include_tasks: end.yml
  loop: "{{ __shard_move_request.interrupted }}"

- name: Measure the shards
  horaedb.cluster.procedure: {name: measure_shards, host: "{{ item }}"}
  delegate_to: "{{ item }}"
  loop: "{{ __shard_move_nodes }}"
  register: __shard_move_disks

- name: Plan the moves
  horaedb.cluster.procedure:
    name: plan_moves
    options: {named: "{{ __shard_move_named }}", leaving: "{{ shard_move_leaving }}", disks: "{{ __shard_move_disks.results | items2dict('item', 'disk') }}"}
  register: __shard_move_plan

- name: Run the plan
  when: __shard_move_plan.moves | length > 0 and not ansible_check_mode
  block:
    - name: Install rsync and socat
      horaedb.cluster.procedure: {name: find_programs, host: "{{ item }}"}
      delegate_to: "{{ item }}"
      loop: "{{ __shard_move_plan.hosts }}"

    - name: Save HoraeMeta's metadata
      horaedb.cluster.meta_snapshot:
        topology: "{{ preflight_result.topology_json }}"
        host: "{{ preflight_result.leader }}"
        path: "{{ hostvars[preflight_result.leader].horaemeta_snapshot_dir | default('/var/backups/horaemeta') | normpath }}"
        keep: "{{ hostvars[preflight_result.leader].horaemeta_snapshot_keep | default(10) | int }}"
      delegate_to: "{{ preflight_result.leader }}"

    - name: Move one shard at a time
      ansible.builtin.include_tasks: move.yml
      loop: "{{ __shard_move_plan.moves }}"
      loop_control: {loop_var: __shard_move, label: "shard {{ __shard_move.shard }}"}

    - name: Name the next step
      horaedb.cluster.show: {text: "Earlier copies of the data nodes lack their new shards. Run horaedb.cluster.backup_data."}
