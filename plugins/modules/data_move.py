#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: data_move
short_description: Moves a stopped daemon's data to other directories or to another user
version_added: 0.6.0
description:
  - The daemon must already be stopped, except with O(ahead).
  - Copies the files, compares their digests, and keeps the old directories. After an interruption, run it again.
author:
  - the horaedb.cluster authors (@horaedb)
options:
  directories:
    description: The directories to move, as returned in RV(horaedb.cluster.topology_check#module:moving).
    type: list
    elements: dict
    default: []
    suboptions:
      source:
        description: Current directory.
        type: path
        required: true
      target:
        description: New directory. It must be empty, and is created if it doesn't exist.
        type: path
        required: true
  paths:
    description: Files and directories whose owner becomes O(user).
    type: list
    elements: path
    default: []
  user:
    description: The new owner. The user and a group with the same name must exist.
    type: str
    required: true
  ahead:
    description:
      - Copy only the files that the running daemon never changes, which are most of a data node's data. Owners don't change.
      - Call the module again without this option after the daemon was stopped. It copies the rest.
    type: bool
    default: false
  root:
    description: The daemon's install directory. A lock there prevents other runs from starting the daemon in the meantime.
    type: path
    required: true
extends_documentation_fragment:
  - horaedb.cluster.attributes
attributes:
  check_mode:
    description: Runs the checks, also while the daemon is running, and reports whether there is data to move.
    support: full
  idempotent:
    description: A completed copy isn't repeated.
    support: full
seealso:
  - module: horaedb.cluster.data_copy
  - module: horaedb.cluster.node_downtime
"""

EXAMPLES = r"""
- name: Move the data to another disk
  horaedb.cluster.data_move:
    directories:
      - source: /var/lib/horaedb
        target: /srv/horaedb
    paths: [/srv/horaedb]
    user: horaedb
    root: /opt/horaedb
"""

RETURN = r"""
left:
  description: The old directories, except those that contain one of O(paths).
  returned: success
  type: list
  elements: str
kind:
  description: The kind of failure, for programs. V(move.refused), or V(data.busy) while an interrupted run is still working. C(msg) has the text.
  returned: failure
  type: str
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
