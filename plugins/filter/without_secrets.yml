---
DOCUMENTATION:
  name: without_secrets
  short_description: "Internal: a text with masked secrets"
  version_added: 0.6.0
  description: Masks logins in URLs and the values of keys with secret names, including those of the variables in its argument.
