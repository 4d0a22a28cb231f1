#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: host_check
short_description: "Internal: check a host with one shell command"
version_added: 0.1.0
description:
  - Needs no Python on the host. Fails without root, Python 3.8 or systemd 247.
  - Reports whether the daemons' directories contain data. Caches, traces and empty files don't count.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.hosts, horaedb.cluster.internal]
options:
  topology: {description: "The cluster model, to read the state of the firewall too.", type: dict, version_added: 0.7.0}
  host: {description: "Inventory host to check, if the task is delegated to it.", type: str}
  packages: {description: Whether to check that the packages which the roles install on this host are installed or available., type: bool, default: false}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
state: {description: "The fields of the class C(HostState), for M(horaedb.cluster.topology_check).", returned: when the command ran, type: dict}
"""
