ancestor: null
releases:
  0.1.0:
    changes:
      release_summary: site.yml deploys and tests a HoraeDB cluster on bare hosts.
    release_date: '2026-11-23'
  0.2.0:
    changes:
      release_summary: New playbooks restart, upgrade and repair a cluster and take
        hosts out of service, under a lock. The shard keeper protects the shards of
        failed data nodes.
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
      - Object stores and remote WALs are tested from every data node, and the object
        store gets an owner mark.
      - '``horaemeta_binary`` and ``horaedb_binary`` accept images and lists of mirrors.
        Preflight fetches the programs.'
      - '``horaemeta_install_method`` and ``horaedb_install_method`` run the daemons
        with podman or docker.'
      - adopt.yml - prints the variables for daemons that were installed by hand.
      - bundle.yml - packs everything for a site without a network.
      - daemon - has the new option ``image``, and needs no module execution on an
        unchanged host.
      - operation, cluster_ready, node_downtime - the option ``now`` sets the controller's
        time.
      release_summary: Configuration keys and remote storage are checked before any
        change. Programs can come from images, mirrors and bundles.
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
    - description: Returns the inventory variables for a daemon that was installed
        by hand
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
      - daemon - the options ``must_hold`` and ``must_hold_hint``, and the readiness
        of the kind ``all``, are removed.
      bugfixes:
      - A failed first deployment releases its lock.
      - A run stops if another run has changed the cluster since its last step.
      - The lock of a running process that /proc hides is no longer taken over.
      - The roles report the real cause of a failure in your own playbook.
      - bundle.yml - works with Python 3.10.
      - daemon - starts the staged generation for a process in a crash loop.
      - downtime.yml - protects a data node that stops slowly, works with a single
        member, and can end a downtime in an unhealthy cluster.
      - downtime.yml, repair.yml - refuse pending changes.
      - status.yml - works if the first host is down.
      minor_changes:
      - ansible.cfg - allows passwords and Kerberos for ssh, and gives up a dead host
        after half a minute.
      - daemon - ``at_boot=false`` keeps a stopped daemon from starting at boot.
      release_summary: Corrections of downtimes, the operation lock and failed runs.
    fragments:
    - 0.4.0.yml
    release_date: '2026-11-24'
  0.5.0:
    changes:
      breaking_changes:
      - Inputs begin with ``horaedb_cluster_`` instead of ``horae_``.
      - The playbooks no longer use the filter storage_hosts, and use repair_hosts
        only to select the host for the plan.
      - The role guard is now preflight, with the option ``preflight_take_lock`` and
        the result ``preflight_result``. playbooks/parts is now playbooks/steps.
      - Unknown variables with the collection's prefixes, and misspelt names of its
        variables, are refused.
      - daemon - the option ``protection`` replaces ``protect_after``, ``in_step``
        and the kind ``away`` in ``ready``.
      bugfixes:
      - Messages keep the cause of a daemon's error, and omit Go's stack traces.
      - cluster_ready - the write-read test works with an existing or half-made table,
        and beside another test.
      - cluster_ready, meta_leader - a leader that hasn't loaded its clusters doesn't
        count as ready.
      - daemon - masks secrets in Rust's debug output and in quoted files.
      - meta_proxy - ``ansible_managed`` no longer breaks or changes the configuration.
      - operation, cluster_ready, node_downtime - retry for 45 s while a member restarts.
      - playbooks - work after a kill while the lock is acquired or a member is started,
        and for a user without an entry in passwd.
      - repair.yml - works with pending changes and after a failed upgrade.
      - shard_assignment - reads the owner of a shard lock correctly.
      minor_changes:
      - daemon - ``state=rerun`` restarts the generation in use. A failed start shows
        the errors in the daemon's log.
      - meta_leader - ``state=cured`` ends a hung member. All playbooks do this if
        necessary, and status.yml shows it.
      - meta_proxy - only uses members that answer requests for the leader.
      - modules - a failure returns ``kind`` for programs. operation reports its changes.
      - playbooks - refuse strategies other than linear, and too few forks.
      - playbooks - support ``--list-hosts``, ``--list-tasks``, and other group names
        (``horaemeta_group``, ``horaedb_group``).
      - restart.yml, upgrade.yml - move the leadership once instead of four times.
      - shard_keeper - restarts a leader that hangs or is cut off, and shortens the
        election after a leader's death.
      release_summary: Tested with the real 2.1.0 daemons. A HoraeMeta leader that
        hangs after its election is detected and restarted.
    fragments:
    - 0.5.0.yml
    release_date: '2026-11-27'
  0.6.0:
    changes:
      breaking_changes:
      - A run is refused if it lacks variables that your own playbook has deployed.
        Move them to ``group_vars``, or pass them with ``-e``.
      - If your inventory has a group ``monitoring`` for another purpose, set ``horaedb_monitoring_group``
        to an empty text before you run site.yml.
      - The internal steps ``in_parallel`` and ``one_at_a_time`` are gone, and undocumented
        task files of the roles were merged.
      - The playbooks refuse ``--tags``, ``--skip-tags`` and two clusters in one run,
        with which they skipped work silently. Select a cluster with ``--limit``.
      - The shard keeper restores forgotten shards once their data node is back. Set
        ``shard_keeper_repair`` to false to leave this to the playbooks.
      - backup_data.yml refuses a target on the system disk or the data disk, unless
        ``horaedb_data_backup_same_disk`` is true.
      - site.yml opens firewalld and ufw for the cluster's hosts, unless ``horaedb_cluster_open_ports``
        is false. A policy replaces the firewalld services ``horaedb-cluster-*``.
      - status.yml fails if the cluster has a problem. It also warns about unprotected
        ports until you set ``horaedb_cluster_firewall``, which fails ``horaedb_cluster_status_fail=warning``.
      - topology_check - the MySQL and PostgreSQL ports of a data node are only in
        ``ports``.
      bugfixes:
      - A healthy leader no longer counts as hung, and several hangs in a row no longer
        end a run.
      - A slow leader that couldn't hand over no longer counts as a new leader, which
        could cost a stopped data node its shards.
      - Imported playbooks take ``become``, ``become_method`` and ``remote_user``
        from the plays that ran the roles.
      - Inputs that begin with ``horae_``, the role ``guard``, and the other names
        of release 0.4.0 work again, with a warning.
      - Numbers and booleans work in quotes and with ``-e``. A value with a space
        after ``-e`` is refused instead of being cut off.
      - The roles check and use the variables of a play, of a role's call and of a
        wrapper role, which they ignored after the first role.
      - backup.yml, restore.yml, report.yml, support.yml - relative paths start in
        the working directory, and sudo doesn't run on the controller.
      - daemon - images from archives work with docker's containerd store and on Debian
        13, and podman gets the limit of open files.
      - destroy.yml - keeps accounts and files that the collection didn't create.
      - destroy.yml - releases its lock, which blocked other controllers after a new
        deployment on the kept data.
      - playbooks - a data node that was stopped for a step is started again if that
        step fails, and a killed run stops no daemon afterwards.
      - playbooks - use the last cached program, with a warning, if a registry or
        an unchecked URL is unavailable.
      - playbooks - wait for the renewal of shard locks before a stop, so that HoraeDB
        doesn't panic at its next start.
      - repair.yml - waits for a change of leader instead of refusing the repair.
      - restore.yml - new tables no longer get the IDs, and so the rows, of lost tables.
      - restore.yml, restore_data.yml, repair.yml - a table that only HoraeMeta lists
        no longer keeps its shard from opening.
      - role access - changes the rules in firewalld without a reload, which dropped
        new connections.
      - role meta_proxy - shards stay open while a member's host is down. The proxy
        starts although a member's name doesn't resolve, and follows its address.
      - role preflight - refuses another bucket, prefix or Kafka for a running cluster,
        and values with which the daemons don't start.
      - roles - a data or log directory may be a link, and preflight detects a lost
        disk behind it.
      - schedule_backups.yml - takes a first snapshot and fails if it can't. Run it
        once on members that already have the timer.
      - site.yml - after a failed first deployment, addresses and other fixed values
        can be corrected.
      - site.yml - in dynamic topology, restarts data nodes that gave shards away,
        because HoraeDB may otherwise lose rows.
      - site.yml - keeps needrestart from restarting the daemons, and disables the
        haproxy.service that its installation enables.
      - storage_check - connects as HoraeDB does, through its proxy, and refuses certificates
        of a private CA.
      deprecated_features:
      - The filters ``daemons_in_use``, ``roll_order`` and ``storage_hosts``. docs/reference.md
        lists the alternatives.
      - cluster - the playbooks can't operate an additional cluster. Deploy separate
        members for each cluster.
      - daemon - the option ``protection.in_step`` has no effect.
      - data_move - use the playbook ``horaedb.cluster.move``.
      - role operation - ``tasks_from`` ``finish``. Use ``release_lock``.
      - topology_check - the option ``operation``. Use ``horaedb.cluster.operation``
        with ``state=begun``, and the option ``acquired_lock``.
      major_changes:
      - A static cluster can grow and shrink. site.yml adds data nodes, rebalance.yml
        moves shards, and remove_node.yml empties a node first. Run site.yml once
        before the first move, because it opens ``horaedb_transfer_port`` in the firewalls.
      - The variable ``horaedb_cluster_firewall`` closes the daemons' ports to other
        hosts. It is off for existing clusters until you set it.
      - The variable ``horaedb_users`` turns on HoraeDB's authentication, and ``horaedb_tls_certificate``
        and ``horaedb_tls_key`` offer HTTPS to clients.
      - backup.yml, schedule_backups.yml and restore.yml save and restore HoraeMeta's
        metadata. backup_data.yml and restore_data.yml do this for the rows.
      - site.yml installs Prometheus and Alertmanager on the hosts of a group ``monitoring``,
        or writes targets, alert rules and Grafana dashboards into ``horaedb_monitoring_dir``.
      - takeover.yml takes over a running static cluster that was started from a shell,
        by units or in containers, with its data.
      minor_changes:
      - A repair restarts no data node and works while a member is down. Without an
        assignment record, it uses the history of the shard map if the data nodes'
        files confirm it.
      - A static data node's shards are opened as soon as it answers, so a restart
        interrupts its tables for less than a second.
      - Your own playbook can end with an import of ``horaedb.cluster.site``, which
        applies, tests and records the changes with the variables of your plays.
      - ansible-core 2.20 and 2.21 are supported, with Python 3.12 on the controller
        and 3.9 on the hosts.
      - docs/reference.md lists the supported plugins, each with a complete example.
        The others are marked as internal, and keep working.
      - meta_snapshot - also returns ``keys`` as ``key_count``, which Jinja can read
        with a dot.
      - move.yml - changes data directories, users, addresses and ports that a restart
        can't change.
      - plan.yml, report.yml, support.yml - show what site.yml would do, write an
        HTML report, and pack logs without secrets.
      - playbooks - run your own tasks before and after each host (``horaedb_cluster_hooks``),
        and pause between hosts (``horaedb_cluster_pause``).
      - playbooks - the last message of a failed run refers to status.yml for the
        remedies.
      - replace_member.yml, remove_member.yml, replace_disk.yml - add, replace and
        remove members, and return a data node to service after the loss of its disk.
      - role preflight - refuses values of a wrong type, ignored variable files, unsuitable
        directories, programs and certificates, and changes that need move.yml.
      - site.yml - changes HTTP ports, the members' client port and their names in
        a rolling restart.
      - site.yml - installs a policy module on hosts with SELinux. This wasn't tested
        on a host in enforcing mode.
      - status.yml - shows services, disks, firing alerts and a remedy for each finding,
        and can write JSON.
      - stop.yml, start.yml, destroy.yml - stop, start and remove a whole cluster.
      - validate.yml, preflight.yml - check an inventory without a connection, and
        the hosts' clocks, memory, disks and connections.
      release_summary: 'Static clusters can grow and shrink, and running clusters
        can be taken over. This release also adds backups, monitoring, users, a firewall
        and HTTPS.


        To upgrade, read the porting guide below, install this version, and run ``plan.yml``
        and then ``site.yml``. It may restart each daemon once, one host at a time.

        '
      removed_features:
      - ansible-core 2.17 and 2.18 are no longer supported.
      security_fixes:
      - Logins in URLs, and dictionaries that were encrypted as a whole, no longer
        appear in diffs, messages and support archives.
      - backup.yml - the copy on the controller is readable only by its owner.
      - role access - ``systemctl stop nftables`` no longer opens the daemons' ports.
    fragments:
    - 0.6.0.yml
    modules:
    - description: Returns the state of a HoraeDB cluster
      name: cluster_status
      namespace: ''
    - description: Controls the placement of shards in dynamic topology
      name: shard
      namespace: ''
    plugins:
      callback:
      - description: Ansible's default output, without skipped tasks and empty plays
        name: brief
        namespace: null
      - description: Reports long-running tasks, and collects logs and state after
          a failed run
        name: progress
        namespace: null
      filter:
      - description: The shell command that reads a host's services and disks
        name: status_command
        namespace: null
      inventory:
      - description: Reads the hosts of a running cluster from a HoraeMeta member
        name: horaemeta
        namespace: null
    release_date: '2026-12-30'
  0.7.0:
    changes:
      bugfixes:
      - A data node with closed shards, or in a crash loop, is no longer shown as
        healthy.
      - A member or data node that has had data no longer starts on an empty directory.
        To start again with empty disks, run ``destroy.yml`` first.
      - A replay or a flush that makes progress no longer fails a run or causes a
        rollback.
      - A stopped cluster is compared with the inventory too, and ``status.yml`` and
        ``stop.yml`` explain a removed data node.
      - A takeover no longer stops services that only mention a daemon, refuses a
        compose unit with both daemons, and recognises ``~/start.sh`` in cron, podman-docker
        and ``-config``.
      - After an interruption or a failure, a takeover recognises a former daemon
        that a shell had started through a symbolic link.
      - Alerts that match no route reach a receiver, playbooks no longer resolve firing
        alerts, and ``validate.yml`` finds wrong receivers.
      - New generations, restored directories and the files of a takeover are synced
        before the next step relies on them.
      - Takeovers, moves, restores and ``destroy.yml`` leave other programs' files
        in a data directory alone, and ``destroy.yml --check`` lists each path. If
        release 0.6.0 took over a shared directory, check the owners of the other
        files.
      - The deployed files no longer depend on the order of the inventory or, with
        ``ansible_ssh_host``, on the first host of a run. Existing clusters keep their
        addresses and need no restart. The topology and the status list the hosts
        by name.
      - The final test and ``status.yml`` fail for tables whose files are missing,
        and the alert ``HoraeDBTableDamaged`` names them.
      - The last copy of a moving shard no longer grows with the square of its tables.
      - The monitoring works on Debian 11, installs no recommended packages, and is
        admitted by the address that it uses. "Compacted bytes" has the right unit.
      - The move of a shard compares the copy with the source's own list, refuses
        links, reads rows before it deletes, and tolerates slow disks.
      - The playbook ``repair.yml`` reports a crashing data node at once, ``status.yml``
        shows HoraeMeta's commit, and a bundle's ``packages.txt`` is complete.
      - Without its variable, ``schedule_backups.yml`` no longer removes the timer.
        Pass an empty ``horaemeta_snapshot_calendar`` for that.
      major_changes:
      - Earlier releases don't protect tables from a power cut. Run ``site.yml`` to
        install the data keeper on each data node with a local WAL. It limits the
        loss to the rows of the last 0.25 s (docs/power.md). With monitoring, it listens
        on port 12392.
      - Set ``meta_proxy_check_writes`` if clients write with another protocol than
        SQL. Without it, HoraeDB acknowledges and loses the writes that it forwards
        to a starting data node or during an election (docs/clients.md).
      - The new playbook ``recover.yml`` restores shards at any address, after the
        loss of a data node or of all hosts, or as of an earlier time.
      - The outage of a restart no longer grows with the rows, and HoraeDB's memory
        is limited. ``site.yml`` restarts each data node once for the new settings.
        Existing tables keep their buffers; docs/planning.md has the statement that
        changes them, which makes a loss of rows in HoraeDB's own flushes rarer.
      - With ``horaedb_backup_repository``, timers save rows and metadata with restic,
        without an outage (docs/backup.md).
      minor_changes:
      - Add ``horaedb_retention``. Without it, tables that clients create still delete
        their rows after 7 days.
      - Preflight warns before an omitted variable removes the firewall, the users
        or HTTPS.
      - The collection no longer changes the garbage collection of Ansible's process.
        Ansible warns if ansible-core is newer than 2.21.
      - The final test only flushes data nodes that haven't written to their storage
        since their start.
      - The plan of ``takeover.yml`` lists doubtful starters, and ``horaedb_takeover_include``
        and ``horaedb_takeover_exclude`` decide them.
      - The playbook ``addresses.yml`` writes the address of a network interface into
        each host's variables.
      - The playbook ``backup_data.yml`` stops no data node with a local WAL, and
        works while another data node is down.
      - The shard keeper is installed as one file, ``shard_keeper.pyz``.
      - The status and alerts name kills for memory, crashes on a full disk, failed
        flushes and failed backups.
      - The topology type and the install methods may have any letter case.
      - A run skips firewall rules that are current.
      - With local storage, ``restore_data.yml`` restores only the files of the node's
        shards, and not the other files in its archive.
      release_summary: '**Earlier releases don''t protect tables from a power cut.**
        This release does. It also keeps restarts short under load, backs up as often
        as every minute,

        and recovers a dead data node or a lost site with one command.


        To upgrade:


        1. Install this version.

        2. If clients write with Prometheus or Telegraf, set ``meta_proxy_check_writes``
        and ``horaedb_retention`` (docs/clients.md).

        3. Set ``horaedb_backup_repository`` and its password (docs/backup.md).

        4. Run ``plan.yml`` and then ``site.yml``. It restarts each data node once,
        one host at a time, and names tables that an earlier power cut has damaged.

        '
    fragments:
    - faults-in-use.yml
    - power-cuts.yml
    - release.yml
    - workload.yml
    modules:
    - description: 'Internal: find damaged tables, and check the data keeper'
      name: data_check
      namespace: ''
    release_date: '2026-12-31'
