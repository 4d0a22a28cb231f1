---
DOCUMENTATION:
  name: read_assignment
  short_description: Read the assignment file of a repair
  version_added: 0.6.0
  author: the horaedb.cluster authors (@horaedb)
  description:
    - Reads a JSON file of shard to data node on the controller, such as C(repair.yml) takes with C(horaedb_assignment_file).
    - C(~) is expanded, and a relative path begins in the directory in which C(ansible-playbook) was started. A shard that the file has twice is an error.
  options:
    _input:
      description: Path of the file.
      type: path
      required: true

EXAMPLES: |
  - name: Restore the shards from an assignment file
    horaedb.cluster.shard_assignment:
      topology: "{{ checked.topology }}"
      state: restored
      shards: "{{ '~/assignment.json' | horaedb.cluster.read_assignment }}"
    run_once: true

RETURN:
  _value:
    description: The content of the file.
    type: dict
