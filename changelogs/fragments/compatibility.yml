minor_changes:
  - ansible-core 2.20 and 2.21 are supported, with Python 3.12 on the controller and 3.9 on the hosts.
breaking_changes:
  - topology_check - the MySQL and PostgreSQL ports of a data node are only in ``ports``.
deprecated_features:
  - topology_check - the option ``operation``. Use ``horaedb.cluster.operation`` with ``state=begun``, and the option ``acquired_lock``.
  - role operation - ``tasks_from`` ``finish``. Use ``release_lock``.
removed_features:
  - ansible-core 2.17 and 2.18 are no longer supported.
bugfixes:
  - Inputs that begin with ``horae_``, the role ``guard``, and the other names of release 0.4.0 work again. A warning shows the current name of an input.
