---
# Written by horaedb.cluster. Each target sets the labels job, cluster and instance, which the rules and dashboards need.
scrape_configs:
  - job_name: horaedb-cluster
    scrape_interval: 15s
    scrape_timeout: 10s
    file_sd_configs:
      - files: [../file_sd/horaedb-*.json]
