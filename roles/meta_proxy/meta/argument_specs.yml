---
argument_specs:
  main:
    short_description: Runs haproxy on a data node, in front of all HoraeMeta members
    description:
      - HoraeDB accepts only one address of HoraeMeta, and if it is unavailable for 10 s, the cluster forgets all shards. So each data node has its own haproxy
        on the loopback address, from the distribution's package, with a separate configuration file and unit.
      - HoraeDB also connects through it to etcd, which has the shard locks. Without the proxy, HoraeDB keeps using a member whose host is down, and closes
        shards.
      - Does nothing with a single member, or if C(horaedb_meta_endpoint) isn't V(proxy).
      - It needs root, the groups C(horaemeta) and C(horaedb), and the variables C(horaemeta_binary) and C(horaedb_binary).
        The members must be running.
    examples: |
      - hosts: horaedb
        become: true
        roles: [horaedb.cluster.meta_proxy]
    options: &options
      meta_proxy_port:
        type: int
        default: 12379
        description: Port of the proxy, on 127.0.0.1 for HoraeMeta and on 127.0.0.2 for etcd. It must be the same on all data nodes.
      meta_proxy_check_writes:
        type: bool
        default: false
        description: Report the failure of a write that HoraeDB forwards to another data node, instead of losing its rows. Needs haproxy 2.4 or newer.
      meta_proxy_package:
        type: str
        default: haproxy
        description: Package to install if O(meta_proxy_executable) doesn't exist.
      meta_proxy_executable:
        type: path
        default: /usr/sbin/haproxy
        description: The haproxy program on the host.
      meta_proxy_install_dir:
        type: path
        default: /opt/horaedb-meta-proxy
        description: Directory of the installed generations, each with configuration and unit. Each daemon needs its own directory.
      meta_proxy_user:
        type: str
        default: horaedb-proxy
        description: User and group of the process. systemd-sysusers creates them if they don't exist.
      meta_proxy_log_dir:
        type: path
        default: /var/log/horaedb-meta-proxy
        description: Directory of the log file with stdout and stderr.
      meta_proxy_keep_generations:
        type: int
        default: 3
        description: Number of old generations to keep in addition to the current and the previous one.
      meta_proxy_ready_timeout:
        type: int
        default: 30
        description: Seconds until a started proxy must reach a healthy member. Its health checks need two successful answers, one second apart.
      meta_proxy_limit_nofile:
        type: int
        default: 65536
        description: Maximum number of open files.
      meta_proxy_private_users:
        type: bool
        default: true
        description: Run the process in its own user namespace. Disable this in containers that don't support it (systemd then reports status 217/USER).
  restart:
    short_description: Restarts the proxy of a data node
    description:
      - HoraeDB reconnects before its next heartbeat. Use it with C(serial) 1, as the role horaedb does.
    options: *options
