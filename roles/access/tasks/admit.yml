---
# Runs before a daemon starts or moves. Former addresses and ports stay open until finish.yml.
# plugins/module_utils/procedures/selinux.py
- name: Install the SELinux module
  horaedb.cluster.procedure: {name: configure_selinux}
  register: access_selinux
  when: inventory_hostname in preflight_result.access.selinux

# Before a new table closes plain HTTP.
- name: Install the HTTPS proxy
  ansible.builtin.include_role: {name: horaedb.cluster.meta_proxy, tasks_from: https, rolespec_validate: false}
  when: inventory_hostname in preflight_result.access.https and 'https' not in preflight_host.state.access and not ansible_check_mode

- name: Apply the firewall rules
  ansible.builtin.include_tasks: extend_rules.yml
  when: preflight_result.access.firewall and not __access_has_current_rules | default(false)
