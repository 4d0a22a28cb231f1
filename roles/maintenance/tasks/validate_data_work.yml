---
# Before the lock is acquired, so that a refusal touches no host.
- name: Check the request
  ansible.builtin.include_tasks:
    file: "{{ 'validate_backup.yml' if maintenance_data == 'save' else 'validate_lost_disk.yml' }}"
