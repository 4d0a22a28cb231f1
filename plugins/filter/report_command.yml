---
DOCUMENTATION:
  name: report_command
  short_description: The shell command that reads a host's logs and units
  version_added: 0.6.0
  author: the horaedb.cluster authors (@horaedb)
  description:
    - For M(ansible.builtin.raw). Its output may contain secrets. The filter P(horaedb.cluster.without_secrets#filter) masks them.
  positional: host, since
  options:
    _input:
      description: The topology as returned by M(horaedb.cluster.topology_check).
      type: dict
      required: true
    host:
      description: Inventory host on which the command will run.
      type: str
      required: true
    since:
      description: Start time in the format of C(journalctl).
      type: str
      required: true

EXAMPLES: |
  - name: Read the logs and units
    ansible.builtin.raw: "{{ checked.topology | horaedb.cluster.report_command(inventory_hostname, '1 hour ago') }}"
    register: report
    changed_when: false
    no_log: true

RETURN:
  _value:
    description: The command.
    type: str
