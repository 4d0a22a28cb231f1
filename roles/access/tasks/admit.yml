---
# Runs before a daemon starts or moves. Former addresses and ports stay open until finish.yml.
- name: Apply the firewall rules
  ansible.builtin.include_tasks: extend_rules.yml
  when: preflight_result.access.firewall

# plugins/module_utils/procedures/selinux.py
- name: Install the SELinux module
  horaedb.cluster.procedure: {name: configure_selinux}
  register: access_selinux
  when: inventory_hostname in preflight_result.access.selinux
