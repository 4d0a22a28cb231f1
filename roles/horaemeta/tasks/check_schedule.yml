---
# An earlier run may have got these variables with -e. Their absence must not remove the timer or its metrics.
- name: Read the settings of the timer
  ansible.builtin.command:
    argv: "{{ ['sh', '-c', script, 'sh'] + __horaemeta_snapshot_files }}"
  vars:
    script: >-
      for file; do [ ! -e "$file" ] ||
      sed -n 's|^OnCalendar=|horaemeta_snapshot_calendar=|p; s|^metrics=\(.*\)/.*|horaemeta_snapshot_textfile_dir=\1|p' "$file"; done
  register: __horaemeta_schedule
  changed_when: false
  check_mode: false

- name: Refuse to drop an omitted setting
  ansible.builtin.fail:
    msg: >-
      The timer on {{ inventory_hostname }} has {{ item }}, but this run lacks that variable. Add it to the inventory, or remove the setting with
      -e {{ item.split('=')[0] }}="". No host has been touched.
  loop: "{{ __horaemeta_schedule.stdout_lines }}"
  when: horaemeta_snapshot_calendar | default(true) is truthy and not query('ansible.builtin.varnames', '^' ~ item.split('=')[0] ~ '$')
  any_errors_fatal: true
