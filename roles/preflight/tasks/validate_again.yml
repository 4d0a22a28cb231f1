---
- name: End hung members and validate again
  ansible.builtin.include_tasks: end_hung_members.yml
  loop: "{{ [1, 2, 3] if preflight_result.hung else [] }}"
  loop_control:
    loop_var: _  # Unused. The included tasks need `item` for their own loops.
  run_once: true

# A first deployment has failed. The cluster has no tables, but its metadata contain values that can't be changed. Nothing is deleted.
- name: Stop the daemons and move their data aside
  ansible.builtin.command:
    argv: "{{ ['sh', '-c', script, 'sh', now(utc=true, fmt='%Y%m%dT%H%M%SZ')] + item.value }}"
  vars:
    script: |
      set -e
      aside=replaced-$1; shift
      for unit in horaedb-shard-keeper horaedb horaedb-meta-proxy horaemeta; do
        [ -e "/etc/systemd/system/$unit.service" ] || continue
        systemctl stop --no-block "$unit"
        # A member without a quorum needs 30 s to stop.
        systemctl kill --signal=KILL "$unit" || :
        systemctl stop "$unit"
        # With this link, the daemon would refuse to start on its empty directory.
        sed -n 's|^EnvironmentFile=\(.*\)/generations/.*|\1/current|p' "/etc/systemd/system/$unit.service" | xargs rm -f
      done
      for path; do
        [ -d "$path" ] || continue
        mkdir -p -m 700 "$path/$aside"
        for name in etcd etcd.log wal manifest store cache tracing node_addresses.json shard_keeper.prom; do
          [ ! -e "$path/$name" ] || mv -t "$path/$aside" "$path/$name"
        done
      done
  delegate_to: "{{ item.key }}"
  loop: "{{ preflight_result.start_over | dict2items }}"
  when: &starts_over preflight_result.start_over | length > 0 and not preflight_only_stops and not ansible_check_mode
  changed_when: true
  run_once: true
  any_errors_fatal: true

- name: Look at the hosts again
  ansible.builtin.include_tasks: look_again.yml
  when: *starts_over
  run_once: true

- name: Check the remaining hosts
  ansible.builtin.include_tasks: look_again.yml
  when: preflight_result.unseen | length > 0
  run_once: true
