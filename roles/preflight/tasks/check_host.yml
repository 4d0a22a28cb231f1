---
# In a file of its own, because a skipped task would overwrite preflight's result.
- name: Check the host
  horaedb.cluster.host_check:
  register: preflight_host
