---
# Prints the inventory variables for daemons that were installed by hand. Changes nothing.
# If a daemon isn't found: -e horaemeta_adopt_config=PATH, -e horaedb_adopt_config=PATH, or ..._adopt_unit=UNIT.
# -e horaedb_cluster_adopt_secrets=true shows secrets.
- name: Find the hosts of the cluster
  ansible.builtin.import_playbook: steps/find_hosts.yml

- name: Read the configuration of HoraeMeta
  hosts: horaemeta
  <<: &connection
    gather_facts: false
    become: "{{ lookup('horaedb.cluster.run', 'keyword', 'become') }}"
    become_method: "{{ lookup('horaedb.cluster.run', 'keyword', 'become_method') }}"
    remote_user: "{{ lookup('horaedb.cluster.run', 'keyword', 'remote_user') }}"
  tasks:
    - name: Read the file, the unit and the environment
      horaedb.cluster.config_adopt:
        daemon: horaemeta
        unit: "{{ horaemeta_adopt_unit | default(omit) }}"
        config: "{{ horaemeta_adopt_config | default(omit) }}"
        show_secrets: "{{ lookup('horaedb.cluster.input', 'horaedb_cluster_adopt_secrets') | default(false, true) | bool }}"
      register: __adopted

    - name: Show the variables, the findings and the settings without a variable
      horaedb.cluster.show:
        text: "{{ (['# ' ~ inventory_hostname, __adopted.text] + __adopted.lines + __adopted.notes) | join('\n') }}"

- name: Read the configuration of HoraeDB
  hosts: horaedb
  <<: *connection
  tasks:
    - name: Read the file, the unit and the environment
      horaedb.cluster.config_adopt:
        daemon: horaedb
        unit: "{{ horaedb_adopt_unit | default(omit) }}"
        config: "{{ horaedb_adopt_config | default(omit) }}"
        show_secrets: "{{ lookup('horaedb.cluster.input', 'horaedb_cluster_adopt_secrets') | default(false, true) | bool }}"
      register: __adopted

    - name: Show the variables, the findings and the settings without a variable
      horaedb.cluster.show:
        text: "{{ (['# ' ~ inventory_hostname, __adopted.text] + __adopted.lines + __adopted.notes) | join('\n') }}"
