---
DOCUMENTATION:
  name: preflight_command
  short_description: "Internal: the command that measures clock, memory and disks"
  version_added: 0.6.0
  description: Returns a command for M(ansible.builtin.raw). It measures each data disk with 100 writes of 2300 bytes to a temporary file.
