major_changes:
  - role horaedb - ``horaedb_users`` turns on HoraeDB's authentication. ``server.auth`` in ``horaedb_settings`` works too.
  - role access - ``horaedb_cluster_firewall`` closes the daemons' ports to other hosts. It is off for existing clusters until you set it.
  - role meta_proxy - ``horaedb_tls_certificate`` and ``horaedb_tls_key`` offer HTTPS to clients.
minor_changes:
  - site.yml - opens firewalld and ufw for the cluster's hosts, unless ``horaedb_cluster_open_ports`` is false.
  - site.yml - installs a policy module on hosts with SELinux. This wasn't tested on a host in enforcing mode.
  - status.yml, preflight.yml - warn about unprotected ports until you set ``horaedb_cluster_firewall``. This fails ``horaedb_cluster_status_fail=warning``.
security_fixes:
  - Logins in URLs, and dictionaries that were encrypted as a whole, no longer appear in diffs, messages and support archives.
