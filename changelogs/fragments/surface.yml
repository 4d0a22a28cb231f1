minor_changes:
  - docs/reference.md lists the supported plugins, and each supported module has a complete playbook as its example. The other modules, filters and lookups are
    marked as internal, and keep working.
  - meta_snapshot - also returns ``keys`` as ``key_count``, which Jinja can read with a dot.
deprecated_features:
  - cluster - the playbooks can't operate an additional cluster. Deploy separate members for each cluster.
  - data_move - use the playbook ``horaedb.cluster.move``.
  - The filters ``daemons_in_use``, ``roll_order`` and ``storage_hosts``. docs/reference.md lists the alternatives.
