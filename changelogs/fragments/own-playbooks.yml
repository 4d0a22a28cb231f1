minor_changes:
  - Your own playbook can end with an import of ``horaedb.cluster.site``, which applies, tests and records the changes with the variables of your plays.
  - A run is refused if it lacks variables that a playbook has deployed. Move them to ``group_vars``, or pass them with ``-e``.
  - callback brief - prints no skipped tasks and no plays without hosts.
  - The roles report changes that they have only staged.
bugfixes:
  - The roles check and use variables of a play, of a role's call and of a wrapper role, which they ignored after the first role.
  - Imported playbooks take ``become``, ``become_method`` and ``remote_user`` from the plays that ran the roles.
  - A run on two clusters of one inventory is refused. It handled only one of them.
  - role horaemeta - refuses ``serial`` at once if the members have no quorum.
  - Preflight prints a refusal once.
