# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Clear a host after a failed first deployment. The cluster has no tables, but its metadata contain values that can't be changed.

No data is deleted.
"""

from __future__ import annotations

import os
import re
from typing import Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context, ProcedureFailed

UNITS = "/etc/systemd/system"
_SERVICES = ("horaedb-shard-keeper", "horaedb", "horaedb-data-keeper", "horaedb-meta-proxy", "horaemeta")
_ENTRIES = ("etcd", "etcd.log", "wal", "manifest", "store", "cache", "tracing", "node_addresses.json", "shard_keeper.prom")


def start_over(context: Context, paths: Sequence[str]) -> None:
    """Kill the daemons, and move their data in each of these directories to `replaced-<time>`."""
    context.changed = True
    name = context.clock().strftime("replaced-%Y%m%dT%H%M%SZ")
    for service in _SERVICES:
        unit = context.machine.read("%s/%s.service" % (UNITS, service))
        if unit is not None and context.may_change():
            _kill(context, service)
            # With this link, the daemon would refuse to start on its empty directory.
            for root in re.findall(r"^EnvironmentFile=(.*)/generations/", unit.decode(), re.MULTILINE):
                context.machine.remove(root + "/current")
    for path in paths:
        for entry in _ENTRIES:
            if os.path.exists(os.path.join(path, entry)) and context.may_change():
                os.makedirs(os.path.join(path, name), 0o700, exist_ok=True)
                os.rename(os.path.join(path, entry), os.path.join(path, name, entry))


def _kill(context: Context, service: str) -> None:
    """Stop a service at once. A member without a quorum would need 30 s."""
    context.machine.run(["systemctl", "stop", "--no-block", service])
    context.machine.run(["systemctl", "kill", "--signal=KILL", service])
    result = context.machine.run(["systemctl", "stop", service], 120)
    if result.rc != 0:
        raise ProcedureFailed("%s on %s can't be stopped: %s. Stop it, and run the same command again." % (service, context.host, result.output))
