---
DOCUMENTATION:
  name: status_page
  short_description: "Internal: the state of a cluster as HTML"
  version_added: 0.6.0
  description: Converts RV(horaedb.cluster.cluster_status#module:status) to a page that needs no other files and no network.
