# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Common options of the modules that read a cluster."""

from __future__ import annotations

from typing import Any, Dict, Mapping

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology

# Documented in doc_fragments/cluster.py.
ARGUMENTS: Dict[str, Dict[str, Any]] = {
    "topology": {"type": "dict", "required": True},
    "request_timeout": {"type": "float", "default": REQUEST_TIMEOUT},
}
# Options of the module cluster_info, documented there.
READ_ARGUMENTS: Dict[str, Dict[str, Any]] = {**ARGUMENTS, "settle": {"type": "float", "default": 0}, "journal": {"type": "int", "default": 0}}
# Documented in doc_fragments/clock.py, read by journal.clock().
CLOCK: Dict[str, Dict[str, Any]] = {"now": {"type": "str"}}


def topology_of(params: Mapping[str, Any]) -> Topology:
    """Return the option `topology`. Raises ValueError with a message for operators."""
    if params["request_timeout"] <= 0:
        raise ValueError("request_timeout has to be more than 0 seconds")
    try:
        return Topology.from_dict(params["topology"])
    except (AttributeError, KeyError, TypeError, ValueError) as error:
        raise ValueError(
            "option topology isn't what horaedb.cluster.topology_check returns as `topology` (%s: %s): pass on its registered result"
            % (type(error).__name__, error)
        ) from None
