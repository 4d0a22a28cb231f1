minor_changes:
  - playbooks - every play names its hosts and task files literally. The internal steps ``in_parallel`` and ``one_at_a_time`` are gone, and undocumented
    task files of the roles were merged. The proxies and the data nodes are installed in one play.
bugfixes:
  - site - in dynamic topology, all hosts now continue if the wait for the shards of new data nodes fails. Only the first host was restarted and tested.
