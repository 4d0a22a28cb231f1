---
- name: Look at the fresh hosts
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Build the simulators
      ansible.builtin.command:
        chdir: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
        cmd: "{{ ansible_playbook_python | quote }} tests/simulator/build.py build"
      changed_when: false

    - name: Run the tests that need fresh hosts
      ansible.builtin.command:
        chdir: "{{ molecule_scenario_directory }}"
        cmd: "{{ ansible_playbook_python | quote }} -m pytest -p no:cacheprovider --quiet fresh"
      changed_when: false
