#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: connection_check
short_description: "Internal: test the connections between the hosts before the daemons are installed"
version_added: 0.6.0
description:
  - Run it on all hosts with O(state=listening), which holds the daemons' free ports in the background, then with O(state=connected).
  - Without O(state) it runs both parts, and C(forks) must be at least the number of hosts.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.internal]
options:
  topology: {description: The cluster model., type: dict, required: true}
  host: {description: Inventory name of this host., type: str, required: true}
  state: {description: The part of the test., type: str, choices: [listening, connected, addresses]}
  callers: {description: Inventory hosts that will connect to this host., type: list, elements: str, default: []}
  held: {description: "RV(held) by host. At other ports a refused connection is a success, because a daemon may be stopped.", type: dict, default: {}}
  running: {description: "Hosts with running daemons, where a refused connection is a failure.", type: list, elements: str, default: []}
  timeout: {description: Seconds for the test if O(state) isn't set., type: float, default: 10}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
tried: {description: Number of connections that were tested., returned: with O(state=connected), type: int}
unreached: {description: The connections that failed., returned: with O(state=connected), type: list, elements: dict}
address: {description: The address from which this host sends to the others., returned: with O(state=connected), type: str}
addresses: {description: All addresses from which this host sends to the others., returned: with O(state=addresses), type: list, elements: str}
held: {description: Ports that the background process holds., returned: with O(state=listening), type: list, elements: int}
taken: {description: The process on each port that another program uses., returned: with O(state=listening), type: dict}
"""
