# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The records of each data node's last verified backup of rows, in the cluster's own etcd. The keepers report their age."""

from __future__ import annotations

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Patience, through_any
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology


def prefix(cluster: str) -> str:
    """Return the start of the keys. Each ends with an inventory host, and its value is a time in the journal's format."""
    return "/ansible/horaedb.cluster/%s/data-backups/" % cluster


def write(topology: Topology, host: str, at: str) -> None:
    """Record a backup. Raises CallFailed."""
    through_any(topology, REQUEST_TIMEOUT, lambda etcd: etcd.put(prefix(topology.cluster) + host, at), Patience())
