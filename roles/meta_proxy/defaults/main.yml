---
# No expressions: preflight reads this file directly (plugins/plugin_utils/inventory/variables.py).
meta_proxy_port: 12379
meta_proxy_check_writes: false
meta_proxy_package: haproxy
meta_proxy_executable: /usr/sbin/haproxy
meta_proxy_install_dir: /opt/horaedb-meta-proxy
meta_proxy_user: horaedb-proxy
meta_proxy_log_dir: /var/log/horaedb-meta-proxy
meta_proxy_keep_generations: 3
# Seconds. The health checks need two successful answers, one second apart.
meta_proxy_ready_timeout: 30
meta_proxy_limit_nofile: 65536
meta_proxy_private_users: true
