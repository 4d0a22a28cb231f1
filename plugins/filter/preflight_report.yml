---
DOCUMENTATION:
  name: preflight_report
  short_description: "Internal: the report of preflight.yml"
  version_added: 0.6.0
  description: Returns C(text), C(findings) and C(passed).
