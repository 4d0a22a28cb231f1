---
ancestor: null
releases:
  0.1.0:
    changes:
      release_summary: site.yml deploys and tests a HoraeDB cluster on bare hosts.
    release_date: '2026-11-23'
  0.2.0:
    changes:
      release_summary: New playbooks restart, upgrade and repair a cluster and take hosts out of service, under a lock. The shard keeper protects the shards
        of failed data nodes.
    release_date: '2026-11-24'
  0.3.0:
    changes:
      breaking_changes:
      - Unknown configuration keys are refused, with the name of the correct key.
      - daemon - the option ``binary.url`` is removed. Use ``binary.src``.
      bugfixes:
      - daemon - restores the version in a lost manifest.
      - daemon - with ``state=stopped``, only waits for a readiness of the kind ``away``.
      minor_changes:
      - Object stores and remote WALs are tested from every data node, and the object store gets an owner mark.
      - '``horaemeta_binary`` and ``horaedb_binary`` accept images and lists of mirrors. Preflight fetches the programs.'
      - '``horaemeta_install_method`` and ``horaedb_install_method`` run the daemons with podman or docker.'
      - adopt.yml - prints the variables for daemons that were installed by hand.
      - bundle.yml - packs everything for a site without a network.
      - daemon - has the new option ``image``, and needs no module execution on an unchanged host.
      - operation, cluster_ready, node_downtime - the option ``now`` sets the controller's time.
      release_summary: Configuration keys and remote storage are checked before any change. Programs can come from images, mirrors and bundles.
    fragments:
    - 0.3.0.yml
    - artifacts.yml
    - container.yml
    - schema.yml
    - storage.yml
    modules:
    - description: Creates an archive for a site without a network
      name: bundle
      namespace: ''
    - description: Returns the inventory variables for a daemon that was installed by hand
      name: config_adopt
      namespace: ''
    - description: Validates a configuration file of HoraeDB or HoraeMeta
      name: config_check
      namespace: ''
    - description: Tests the object store and the WAL from a data node
      name: storage_check
      namespace: ''
    plugins:
      filter:
      - description: Returns the hosts that test the remote storage
        name: storage_hosts
        namespace: null
    release_date: '2026-11-24'
  0.4.0:
    changes:
      breaking_changes:
      - daemon - the options ``must_hold`` and ``must_hold_hint``, and the readiness of the kind ``all``, are removed.
      bugfixes:
      - A failed first deployment releases its lock.
      - A run stops if another run has changed the cluster since its last step.
      - The lock of a running process that /proc hides is no longer taken over.
      - The roles report the real cause of a failure in your own playbook.
      - bundle.yml - works with Python 3.10.
      - daemon - starts the staged generation for a process in a crash loop.
      - downtime.yml - protects a data node that stops slowly, works with a single member, and can end a downtime in an unhealthy cluster.
      - downtime.yml, repair.yml - refuse pending changes.
      - status.yml - works if the first host is down.
      minor_changes:
      - ansible.cfg - allows passwords and Kerberos for ssh, and gives up a dead host after half a minute.
      - daemon - ``at_boot=false`` keeps a stopped daemon from starting at boot.
      release_summary: Corrections of downtimes, the operation lock and failed runs.
    fragments:
    - 0.4.0.yml
    release_date: '2026-11-24'
  0.5.0:
    changes:
      breaking_changes:
      - Inputs begin with ``horaedb_cluster_`` instead of ``horae_``.
      - The playbooks no longer use the filter storage_hosts, and use repair_hosts only to select the host for the plan.
      - The role guard is now preflight, with the option ``preflight_take_lock`` and the result ``preflight_result``. playbooks/parts is now playbooks/steps.
      - Unknown variables with the collection's prefixes, and misspelt names of its variables, are refused.
      - daemon - the option ``protection`` replaces ``protect_after``, ``in_step`` and the kind ``away`` in ``ready``.
      bugfixes:
      - Messages keep the cause of a daemon's error, and omit Go's stack traces.
      - cluster_ready - the write-read test works with an existing or half-made table, and beside another test.
      - cluster_ready, meta_leader - a leader that hasn't loaded its clusters doesn't count as ready.
      - daemon - masks secrets in Rust's debug output and in quoted files.
      - meta_proxy - ``ansible_managed`` no longer breaks or changes the configuration.
      - operation, cluster_ready, node_downtime - retry for 45 s while a member restarts.
      - playbooks - work after a kill while the lock is acquired or a member is started, and for a user without an entry in passwd.
      - repair.yml - works with pending changes and after a failed upgrade.
      - shard_assignment - reads the owner of a shard lock correctly.
      minor_changes:
      - daemon - ``state=rerun`` restarts the generation in use. A failed start shows the errors in the daemon's log.
      - meta_leader - ``state=cured`` ends a hung member. All playbooks do this if necessary, and status.yml shows it.
      - meta_proxy - only uses members that answer requests for the leader.
      - modules - a failure returns ``kind`` for programs. operation reports its changes.
      - playbooks - refuse strategies other than linear, and too few forks.
      - playbooks - support ``--list-hosts``, ``--list-tasks``, and other group names (``horaemeta_group``, ``horaedb_group``).
      - restart.yml, upgrade.yml - move the leadership once instead of four times.
      - shard_keeper - restarts a leader that hangs or is cut off, and shortens the election after a leader's death.
      release_summary: Tested with the real 2.1.0 daemons. A HoraeMeta leader that hangs after its election is detected and restarted.
    fragments:
    - 0.5.0.yml
    release_date: '2026-11-27'
