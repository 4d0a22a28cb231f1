---
# A second haproxy, because a restart of the proxy in front of HoraeMeta would interrupt HoraeDB's shard locks.
- name: Apply the HTTPS proxy's desired state
  horaedb.cluster.daemon:
    name: horaedb-https
    state: "{{ 'restarted' if https.access.has_tls and __meta_proxy_state != 'absent' else 'absent' }}"
    root: /opt/horaedb-https
    user: horaedb-https
    group: horaedb-https
    executable: "{{ meta_proxy_executable | normpath }}"
    packages:
      - name: "{{ meta_proxy_package }}"
        provides: "{{ meta_proxy_executable | normpath }}"
        unused_service: haproxy.service
    configs:
      - name: haproxy.cfg
        content: "{{ lookup('ansible.builtin.template', 'https.cfg.j2') }}"
      - name: server.pem
        content: "{{ [horaedb_tls_certificate | default('') | trim, horaedb_tls_key | default('') | trim, ''] | join(https.line_end) }}"
        secret: true
    checks:
      - ["{{ meta_proxy_executable | normpath }}", -c, -C, "@dir@", -f, "@dir@/haproxy.cfg"]
    unit: "{{ https.unit | horaedb.cluster.service_unit }}"
    files: "{{ https.files | horaedb.cluster.host_files }}"
    ports: ["{{ https.access.tls_port }}"]
    ready: {kind: tcp, host: "{{ https.local_address }}", port: "{{ https.access.tls_port }}"}
    ready_timeout: "{{ meta_proxy_ready_timeout | int }}"
    log: &log /var/log/horaedb-https/horaedb-https.log
    keep: "{{ meta_proxy_keep_generations | int }}"
  register: meta_proxy_https
  # A restart closes the open connections, so the clients need the other data nodes in the meantime.
  throttle: 1
  vars:
    https:
      access: "{{ lookup('horaedb.cluster.run', 'access') }}"
      local_address: "{{ lookup('horaedb.cluster.run', 'node').bind_addr | regex_replace('^0.0.0.0$', '127.0.0.1') }}"
      line_end: "\n"
      unit:
        description: haproxy with HTTPS in front of HoraeDB
        user: horaedb-https
        group: horaedb-https
        command: "{{ meta_proxy_executable | normpath }} -db -C @dir@ -f @dir@/haproxy.cfg"
        log: *log
        limit_nofile: "{{ meta_proxy_limit_nofile | int }}"
        private_users: "{{ meta_proxy_private_users | bool }}"
      files: {name: horaedb-https, user: horaedb-https, data_dirs: [], log_dir: /var/log/horaedb-https}
