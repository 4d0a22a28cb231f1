---
- ansible.builtin.import_playbook: in_parallel.yml
  vars:
    __step: {name: Test the cluster and release the lock, groups: [horaemeta, horaedb], role: operation, tasks: main}
