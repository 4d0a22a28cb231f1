---
# The variables of a running cluster get new values, with site.yml or move.yml. The tests deploy it.
scenario: {name: changes}
