---
DOCUMENTATION:
  name: storage_hosts
  short_description: "Deprecated: the hosts that test the remote storage"
  version_added: 0.3.0
  description: Returns the hosts that preflight has validated, if any data node has remote storage.
  deprecated:
    removed_in: 2.0.0
    why: The playbooks no longer use it.
    alternative: The role C(horaedb.cluster.preflight), which tests the storage.
