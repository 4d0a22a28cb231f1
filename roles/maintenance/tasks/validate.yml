---
- name: Check that an action and a host were given
  ansible.builtin.fail:
    msg: >-
      Choose one action: -e horaedb_downtime=begin or end (with --limit and one data node), -e horaedb_downtime_reboot=true,
      or -e '{"horaedb_downtime_command": "..."}'. A host with only a member accepts the last two.
      horaedb_downtime_timeout is a number of seconds. No host has been touched.
  when: >-
    (horaedb_downtime is defined) == __maintenance_has.work
    or (horaedb_downtime is defined and (ansible_play_hosts_all | length > 1 or inventory_hostname not in groups['horaedb'] | default([])))
    or horaedb_downtime | default('begin') not in ['begin', 'end']
    or horaedb_downtime_timeout | default(600) | int < 1
  any_errors_fatal: true
