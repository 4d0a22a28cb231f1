---
DOCUMENTATION:
  name: site_plan
  short_description: "Internal: the text of plan.yml"
  version_added: 0.6.0
  description: Describes the results that the roles registered in check mode.
