---
# Import it with the tag `always`. Without this task, a playbook started with --tags does nothing and succeeds.
- name: Refuse tags that match no task
  ansible.builtin.fail:
    msg: >-
      {{ ansible_run_tags | horaedb.cluster.unmatched_tags(ansible_skip_tags) }} has no effect, because the playbooks of horaedb.cluster have no tags.
      Use --limit to choose hosts, or run the playbook for the operation that you need: docs/reference.md lists them.
  when: ansible_run_tags | horaedb.cluster.unmatched_tags(ansible_skip_tags) | length > 0
  run_once: true
