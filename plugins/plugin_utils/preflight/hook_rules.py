# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Check the operator's hooks in advance. An operation would load them only after it has restarted a host."""

from __future__ import annotations

import os
from collections.abc import Sequence

from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Faults, Finding, rule
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import Variables

HOOKS = "horaedb_cluster_hooks"


@rule("value.hook")
def unfit_hook(hosts: Sequence[str], name: str, path: str, expected: str) -> Faults:
    yield hosts, "%s.%s is %s, which is not %s." % (HOOKS, name, path, expected), "Correct the path or the file."


def problems(read: Variables, hosts: Sequence[str]) -> list[Finding]:
    files: dict[tuple[str, str], list[str]] = {}
    for host in hosts:
        hooks = read.of(host, {HOOKS: None})[HOOKS]
        # The argument spec refuses other types.
        for name, path in hooks.items() if isinstance(hooks, dict) else ():
            if isinstance(path, str):
                files.setdefault((name, path), []).append(host)
    requirements = {(name, path): _unmet_requirement(path, read.loader) for name, path in files}
    return [finding for (name, path), expected in requirements.items() if expected for finding in unfit_hook(files[name, path], name, path, expected)]


def _unmet_requirement(path: str, loader: DataLoader) -> str:
    """Return the requirement that the file doesn't meet, or an empty text for a task file."""
    resolved = loader.path_dwim(path)
    if not os.path.isfile(resolved):
        return "a file on the controller"
    try:
        tasks = loader.load_from_file(resolved)
    except AnsibleError as error:
        line = getattr(error.obj, "line_num", None)
        return "valid YAML%s" % (" (line %s)" % line if line else "")
    return "" if tasks is None or isinstance(tasks, list) else "a list of tasks"
