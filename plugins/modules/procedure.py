#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: procedure
short_description: "Internal: run a procedure of the roles on one host"
version_added: 0.6.0
description:
  - Runs one function of C(plugins/module_utils/procedures). Every procedure can be repeated after an interruption.
  - The action plugin sets all options except O(name), O(options) and the secrets from the results of the role preflight and of the daemons' roles.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.clock, horaedb.cluster.internal]
options:
  name: {description: Name of the function., type: str, required: true}
  options: {description: Arguments of the function., type: dict, default: {}}
  host: {description: The inventory host on which the module runs., type: str, required: true}
  topology: {description: The cluster model., type: dict, required: true}
  operation: {description: The operation that holds the lock., type: dict}
  context: {description: Further fields of the class C(Context)., type: dict, default: {}}
  login:
    description: A user of HoraeDB, to test moved tables.
    type: dict
    suboptions:
      username: {description: The name., type: str}
      password: {description: The password., type: str}
  transfer_key: {description: The key and the certificate for the move of a shard., type: str}
  restic_environment: {description: The variables of restic as JSON., type: str}
  progress: {description: The completed steps of an unfinished procedure., type: dict, default: {}}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
unfinished: {description: The options with which to resume the procedure., returned: if the procedure waits for a task on a member's host, type: dict}
hung: {description: Hosts of hung members., returned: with RV(unfinished), type: list, elements: str}
is_done: {description: An earlier run has replaced the data of the data node., returned: by the checks of a lost disk, type: bool}
is_resumed: {description: An earlier run has begun the same recovery., returned: by the checks of a lost disk, type: bool}
shards: {description: The tables of each shard according to the log., returned: by C(read_logged_tables), type: dict}
again: {description: The progress with which the action plugin repeats the call., returned: during a long copy, type: dict}
packages: {description: Packages that the action plugin installs., returned: by C(find_programs), type: list, elements: str}
interrupted: {description: The hosts of an unfinished move., returned: by C(check_request), type: list, elements: str}
disk: {description: The sizes of the shards and the free space., returned: by C(measure_shards), type: dict}
moves: {description: The planned moves of shards., returned: by C(plan_moves), type: list, elements: dict}
hosts: {description: The sources and targets of these moves., returned: by C(plan_moves), type: list, elements: str}
notes: {description: The data node's notes about moved shards., returned: by C(read_move_notes), type: dict}
places: {description: The host of each moved shard., returned: by C(locate_moved_shards), type: dict}
copies: {description: The planned copies of shards as JSON., returned: by C(plan_recovery), type: list, elements: str}
key: {description: Identifies the request., returned: by C(plan_recovery), type: str}
absent: {description: The ids of tables that an archive lacks., returned: by C(fetch_shards), type: list, elements: int}
is_foreign: {description: The repository belongs to another cluster., returned: by C(open_repository), type: bool}
path: {description: The snapshot of the metadata., returned: by C(fetch_metadata), type: str}
former: {description: The daemon that was started by hand., returned: by C(resume_former) and C(examine_former), type: dict}
messages: {description: Information for the operator., returned: always, type: list, elements: str}
kind: {description: The kind of failure., returned: failure, type: str}
"""

from typing import Any, Dict, Mapping

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api.options import CLOCK
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure, result_of, wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures import registry
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.restart_data_node import MemberRestartNeeded
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import TargetHost


def run(context: Context, name: str, options: Mapping[str, Any]) -> Dict[str, Any]:
    try:
        return registry.procedure(name)(context, **options) or {}
    except Failure as failure:
        hung = failure.fields().get("hung", [])
        if isinstance(failure, MemberRestartNeeded) or (hung and not context.check_mode):
            return {"hung": hung, "unfinished": {"name": name, "options": options, "progress": context.progress}}
        return dict(result_of(failure), failed=True)
    except ValueError as error:
        return dict(wrong_option(error), failed=True)
    except OSError as error:
        return {"failed": True, "msg": "%s: %s. Correct this and run the same command again." % (error.filename or context.host, error.strerror)}


def main() -> None:
    module = AnsibleModule(
        argument_spec=dict(
            CLOCK,
            name={"type": "str", "required": True},
            options={"type": "dict", "default": {}},
            host={"type": "str", "required": True},
            topology={"type": "dict", "required": True},
            operation={"type": "dict"},
            context={"type": "dict", "default": {}},
            login={"type": "dict", "options": {"username": {"type": "str"}, "password": {"type": "str", "no_log": True}}},
            transfer_key={"type": "str", "no_log": True},
            restic_environment={"type": "str", "no_log": True},
            progress={"type": "dict", "default": {}},
        ),
        supports_check_mode=True,
    )
    params = module.params
    user = params["login"] or {}
    context = Context(
        Topology.from_dict(params["topology"]),
        params["host"],
        TargetHost(module),
        module.check_mode,
        journal.Operation.from_dict(params["operation"]) if params["operation"] else None,
        journal.clock(params["now"]),
        login=(user["username"], user["password"] or "") if user.get("username") else None,
        transfer_key=params["transfer_key"] or "",
        restic_environment=params["restic_environment"] or "",
        progress=params["progress"],
        **params["context"],
    )
    result = run(context, params["name"], params["options"])
    for warning in context.warnings:
        module.warn(warning)
    finish = module.fail_json if result.pop("failed", False) else module.exit_json
    finish(changed=context.changed, daemons=context.daemons, messages=context.messages, **result)


if __name__ == "__main__":
    main()
