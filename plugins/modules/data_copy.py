#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: data_copy
short_description: "Internal: save or restore the data of a stopped data node"
version_added: 0.6.0
description:
  - V(held) keeps the current files in C(.held-data), so that V(saved) with O(held) can archive them while HoraeDB runs. V(released) deletes them.
  - V(verified) compares the archive's digest. V(restored) also moves the previous data to C(replaced-) followed by O(time), and unpacks the archive.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.internal]
options:
  state: {description: The step., type: str, choices: [held, saved, released, verified, restored], required: true}
  paths: {description: The node's data directories., type: list, elements: path, default: []}
  held: {description: "Archive the kept files, and delete them afterwards, even after a failure.", type: bool, default: false}
  archive: {description: Path of the archive. The module adds the suffix to a new one., type: path}
  user: {description: "With O(state=restored), the owner of the files.", type: str, default: horaedb}
  root: {description: Install directory. Its lock prevents other runs from starting HoraeDB., type: path, default: /opt/horaedb}
  time: {description: "With O(state=restored), the suffix of the directory for the previous data.", type: str}
  same_disk: {description: "With O(state=held) and O(state=saved), allow an archive on the system disk or the data disk.", type: bool, default: false}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
kind: {description: V(copy.refused) or V(data.busy)., returned: failure, type: str}
archive: {description: Path of the archive., returned: success, type: str}
size: {description: "With O(state=saved), size of the archive in bytes.", returned: success, type: int}
held: {description: "With O(state=held), the directories whose state is kept.", returned: success, type: list, elements: path}
replaced: {description: "With O(state=restored), path of the previous data.", returned: success, type: str}
"""

import contextlib
import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure, result_of
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_copy, work_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.service.lock import locked


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["held", "saved", "released", "verified", "restored"], "required": True},
            "paths": {"type": "list", "elements": "path", "default": []},
            "held": {"type": "bool", "default": False},
            "archive": {"type": "path"},
            "user": {"type": "str", "default": "horaedb"},
            "root": {"type": "path", "default": "/opt/horaedb"},
            "time": {"type": "str"},
            "same_disk": {"type": "bool", "default": False},
        },
        required_if=[
            ("state", "held", ["paths", "archive"]),
            ("state", "saved", ["paths", "archive"]),
            ("state", "released", ["paths"]),
            ("state", "verified", ["archive"]),
            ("state", "restored", ["paths", "archive", "time"]),
        ],
        supports_check_mode=True,
    )
    params = module.params
    state, archive = params["state"], params["archive"]
    stopped = state not in ("released", "verified") and not params["held"] and not module.check_mode
    daemon_lock = locked(os.path.join(params["root"], ".lock"), work_lock.TIMEOUT, create=False) if stopped else contextlib.nullcontext()
    try:
        with work_lock.locked(create=not module.check_mode), daemon_lock:
            if state in ("held", "saved"):
                if module.check_mode or state == "held":
                    data_copy.refuse(params["paths"], os.path.dirname(archive), params["same_disk"])
                if module.check_mode or (state == "held" and data_copy.hold(params["paths"])):
                    module.exit_json(changed=True, archive=None, size=0, replaced="", held=[] if module.check_mode else params["paths"])
                archive, size = data_copy.save(params["paths"], *os.path.split(archive), params["held"], params["same_disk"])
                module.exit_json(changed=True, archive=archive, size=size, replaced="", held=[])
            if state == "released":
                module.exit_json(changed=data_copy.release(params["paths"], module.check_mode), archive=None, size=0, replaced="", held=[])
            if state == "verified" or module.check_mode:
                data_copy.refuse_mounts(params["paths"])
                data_copy.verify(archive, params["paths"])
                module.exit_json(changed=state == "restored", archive=archive, size=0, replaced="", held=[])
            replaced = data_copy.restore(archive, params["paths"], params["user"], params["time"])
    except Failure as error:
        module.fail_json(**result_of(error))
    except OSError as error:
        # The error of a write without free space contains no file name.
        module.fail_json(msg="%s: %s" % (error.filename or archive, error.strerror))
    module.exit_json(changed=True, archive=archive, size=0, replaced=replaced, held=[])


if __name__ == "__main__":
    main()
