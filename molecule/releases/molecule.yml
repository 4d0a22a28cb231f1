---
# One host for each earlier release. The tests deploy it with the code of that release, taken from the history of this repository.
platforms:
  - {name: release-0-4-0}
  - {name: release-0-5-0}
  - {name: release-0-5-0-access}
  - {name: release-0-6-0}
  - {name: release-0-6-0-node}
