---
# Bare hosts that another project's playbooks deploy with the installed collection. The tests do all of it.
platforms:
  - {name: keeper1, groups: [tsdb_meta]}
  - {name: keeper2, groups: [tsdb_meta]}
  - {name: keeper3, groups: [tsdb_meta]}
  - {name: store1, groups: [tsdb_data]}
  - {name: store2, groups: [tsdb_data]}
