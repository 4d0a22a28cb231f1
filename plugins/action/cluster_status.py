# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read the cluster from the host of the task, and combine it with the state of the hosts."""

from __future__ import annotations

import json
import os
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.common import atomic_write
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import alerts, table
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.document import document
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.host_answers import collect_answers

# Seconds. An election takes up to 10 s. A member that doesn't answer after that hangs.
SETTLE = 12
# Number of journal entries in the output.
SHOWN = 10


class ActionModule(ActionBase):
    """Only reads, so check mode makes no difference."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        variables = task_vars or {}
        own_options = {"looked": {"type": "str", "required": True}, "dest": {"type": "path"}, "monitoring": {"type": "dict"}}
        _validation, args = self.validate_argument_spec({**options.ARGUMENTS, **own_options})
        try:
            topology = options.topology_of(args)
        except ValueError as error:
            return dict(result, failed=True, msg=str(error))
        survey = collect_answers(topology, variables["hostvars"], variables["ansible_play_hosts_all"], args["looked"])
        request = {"topology": survey.in_use.to_dict(), "request_timeout": args["request_timeout"], "settle": SETTLE, "journal": SHOWN}
        info = self._execute_module("horaedb.cluster.cluster_info", request, task_vars=variables)
        if "observation" not in info:
            return dict(result, **info)
        now = journal.now()
        monitoring = alerts.describe(**args["monitoring"]) if args["monitoring"] else None
        status = document(survey.in_use, info, survey.looks, now, survey.drift, [*survey.open_ports, *alerts.findings(monitoring)])
        status["monitoring"] = monitoring
        if args["dest"]:
            # Resolve the path from the operator's working directory. Replace the file atomically, because a program may be reading it.
            path = os.path.join(os.environ.get("PWD", ""), args["dest"])
            try:
                with atomic_write.replacing(path) as stream:
                    stream.write(json.dumps(status, indent=2).encode())
            except OSError as error:
                return dict(result, failed=True, msg="%s can't be written: %s" % (path, error.strerror))
        return dict(result, changed=False, status=status, text="\n".join(table.lines(status, now)))
