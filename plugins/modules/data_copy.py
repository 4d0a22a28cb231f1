#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: data_copy
short_description: Saves or restores the data of a stopped data node
version_added: 0.6.0
description:
  - With local storage, a data node's disk has the only copy of its rows. This module saves another copy. HoraeDB must already be stopped.
  - The archive is a tar file, compressed with zstd if the host has it and with gzip otherwise. Its SHA-256 digest is in a file beside it.
author:
  - the horaedb.cluster authors (@horaedb)
options:
  state:
    description:
      - V(held) keeps the current state of the directories in a subdirectory C(.held-data). This is quick for any amount of data, because files that
        HoraeDB never changes only get a hard link. If the disk has no space for copies of the other files, it writes the archive immediately.
      - V(saved) writes an archive. With O(held=true) it archives the kept state, and HoraeDB may run.
      - V(released) deletes the kept state without writing an archive.
      - V(verified) reads the whole archive and compares its digest.
      - V(restored) verifies the archive and restores it. The previous data is moved to a subdirectory C(replaced-) followed by O(time).
    type: str
    choices: [held, saved, released, verified, restored]
    required: true
  paths:
    description:
      - The node's data directories. One of them may have moved since the archive was made.
    type: list
    elements: path
    default: []
  held:
    description: With O(state=saved), archive the state kept by O(state=held), and delete that state afterwards, even after a failure.
    type: bool
    default: false
  archive:
    description:
      - Path of the archive. Required except with O(state=released). With O(state=held) and O(state=saved), give it without a suffix. The module adds the suffix
        of the compression.
    type: path
  user:
    description: With O(state=restored), the owner of the files.
    type: str
    default: horaedb
  root:
    description: HoraeDB's install directory. A lock there prevents other runs from starting HoraeDB in the meantime.
    type: path
    default: /opt/horaedb
  time:
    description: With O(state=restored), the suffix of the directory for the previous data.
    type: str
  same_disk:
    description: With O(state=held) and O(state=saved), allow an archive on the system disk or the data disk.
    type: bool
    default: false
extends_documentation_fragment:
  - horaedb.cluster.attributes
attributes:
  check_mode:
    description: Runs the checks, also while HoraeDB is running, and verifies the archive of a restore.
    support: full
  idempotent:
    description: Each execution saves, or restores, again.
    support: none
seealso:
  - module: horaedb.cluster.node_downtime
  - module: horaedb.cluster.meta_snapshot
"""

EXAMPLES = r"""
- name: Copy the data of a stopped data node
  horaedb.cluster.data_copy:
    state: saved
    paths: [/var/lib/horaedb]
    archive: /mnt/backups/db1-20261218

- name: Keep the state for an archive that is written while the node runs again
  horaedb.cluster.data_copy:
    state: held
    paths: [/var/lib/horaedb]
    archive: /mnt/backups/db1-20261218
"""

RETURN = r"""
kind:
  description: The kind of failure, for programs. V(copy.refused), or V(data.busy) while an interrupted run is still working. C(msg) has the text.
  returned: failure
  type: str
archive:
  description: Path of the archive. V(null) in check mode, and with O(state=held) if the archive isn't written yet.
  returned: success
  type: str
size:
  description: With O(state=saved), size of the archive in bytes.
  returned: success
  type: int
held:
  description: With O(state=held), the directories whose state is kept. Empty if the archive was written immediately.
  returned: success
  type: list
  elements: path
replaced:
  description: With O(state=restored), path of the previous data. Empty if there was none.
  returned: success
  type: str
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
