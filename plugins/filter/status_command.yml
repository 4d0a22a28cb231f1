---
DOCUMENTATION:
  name: status_command
  short_description: The shell command that reads a host's services and disks
  version_added: 0.6.0
  author: the horaedb.cluster authors (@horaedb)
  description:
    - For M(ansible.builtin.raw). M(horaedb.cluster.cluster_status) uses its result. The command changes nothing and doesn't need Python.
  positional: host, snapshot_dir
  options:
    _input:
      description: The topology as returned by M(horaedb.cluster.topology_check).
      type: dict
      required: true
    host:
      description: Inventory host on which the command will run.
      type: str
      required: true
    snapshot_dir:
      description: Directory with a member's snapshots of the metadata. If it isn't set, the default of C(horaemeta_snapshot_dir) is used.
      type: str
  seealso:
    - module: horaedb.cluster.cluster_status
      description: Its example uses this filter.

RETURN:
  _value:
    description: The command.
    type: str
