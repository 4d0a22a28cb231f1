---
DOCUMENTATION:
  name: hosts_of_other_groups
  short_description: "Internal: the hosts to add to the standard groups"
  version_added: 0.5.0
  description: Returns each C(host) of C(horaemeta_group) and C(horaedb_group) with the C(group) that the playbooks use.
