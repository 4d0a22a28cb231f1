#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_info
short_description: "Internal: read the state of a cluster"
version_added: 0.1.0
description:
  - Queries all daemons at the same time, and doesn't fail if one is down. Use M(horaedb.cluster.cluster_status) instead.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.cluster, horaedb.cluster.internal]
options:
  settle: {description: Seconds to wait while a quorum answers but has no common leader., type: float, default: 0}
  journal: {description: "Number of recent operations to read. With 0, RV(operation), RV(snapshot) and RV(schedule) are V(null).", type: int, default: 0}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
kind: {description: V(option)., returned: failure, type: str}
observation: {description: The fields of the class C(Observation)., returned: always, type: dict}
summary: {description: "The result of C(health/summary.py), such as C(healthy), C(problems) and C(endpoint).", returned: always, type: dict}
lines: {description: The state of the cluster as text., returned: always, type: list, elements: str}
operation: {description: "The running operation, which holds the cluster's lock.", returned: always, type: dict}
journal:
  description: The last operations, newest last, with C(operation), C(result), C(message), C(steps), C(before) and C(after).
  returned: always
  type: list
  elements: dict
snapshot: {description: "The last snapshot of HoraeMeta's metadata, with C(at), C(host) and C(size) in bytes.", returned: always, type: dict}
schedule: {description: The state of the leader's scheduler., returned: always, type: dict}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.verification.cluster_info import cluster_info


def main() -> None:
    module = AnsibleModule(argument_spec=options.READ_ARGUMENTS, supports_check_mode=True)
    try:
        module.exit_json(**cluster_info(module.params))
    except ValueError as error:
        module.fail_json(**wrong_option(error))


if __name__ == "__main__":
    main()
