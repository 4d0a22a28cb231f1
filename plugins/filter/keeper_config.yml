---
DOCUMENTATION:
  name: keeper_config
  short_description: The configuration of a shard keeper
  version_added: 0.1.0
  author: the horaedb.cluster authors (@horaedb)
  description:
    - Returns the keeper's configuration file, derived from the topology, and the other files that it needs, for M(horaedb.cluster.daemon).
    - These include systemd units that end a hung HoraeMeta or restart the only member on the keeper's request, so that the keeper needs no privileges.
  positional: host, spec
  options:
    _input:
      description: The topology as returned by M(horaedb.cluster.topology_check).
      type: dict
      required: true
    host:
      description: Inventory host of the member.
      type: str
      required: true
    spec:
      description: The settings of the keeper.
      type: dict
      required: true
      suboptions:
        port:
          description: Port of the keeper's HTTP page, on the loopback address.
          type: int
          required: true
        silence:
          description: Seconds without an answer of a data node until the leadership is moved. At least 1.5, and limited by the lease of the data nodes.
          type: float
          required: true
        silence_locked:
          description: The value of C(silence) while a playbook holds the operation lock.
          type: float
          required: true
        user:
          description: User and group of the process.
          type: str
          required: true
        state_dir:
          description: Directory of the metrics file.
          type: path
          required: true
        log_dir:
          description: Directory of the log file.
          type: path
          required: true

EXAMPLES: |
  - name: Show the keeper's file
    ansible.builtin.debug:
      msg: "{{ (checked.topology | horaedb.cluster.keeper_config('meta1', spec)).config | to_nice_json }}"
    vars:
      spec:
        port: 12380
        silence: 2.5
        silence_locked: 6
        user: horaedb-keeper
        state_dir: /var/lib/horaedb-shard-keeper
        log_dir: /var/log/horaedb-shard-keeper

RETURN:
  _value:
    description:
      - The options C(configs), C(files), C(links) and C(environment) of M(horaedb.cluster.daemon), and C(config), the content of the keeper's file.
      - C(configs) contains that file and the keeper's program.
    type: dict
