---
DOCUMENTATION:
  name: to_toml
  short_description: "Internal: a dictionary as TOML"
  version_added: 0.1.0
  description: Needs the library tomli-w on the controller. Refuses null, which TOML doesn't have.
