---
- name: Look for a timer
  ansible.builtin.stat:
    path: /etc/systemd/system/horaemeta-snapshot.timer
  register: __horaemeta_timer

- name: Stop the timer
  ansible.builtin.systemd_service:
    name: horaemeta-snapshot.timer
    state: stopped
    enabled: false
  when: __horaemeta_timer.stat.exists

- name: Remove the program, its unit and its timer
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: >-
    {{ __horaemeta_snapshot_files + ([horaemeta_snapshot_textfile_dir ~ '/horaemeta_snapshot.prom'] if horaemeta_snapshot_textfile_dir | default('') else []) }}
