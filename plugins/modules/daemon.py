#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: daemon
short_description: "Internal: install, start, restart or remove one daemon in one transaction"
version_added: 0.1.0
description:
  - Program, configuration, environment and unit form a generation, which is staged, tested on the host, and activated by replacing the unit file.
  - If the service doesn't get ready, the previous generation is restored. The next run completes an interrupted run. Requires root and systemd.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.daemon, horaedb.cluster.internal]
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
kind: {description: V(daemon.refused) or V(daemon.rolled_back)., returned: failure, type: str}
generation: {description: "Name of the desired generation, a digest.", returned: always, type: str}
running: {description: Generation of the process. V(unknown) if another unit started it., returned: always, type: str}
current: {description: Generation that was ready last., returned: always, type: str}
previous: {description: Generation before RV(current)., returned: always, type: str}
staged: {description: Generation that the next restart activates., returned: always, type: str}
differs: {description: The parts in which RV(current) differs from the desired generation., returned: success, type: list, elements: str}
damaged: {description: Whether a file or the image of the desired generation is missing or was changed on the host., returned: success, type: bool}
stale: {description: Whether the running process needs a restart to reach the desired state., returned: always, type: bool}
started: {description: Whether this run started the service., returned: always, type: bool}
restarted: {description: Whether this run restarted the process., returned: always, type: bool}
rolled_back: {description: Whether the previous generation is ready again. V(null) without a rollback., returned: always, type: bool}
version: {description: Version that the binary reports., returned: always, type: str}
before: {description: C(generation) and C(version) that were in use before this run., returned: always, type: dict}
after: {description: C(generation) and C(version) that are in use now., returned: always, type: dict}
kept:
  description: Directories that stay, because they have other files or existed before.
  returned: "with O(state=absent), except in check mode"
  type: list
  elements: str
steps: {description: "The steps that were taken, or in check mode would be taken, as texts.", returned: always, type: list, elements: str}
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of
from ansible_collections.horaedb.cluster.plugins.module_utils.service import lock, options, run, spec
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import TargetHost


def main() -> None:
    required = ("user", "group", "unit")
    module = AnsibleModule(
        argument_spec=options.argument_spec(),
        supports_check_mode=True,
        required_if=[("state", state, required) for state in ("staged", "started", "restarted")],
    )
    result = {}
    try:
        result = locked_run(module)
    except spec.Refused as refused:
        result.update(result_of(refused), failed=True)
    except OSError as error:
        location = error.filename or "the host"
        result.update(failed=True, msg="%s: %s. The previous version is still in place. Run the same command again." % (location, error.strerror))
    # Ansible's default result contains every option, including the configurations.
    result["invocation"] = {}
    if result.get("failed"):
        module.fail_json(**result)
    module.exit_json(**result)


def locked_run(module: AnsibleModule) -> dict:
    if os.geteuid() != 0:
        raise spec.Refused("the daemon can only be managed by root: set become to true for this host.")
    params = module.params
    lock_path = spec.Layout(params["name"], spec.root_of(params)).lock
    create = not module.check_mode and params["state"] not in ("stopped", "absent")
    with lock.locked(lock_path, params["lock_timeout"], create=create, trace=not module.check_mode):
        return run.run(TargetHost(module), params, module.check_mode, module._diff)


if __name__ == "__main__":
    main()
