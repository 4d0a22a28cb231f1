---
major_changes:
  - takeover.yml takes over a running static cluster that was started from a shell, by units or in containers, with its data.
bugfixes:
  - adopt.yml no longer reports the unit of sshd or cron as the daemon's, and replaces a URL with a password by a vault expression instead of a masked URL.
