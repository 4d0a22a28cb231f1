---
- name: Write the scrape configuration, rules and dashboards
  ansible.builtin.copy:
    src: "{{ role_path }}/files/{{ item }}/"
    dest: "{{ __monitoring_dir }}/{{ item }}/"
    mode: "0644"
    directory_mode: "0755"
  loop: [scrape_configs, rules, dashboards]

# Without a mode, so that an existing folder keeps its own.
- name: Create the folder of the targets  # noqa: risky-file-permissions
  ansible.builtin.file: {path: "{{ __monitoring_dir }}/file_sd", state: directory}

- name: Write the targets
  ansible.builtin.copy:
    content: "{{ __monitoring_targets }}"
    dest: "{{ __monitoring_dir }}/file_sd/{{ __monitoring_targets_file }}"
    mode: "0644"
