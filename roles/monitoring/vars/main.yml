---
# plugins/plugin_utils/inventory/monitoring.py. Only the cluster's hosts have the result of preflight.
__monitoring_plan: >-
  {{ __monitoring_check.monitoring if __monitoring_check is defined
     else hostvars[ansible_play_hosts_all | select('in', groups['horaemeta'] + groups['horaedb']) | first].preflight_result.monitoring }}
__monitoring_server: "{{ lookup('horaedb.cluster.run', 'monitoring_server', __monitoring_plan.servers | list) }}"
__monitoring_targets: "{{ __monitoring_plan.targets | to_nice_json(indent=2) }}\n"
__monitoring_targets_dir: /etc/horaedb-prometheus
__monitoring_targets_file: horaedb-{{ __monitoring_plan.label | regex_replace('[^A-Za-z0-9_.-]', '_') }}.json
