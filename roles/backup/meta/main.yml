---
galaxy_info:
  author: the horaedb.cluster authors
  description: Saves a cluster's rows and metadata with restic
  license: Apache-2.0
  min_ansible_version: "2.19"
  # Those of the lab, with which the tests run.
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
