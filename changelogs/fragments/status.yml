minor_changes:
  - status.yml - shows services, disks and a remedy for each finding, fails because of problems, and can write JSON.
  - plan.yml, report.yml, support.yml - show what site.yml would do, write an HTML report, and pack logs without secrets.
  - Playbooks that test the cluster end with a line that reports the success.
  - progress - new callback plugin that shows long tasks.
  - horaemeta - new inventory plugin that reads the hosts of a running cluster.
  - Tables and messages are readable with Ansible's default configuration, and name the playbooks as they are installed.
