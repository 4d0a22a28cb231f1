---
DOCUMENTATION:
  name: daemons_in_use
  short_description: "Deprecated: the daemons before and after this run"
  version_added: 0.2.0
  description: Returns C(before) and C(after), each inventory host to daemon to C(version) and C(generation).
  deprecated:
    removed_in: 2.0.0
    why: The playbooks no longer use it.
    alternative: The results of the daemons' roles, such as C(horaedb_result).
