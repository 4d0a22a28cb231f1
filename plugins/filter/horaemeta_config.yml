---
DOCUMENTATION:
  name: horaemeta_config
  short_description: "Internal: the configuration of a member"
  version_added: 0.1.0
  description: Returns the keys of HoraeMeta's file, including those whose upstream defaults don't work in a deployment.
