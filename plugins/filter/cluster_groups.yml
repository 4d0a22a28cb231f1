---
DOCUMENTATION:
  name: cluster_groups
  short_description: The groups of the cluster in this run (internal)
  version_added: 0.6.0
  author: the horaedb.cluster authors (@horaedb)
  description:
    - This filter is internal and may change in any release.
    - Reads C(horaemeta_group) and C(horaedb_group) of each host, because an inventory may contain several clusters.
  positional: hostvars
  options:
    _input:
      description: The hosts of this run.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variable C(hostvars).
      type: dict
      required: true

EXAMPLES: |
  - name: Show the group of the members
    ansible.builtin.debug:
      msg: "{{ (ansible_play_hosts_all | horaedb.cluster.cluster_groups(hostvars)).members }}"

RETURN:
  _value:
    description: The names of the groups in C(members) and C(nodes), and a C(refusal) if the hosts belong to several clusters.
    type: dict
