---
# The packages' programs run in units of their own, so the packages' configurations stay untouched.
- name: Converge Alertmanager
  block:
    - name: Apply Alertmanager's desired state
      horaedb.cluster.daemon:
        name: &alertmanager horaedb-alertmanager
        state: restarted
        root: /opt/horaedb-alertmanager
        user: *alertmanager
        group: *alertmanager
        executable: /usr/bin/prometheus-alertmanager
        packages:
          - {name: prometheus-alertmanager, provides: /usr/bin/prometheus-alertmanager, unused_service: prometheus-alertmanager.service}
        configs:
          - {name: alertmanager.yml, content: "{{ __monitoring_server.alertmanager_config }}", secret: true}
        secrets: "{{ __monitoring_server.secrets }}"
        checks:
          - [/usr/bin/amtool, check-config, "@dir@/alertmanager.yml"]
        unit: "{{ alertmanager.unit | horaedb.cluster.service_unit }}"
        files: "{{ alertmanager.files | horaedb.cluster.host_files }}"
        ports: ["{{ __monitoring_server.alertmanager_port }}"]
        bind: 127.0.0.1
        ready: {kind: http, url: "http://127.0.0.1:{{ __monitoring_server.alertmanager_port }}/-/ready"}
        log: &alertmanager_log /var/log/horaedb-alertmanager/horaedb-alertmanager.log
      vars:
        alertmanager:
          unit:
            description: Alertmanager for HoraeDB
            user: *alertmanager
            group: *alertmanager
            # The empty value closes the port for other Alertmanagers.
            command: >-
              /usr/bin/prometheus-alertmanager --config.file=@dir@/alertmanager.yml --storage.path=/var/lib/horaedb-alertmanager
              --web.listen-address=127.0.0.1:{{ __monitoring_server.alertmanager_port }} --cluster.listen-address=
            writable: [/var/lib/horaedb-alertmanager]
            log: *alertmanager_log
            private_users: false
          files: {name: *alertmanager, user: *alertmanager, data_dirs: [/var/lib/horaedb-alertmanager], log_dir: /var/log/horaedb-alertmanager}
  rescue:
    - name: Name Alertmanager's variables
      ansible.builtin.fail:
        msg: >-
          Alertmanager on {{ inventory_hostname }} failed for the reason above, and the cluster isn't affected. Check horaedb_monitoring_receivers,
          horaedb_monitoring_route and horaedb_monitoring_alertmanager_port, and run horaedb.cluster.site again.

- name: Create the folder of the targets
  ansible.builtin.file: {path: "{{ __monitoring_targets_dir }}", state: directory, mode: "0755"}

# Prometheus reads this file again without a restart.
- name: Write the targets
  ansible.builtin.copy:
    content: "{{ __monitoring_targets }}"
    dest: "{{ __monitoring_targets_dir }}/{{ __monitoring_targets_file }}"
    mode: "0644"

- name: Apply Prometheus's desired state
  horaedb.cluster.daemon:
    name: &prometheus horaedb-prometheus
    state: restarted
    root: /opt/horaedb-prometheus
    user: *prometheus
    group: *prometheus
    executable: /usr/bin/prometheus
    packages:
      - {name: prometheus, provides: /usr/bin/prometheus, unused_service: prometheus.service}
      # Before Debian 12, it is a part of the package prometheus.
      - {name: promtool, provides: /usr/bin/promtool}
    configs:
      - {name: prometheus.yml, content: "{{ prometheus.config | to_nice_yaml(indent=2) }}"}
      - {name: rules.yml, content: "{{ lookup('ansible.builtin.file', role_path ~ '/files/rules/horaedb.yml') }}", code: true}
    checks:
      - [/usr/bin/promtool, check, config, "@dir@/prometheus.yml"]
    unit: "{{ prometheus.unit | horaedb.cluster.service_unit }}"
    files: "{{ prometheus.files | horaedb.cluster.host_files }}"
    ports: ["{{ __monitoring_server.port }}"]
    bind: "{{ __monitoring_server.address }}"
    ready: {kind: http, url: "{{ __monitoring_server.url }}/-/ready"}
    # Prometheus replays up to three hours of samples first.
    ready_timeout: 300
    log: &prometheus_log /var/log/horaedb-prometheus/horaedb-prometheus.log
  vars:
    __monitoring_job: "{{ (lookup('ansible.builtin.file', role_path ~ '/files/scrape_configs/horaedb.yml') | from_yaml).scrape_configs[0] }}"
    prometheus:
      config:
        rule_files: [rules.yml]
        alerting:
          alertmanagers:
            - static_configs:
                - targets: ["127.0.0.1:{{ __monitoring_server.alertmanager_port }}"]
        scrape_configs:
          - "{{ __monitoring_job | combine({'file_sd_configs': [{'files': [__monitoring_targets_dir ~ '/horaedb-*.json']}]}) }}"
      unit:
        description: Prometheus for HoraeDB
        user: *prometheus
        group: *prometheus
        command: >-
          /usr/bin/prometheus --config.file=@dir@/prometheus.yml --storage.tsdb.path=/var/lib/horaedb-prometheus
          --storage.tsdb.retention.time={{ __monitoring_server.retention }}
          --web.listen-address={{ __monitoring_server.address }}:{{ __monitoring_server.port }}
        writable: [/var/lib/horaedb-prometheus]
        log: *prometheus_log
        private_users: false
      files: {name: *prometheus, user: *prometheus, data_dirs: [/var/lib/horaedb-prometheus], log_dir: /var/log/horaedb-prometheus}

- name: Test the scrapes
  when: not ansible_check_mode
  vars:
    # A host outside of --limit may not offer its metrics yet. A failed host has reported its own error.
    __monitoring_expected: >-
      {{ __monitoring_plan.targets | selectattr('labels.instance', 'in', ansible_play_hosts_all if ansible_limit is defined else __monitoring_plan.ports)
         | rejectattr('labels.instance', 'in', ansible_play_hosts_all | difference(ansible_play_hosts)) | map(attribute='targets') | flatten }}
    __monitoring_active: "{{ __monitoring_scrapes.json.data.activeTargets | default([]) }}"
    __monitoring_down: >-
      {{ __monitoring_expected | difference(__monitoring_active | selectattr('health', 'eq', 'up') | map(attribute='discoveredLabels.__address__')) }}
  block:
    - name: Wait until Prometheus has scraped every target
      ansible.builtin.uri: {url: "{{ __monitoring_server.url }}/api/v1/targets?state=active", use_proxy: false}
      register: __monitoring_scrapes
      until: __monitoring_down | length == 0
      retries: 12
      delay: 5
      no_log: true  # The answer has about a kilobyte for each target.
  rescue:
    - name: Report the targets that are down
      ansible.builtin.fail:
        msg: >-
          Prometheus on {{ inventory_hostname }} can't scrape {{ __monitoring_down | sort | join(', ') }}:
          {{ __monitoring_active | map(attribute='lastError') | select | first | default(__monitoring_scrapes.msg | default('no answer')) }}.
          Check these services and the network; behind NAT, add the translated address to horaedb_cluster_administrators. Then run horaedb.cluster.site again.
