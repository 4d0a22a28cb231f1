#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: data_move
short_description: "Deprecated: move a stopped daemon's data to other directories or to another user"
version_added: 0.6.0
description:
  - Copies the files, compares their digests, and keeps the old directories. After an interruption, run it again.
deprecated:
  removed_in: 2.0.0
  why: The roles no longer use it.
  alternative: The playbook C(horaedb.cluster.move).
author: the horaedb.cluster authors (@horaedb)
options:
  directories:
    description: The directories to move.
    type: list
    elements: dict
    default: []
    suboptions:
      source: {description: Current directory., type: path, required: true}
      target: {description: New directory. It must be empty or missing., type: path, required: true}
  paths: {description: Files and directories whose owner becomes O(user)., type: list, elements: path, default: []}
  user: {description: The new owner., type: str, required: true}
  ahead: {description: Copy only the files that the running daemon never changes., type: bool, default: false}
  root: {description: Install directory. Its lock prevents other runs from starting the daemon., type: path, required: true}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
left: {description: "The old directories, except those that contain one of O(paths).", returned: success, type: list, elements: str}
kind: {description: V(move.refused) or V(data.busy)., returned: failure, type: str}
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure, result_of
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_move, work_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.service.lock import locked


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "directories": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {"source": {"type": "path", "required": True}, "target": {"type": "path", "required": True}},
            },
            "paths": {"type": "list", "elements": "path", "default": []},
            "user": {"type": "str", "required": True},
            "ahead": {"type": "bool", "default": False},
            "root": {"type": "path", "required": True},
        },
        supports_check_mode=True,
    )
    params = module.params
    try:
        moves = [(directory["source"], directory["target"]) for directory in params["directories"]]
        data_move.refuse(moves)
        left = data_move.unused(moves, params["paths"])
        if module.check_mode:
            module.exit_json(changed=bool(moves), left=left)
        with work_lock.locked():
            if params["ahead"]:
                module.exit_json(changed=data_move.copy_ahead(moves), left=left)
            with locked(os.path.join(params["root"], ".lock"), work_lock.TIMEOUT, create=False):
                moved = data_move.move(moves)
                owner_changed = data_move.change_owner(params["paths"], params["user"])
    except Failure as error:
        module.fail_json(**result_of(error))
    except OSError as error:
        # The error of a write without free space contains no file name.
        module.fail_json(msg="%s: %s" % (error.filename or " or ".join(directory["target"] for directory in params["directories"]), error.strerror))
    except KeyError:
        module.fail_json(msg="there is no user %s" % params["user"])
    module.exit_json(changed=moved or owner_changed, left=left)


if __name__ == "__main__":
    main()
