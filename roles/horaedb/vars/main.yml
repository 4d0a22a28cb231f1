---
# The option `state` of the module `daemon`. stage.yml, stop.yml and remove.yml set other values.
__horaedb_state: started
