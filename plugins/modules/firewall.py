#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: firewall
short_description: "Internal: apply the firewall rules of a host"
version_added: 0.6.0
description:
  - Closes ports to other sources with the nftables table C(inet horaedb_cluster), and opens them in firewalld and ufw. See docs/security.md.
  - Without O(rules), the action plugin derives the options from the inventory and from earlier tasks of the role C(horaedb.cluster.access).
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.internal]
options:
  state: {description: "V(extended) also keeps the former rules, while daemons move.", type: str, choices: [present, extended, absent], default: present}
  rules:
    description: The ports and their sources.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: "Name of the rule, in lower-case letters.", type: str, required: true}
      ports: {description: TCP ports., type: list, elements: int, required: true}
      hosts: {description: Keys of O(addresses) that may connect., type: list, elements: str, default: []}
      networks: {description: Other IP addresses and networks that may connect., type: list, elements: str, default: []}
      public: {description: Whether the table admits every source. This opens nothing in firewalld and ufw., type: bool, default: false}
      essential: {description: Whether to refuse a new table that would cut an open connection to these ports., type: bool, default: false}
  addresses: {description: Inventory host to the list of its IPv4 addresses and names., type: dict, default: {}}
  excluded: {description: Keys of O(addresses) that also keep their former addresses., type: list, elements: str, default: []}
  own_addresses: {description: "This host's source addresses, to detect a new address later.", type: list, elements: str, default: []}
  table: {description: Whether to close the ports. V(false) removes the table., type: bool, default: true}
  open_ports: {description: Whether to open the ports in firewalld and ufw., type: bool, default: true}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
steps: {description: The changed files and the commands., returned: success, type: list, elements: str}
has_former_rules:
  description: Whether O(state=extended) has kept a source or a port that O(state=present) would remove.
  returned: unless O(state=absent)
  type: bool
opens: {description: Whether the change may admit connections that were blocked before., returned: unless O(state=absent), type: bool}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall import apply
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.changes import Changes, FirewallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import TargetHost


def main() -> None:
    texts = {"type": "list", "elements": "str", "default": []}
    rule = {
        "name": {"type": "str", "required": True},
        "ports": {"type": "list", "elements": "int", "required": True},
        "hosts": texts,
        "networks": texts,
        "public": {"type": "bool", "default": False},
        "essential": {"type": "bool", "default": False},
    }
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["present", "extended", "absent"], "default": "present"},
            "rules": {"type": "list", "elements": "dict", "default": [], "options": rule},
            "addresses": {"type": "dict", "default": {}},
            "excluded": texts,
            "own_addresses": texts,
            "table": {"type": "bool", "default": True},
            "open_ports": {"type": "bool", "default": True},
        },
        supports_check_mode=True,
    )
    changes = Changes(TargetHost(module), module.check_mode)
    if apply.needs_nft(changes.host, module.params) and not module.check_mode:
        # The action plugin installs the package and runs the module again.
        module.exit_json(changed=False, needs_package=True)
    try:
        result = apply.remove_rules(changes) if module.params["state"] == "absent" else apply.apply_rules(changes, module.params)
    except FirewallFailed as error:
        module.fail_json(changed=bool(changes.steps), **result_of(error))
    for warning in changes.warnings:
        module.warn(warning)
    module.exit_json(changed=bool(changes.steps), steps=changes.steps, diff=changes.diff, **result)


if __name__ == "__main__":
    main()
