---
# Installs a systemd timer on this member. It requires etcdctl.
- name: Look for etcdctl
  ansible.builtin.command: "{{ horaemeta_etcdctl | default('etcdctl') }} version"
  changed_when: false

- name: Validate horaemeta_snapshot_calendar
  ansible.builtin.command:
    argv: [systemd-analyze, calendar, "{{ horaemeta_snapshot_calendar }}"]
  changed_when: false

- name: Write the program, its unit and its timer
  ansible.builtin.template:
    src: "{{ item | basename }}.j2"
    dest: "{{ item }}"
    mode: "0644"
  loop: "{{ __horaemeta_snapshot_files }}"
  register: __horaemeta_snapshot_program

- name: Start the timer
  ansible.builtin.systemd_service:
    name: horaemeta-snapshot.timer
    state: started
    enabled: true
    daemon_reload: true
  register: __horaemeta_timer
  # In check mode the timer may not exist yet.
  when: not ansible_check_mode

# A timer whose snapshots fail would go unnoticed. A failure disables the timer, so that the next run of the playbook tries a snapshot again.
- name: Test the schedule with a first snapshot
  when:
    - not ansible_check_mode
    - __horaemeta_snapshot_program is changed or __horaemeta_timer is changed
  block:
    - name: Take a snapshot as the timer does
      ansible.builtin.systemd_service:
        name: horaemeta-snapshot.service
        state: started
  rescue:
    - name: Disable the timer
      ansible.builtin.systemd_service:
        name: horaemeta-snapshot.timer
        state: stopped
        enabled: false
    - name: Read the messages of the failed snapshot
      ansible.builtin.command: journalctl --output=cat --lines=1 _SYSTEMD_UNIT=horaemeta-snapshot.service
      register: __horaemeta_snapshot_messages
      changed_when: false
    - name: Refuse the schedule
      ansible.builtin.fail:
        msg: >-
          The first snapshot with horaemeta_etcdctl={{ horaemeta_etcdctl | default('etcdctl') }} failed on {{ inventory_hostname }}, and its timer is disabled:
          {{ __horaemeta_snapshot_messages.stdout }}. Correct the cause and run horaedb.cluster.schedule_backups again.
