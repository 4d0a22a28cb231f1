---
# The cluster has never been verified and has no tables, but its metadata contain values that can't be changed. Nothing is deleted.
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
      done
      for path; do
        [ -d "$path" ] || continue
        mkdir -p -m 700 "$path/$aside"
        find "$path" -mindepth 1 -maxdepth 1 ! -name 'replaced-*' ! -name lost+found -exec mv -t "$path/$aside" {} +
      done
  delegate_to: "{{ item.key }}"
  loop: "{{ preflight_result.start_over | dict2items }}"
  changed_when: true
  run_once: true
  any_errors_fatal: true

- name: Look at the hosts again
  ansible.builtin.include_tasks: look_again.yml
  run_once: true
