---
# The option `state` of the module `daemon`. Callers of converge.yml also set staged, stopped or absent.
__horaedb_state: started
# During a takeover, the data directory and the path of the configuration still belong to the former daemon.
__horaedb_beside_former: false
