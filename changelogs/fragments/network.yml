minor_changes:
  - preflight - refuses a certificate that isn't valid yet, and warns about a certificate for another name and about an expiring intermediate certificate.
  - preflight - warns if ``horaedb_client_protocols`` opens MySQL or PostgreSQL although there are users.
bugfixes:
  - role meta_proxy - the proxy starts although a member's name doesn't resolve, and follows a name to a new address. If members have names instead of IP
    addresses, the next ``site.yml`` restarts the data nodes one at a time.
  - role access - changes the rules in firewalld without a reload, which dropped new connections. The policy lists the ports itself, and the services
    ``horaedb-cluster-*`` are removed.
  - role access - ``systemctl stop nftables`` no longer opens the daemons' ports.
  - role access - skips IPv6 sources with a warning if ufw has ``IPV6=no``, instead of failing.
  - requirements.txt - selects a version of cryptography with which Ansible prints no deprecation warning.
