# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The result of the module cluster_info. Don't import Ansible here: the import takes a host twice as long as reading the whole cluster."""

from __future__ import annotations

from typing import Any, Dict, Mapping

from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import settled
from ansible_collections.horaedb.cluster.plugins.module_utils.health.summary import summary
from ansible_collections.horaedb.cluster.plugins.module_utils.records import operation_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling import shard_schedule


def cluster_info(params: Mapping[str, Any]) -> Dict[str, Any]:
    """Return the state of the cluster. `params`: options.READ_ARGUMENTS. Raises ValueError for a wrong option, but never for a fault of the cluster."""
    topology = options.topology_of(params)
    timeout = params["request_timeout"]
    observation = settled(topology, timeout, params["settle"])
    result: Dict[str, Any] = {"operation": None, "journal": [], "snapshot": None, "schedule": None}
    if params["journal"] > 0:
        silent_hosts = [member.host for member in observation.members if not member.reachable]
        result = operation_lock.status(topology, timeout, params["journal"], silent_hosts)
        result["schedule"] = shard_schedule.at_work(topology, observation.leader, timeout)
    return {"changed": False, "observation": observation.to_dict(), "summary": summary(topology, observation), **result}
