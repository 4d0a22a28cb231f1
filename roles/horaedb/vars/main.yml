---
# The option `state` of the module `daemon`. Callers of converge.yml also set staged, stopped or absent.
__horaedb_state: started
