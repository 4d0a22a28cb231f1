---
- name: Apply the node exporter's desired state
  horaedb.cluster.daemon:
    name: &name horaedb-node-exporter
    state: "{{ 'restarted' if exporter.port else 'absent' }}"
    root: /opt/horaedb-node-exporter
    user: *name
    group: *name
    executable: &executable /usr/bin/prometheus-node-exporter
    packages:
      - {name: prometheus-node-exporter, provides: *executable, unused_service: prometheus-node-exporter.service}
    unit: "{{ exporter.unit | horaedb.cluster.service_unit }}"
    files: "{{ exporter.files | horaedb.cluster.host_files }}"
    ports: ["{{ exporter.port }}"]
    ready: {kind: http, url: "http://127.0.0.1:{{ exporter.port }}/metrics"}
    log: &log /var/log/horaedb-node-exporter/horaedb-node-exporter.log
  vars:
    __monitoring_port: "{{ __monitoring_plan.ports[inventory_hostname]['horaedb-host'] | default(0) }}"
    exporter:
      port: "{{ __monitoring_port }}"
      unit:
        description: Node exporter for HoraeDB's monitoring
        user: *name
        group: *name
        # Debian's default would omit disks below /mnt and /media. Debian 11 only knows this former name of the option.
        command: >-
          /usr/bin/prometheus-node-exporter --web.listen-address=0.0.0.0:{{ __monitoring_port }} --collector.disable-defaults
          --collector.cpu --collector.meminfo --collector.diskstats --collector.filesystem --collector.textfile --collector.textfile.directory=/run
          --collector.filesystem.ignored-mount-points=^/(dev|etc|proc|run|sys|snap|var/lib/docker|var/lib/containers)($|/)
        log: *log
        private_users: false
        # The exporter reads /proc/meminfo and the mounts of process 1.
        extra: {ProcSubset: all, ProtectProc: default, ProtectHome: read-only}
      files: {name: *name, user: *name, data_dirs: [], log_dir: /var/log/horaedb-node-exporter}
