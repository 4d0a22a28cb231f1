#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: connection_check
short_description: Tests the connections between the hosts of a cluster before the daemons are installed
version_added: 0.6.0
description:
  - Runs on all hosts with O(state=listening) first, and then with O(state=connected). The hosts needn't run at the same time.
  - With O(state=listening) a background process holds the free ports of this host's daemons until all O(callers) have connected, or until ten
    seconds have passed without a connection.
  - With O(state=connected) this host connects to the daemons' ports on all hosts, including its own.
author:
  - the horaedb.cluster authors (@horaedb)
options:
  topology:
    description: The cluster, as returned in RV(horaedb.cluster.topology_check#module:topology).
    type: dict
    required: true
  host:
    description: Inventory name of this host.
    type: str
    required: true
  state:
    description:
      - Which half of the test to run. V(addresses) only returns RV(addresses).
      - Without it, the module runs both. Then it must run on all hosts at the same time, so C(forks) must be at least their number.
    type: str
    choices: [listening, connected, addresses]
  callers:
    description: Inventory hosts that will connect to this host. If the list is empty, no port is held. For O(state=listening).
    type: list
    elements: str
    default: []
  held:
    description:
      - RV(held) of each inventory host. For O(state=connected).
      - At all other ports a refused connection counts as success, because a daemon may be stopped.
    type: dict
    default: {}
  running:
    description: Inventory hosts whose daemons are running, so that a refused connection is a failure. For O(state=connected).
    type: list
    elements: str
    default: []
  timeout:
    description: Seconds for the test if O(state) isn't set.
    type: float
    default: 10
extends_documentation_fragment:
  - horaedb.cluster.attributes
  - horaedb.cluster.attributes.read_only
attributes:
  action:
    description: Runs on the controller, with one command on the host.
    support: full
seealso:
  - module: horaedb.cluster.host_check
"""

EXAMPLES = r"""
- name: Listen on the ports of the daemons
  horaedb.cluster.connection_check:
    state: listening
    topology: "{{ checked.topology }}"
    host: "{{ inventory_hostname }}"
    callers: "{{ ansible_play_hosts }}"
  register: listening

- name: Connect to all hosts
  horaedb.cluster.connection_check:
    state: connected
    topology: "{{ checked.topology }}"
    host: "{{ inventory_hostname }}"
    held: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['listening', 'held']))) }}"
  register: tested
"""

RETURN = r"""
tried:
  description: Number of connections that were tested.
  returned: with O(state=connected)
  type: int
  sample: 15
unreached:
  description: The connections that failed.
  returned: with O(state=connected)
  type: list
  elements: dict
  contains:
    host:
      description: Inventory host at the other end.
      type: str
    address:
      description: Its address.
      type: str
    port:
      description: Its port.
      type: int
    what:
      description: The service on that port.
      type: str
    variable:
      description: The variable that sets the address.
      type: str
    why:
      description: The error.
      type: str
address:
  description: The address from which this host sends to the others.
  returned: with O(state=connected)
  type: str
addresses:
  description: All addresses from which this host sends to the others.
  returned: with O(state=addresses)
  type: list
  elements: str
held:
  description: Ports that the background process holds.
  returned: with O(state=listening)
  type: list
  elements: int
taken:
  description: Ports of this host's daemons that another program uses, each with the number and name of its process.
  returned: with O(state=listening)
  type: dict
  sample: {"5440": "pid 812 (python3)"}
msg:
  description: The error.
  returned: failure
  type: str
"""
