---
DOCUMENTATION:
  name: without_secrets
  short_description: A text with its secrets masked
  version_added: 0.6.0
  author: the horaedb.cluster authors (@horaedb)
  description:
    - Masks the value of every key that sounds secret, such as C(key_secret) and C(password), as configurations and logs write it, and the login in a URL.
  positional: variables
  options:
    _input:
      description: The text.
      type: str
      required: true
    variables:
      description: Values of variables. The texts of their keys that sound secret are masked wherever they stand.
      type: raw
      default: []

EXAMPLES: |
  - name: Show the end of a log
    ansible.builtin.debug:
      msg: "{{ report.stdout | horaedb.cluster.without_secrets([horaedb_object_store]) }}"

RETURN:
  _value:
    description: The text without them.
    type: str
