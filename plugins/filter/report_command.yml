---
DOCUMENTATION:
  name: report_command
  short_description: "Internal: the command that reads logs and units"
  version_added: 0.6.0
  description: Returns a command for M(ansible.builtin.raw). Mask its output with P(horaedb.cluster.without_secrets#filter).
