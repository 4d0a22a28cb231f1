#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_member
short_description: "Internal: remove a member from HoraeMeta's member list, or add it again"
version_added: 0.6.0
description:
  - V(learner) removes the member and adds it without a vote. Then start it with an empty directory. V(voting) gives it its vote when it is in sync.
  - V(told) lists it with its address from O(topology). V(absent) removes it. A change that endangers the quorum is refused.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.cluster, horaedb.cluster.internal]
options:
  host: {description: "Inventory host of the member. With O(state=absent), the member's name.", type: str, required: true}
  state: {description: The step., type: str, choices: [learner, voting, told, absent], required: true}
  timeout: {description: "With O(state=voting), seconds to wait.", type: float, default: 90}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
kind: {description: "V(option), V(membership.refused) or V(call.*).", returned: failure, type: str}
joined: {description: "Whether O(host) was added as a learner (in check mode, would be).", returned: when O(state=learner), type: bool}
votes: {description: Whether O(host) is already a healthy member., returned: when O(state=learner), type: bool}
initial_cluster: {description: "With O(state=learner), the value of C(initial-cluster) for the start of HoraeMeta on O(host).", returned: success, type: str}
elapsed: {description: "With O(state=voting), seconds until the member had its vote.", returned: success, type: float}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of, wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.membership import Joined, Membership, MembershipRefused, remove


def main() -> None:
    module = AnsibleModule(
        argument_spec=dict(
            options.ARGUMENTS,
            host={"type": "str", "required": True},
            state={"type": "str", "choices": ["learner", "voting", "told", "absent"], "required": True},
            timeout={"type": "float", "default": 90},
        ),
        supports_check_mode=True,
    )
    params = module.params
    try:
        topology = options.topology_of(params)
        if params["state"] == "absent":
            removed = remove(topology, params["host"], params["request_timeout"], module.check_mode)
            module.exit_json(changed=removed, elapsed=0.0, initial_cluster="")
        membership = Membership(topology, params["host"], params["request_timeout"])
        if params["state"] == "told":
            changed = not membership.has_current_address()
            if changed and not module.check_mode:
                membership.update_address()
            module.exit_json(changed=changed, elapsed=0.0, initial_cluster="")
        if params["state"] == "learner":
            joined = membership.joined()
            changed = joined is Joined.NOT_YET
            if changed and not module.check_mode:
                membership.join()
            initial_cluster = membership.initial_cluster()
            module.exit_json(changed=changed, joined=changed, votes=joined is Joined.VOTING, elapsed=0.0, initial_cluster=initial_cluster)
        elapsed = 0.0 if module.check_mode else membership.promote(params["timeout"])
    except ValueError as error:
        module.fail_json(**wrong_option(error))
    except (CallFailed, MembershipRefused) as error:
        module.fail_json(**result_of(error))
    module.exit_json(changed=True, elapsed=round(elapsed, 1), initial_cluster="")


if __name__ == "__main__":
    main()
