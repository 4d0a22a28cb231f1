---
- name: Apply the proxy's desired state
  horaedb.cluster.daemon:
    name: horaedb-meta-proxy
    state: "{{ __meta_proxy_state }}"
    root: "{{ meta_proxy_install_dir | normpath }}"
    user: "{{ meta_proxy_user }}"
    group: "{{ meta_proxy_user }}"
    executable: "{{ meta_proxy_executable | normpath }}"
    packages: "{{ __meta_proxy_parts.packages + __meta_proxy_forwarding.packages | default([]) }}"
    configs: "{{ (__meta_proxy_configs if __meta_proxy_names else __meta_proxy_configs[:1]) + __meta_proxy_forwarding.configs | default([]) }}"
    checks:
      - ["{{ meta_proxy_executable | normpath }}", -c, -f, "@dir@/haproxy.cfg"]
    unit: "{{ __meta_proxy_parts.unit | horaedb.cluster.service_unit }}"
    files: "{{ __meta_proxy_parts.files | horaedb.cluster.host_files + __meta_proxy_forwarding.files | default([]) }}"
    ports: "{{ [meta_proxy_port | int] + __meta_proxy_metrics_ports }}"
    ready: "{{ __meta_proxy_parts.ready[__meta_proxy_ready | default('leader')] }}"
    ready_timeout: "{{ meta_proxy_ready_timeout | int }}"
    log: &log "{{ meta_proxy_log_dir | normpath }}/horaedb-meta-proxy.log"
    keep: "{{ meta_proxy_keep_generations | int }}"
  register: meta_proxy_result
  when: __meta_proxy_state == 'absent' or lookup('horaedb.cluster.run', 'has_proxies')
  vars:
    __meta_proxy_configs:
      - name: haproxy.cfg
        content: "{{ lookup('ansible.builtin.template', 'haproxy.cfg.j2') }}"
      - name: follow_names.sh
        content: "{{ lookup('ansible.builtin.template', 'follow_names.sh.j2') }}"
    __meta_proxy_forwarding: "{{ __meta_proxy_nftables if meta_proxy_check_writes | bool else {} }}"
    __meta_proxy_nftables:
      packages: [{name: nftables, provides: /usr/sbin/nft}]
      configs:
        - name: forwarding.nft
          content: "{{ lookup('ansible.builtin.template', 'forwarding.nft.j2') }}"
      files:
        - path: /etc/systemd/system/nftables.service.d/horaedb-forwarding.conf
          content: "{{ lookup('ansible.builtin.template', 'forwarding.conf.j2') }}"
      unit:
        ExecStartPre: +/usr/sbin/nft --file @dir@/forwarding.nft
        ExecStopPost: -+/usr/sbin/nft delete table ip horaedb_forwarding
    __meta_proxy_parts:
      packages:
        - name: "{{ meta_proxy_package }}"
          provides: "{{ meta_proxy_executable | normpath }}"
          unused_service: haproxy.service
      unit:
        description: haproxy in front of HoraeMeta
        user: "{{ meta_proxy_user }}"
        group: "{{ meta_proxy_user }}"
        command: "{{ '/bin/sh @dir@/follow_names.sh ' if __meta_proxy_names else '' }}{{ meta_proxy_executable | normpath }} -db -f @dir@/haproxy.cfg"
        # haproxy's master process exits with this status after SIGTERM.
        success_exit_status: "{{ [143] if __meta_proxy_names else [] }}"
        log: *log
        limit_nofile: "{{ meta_proxy_limit_nofile | int }}"
        private_users: "{{ meta_proxy_private_users | bool }}"
        extra: "{{ __meta_proxy_forwarding.unit | default({}) }}"
      files:
        name: horaedb-meta-proxy
        user: "{{ meta_proxy_user }}"
        data_dirs: []
        log_dir: "{{ meta_proxy_log_dir | normpath }}"
      # A play that waits for HoraeMeta's first leader later selects `port`.
      ready:
        leader: {kind: http, url: "http://127.0.0.1:{{ meta_proxy_port | int }}/health"}
        port: {kind: tcp, host: 127.0.0.1, port: "{{ meta_proxy_port | int }}"}
