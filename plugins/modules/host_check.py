#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: host_check
short_description: Checks a host with one shell command
version_added: 0.1.0
description:
  - Runs a single POSIX shell command on the host. It doesn't need Python, so it can detect that Python is missing.
  - Fails if commands don't run as root, if Python is missing or older than 3.8, or if systemd is missing or older than 247.
  - Returns whether there is data in the directories of the daemons that the inventory assigns to this host.
    M(horaedb.cluster.topology_check) needs this before members may be started.
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - horaedb.cluster.hosts
  - horaedb.cluster.attributes
  - horaedb.cluster.attributes.read_only
options:
  host:
    description:
      - Inventory host to check. Set C(delegate_to) to the same host.
      - The default is the host of the task.
    type: str
  packages:
    description: Whether to check that the packages which the roles install on this host are installed or available.
    type: bool
    default: false
    version_added: 0.6.0
attributes:
  action:
    description: Runs on the controller, with one command on the host.
    support: full
notes:
  - Caches, traces and empty files don't count as data.
seealso:
  - module: horaedb.cluster.topology_check
"""

EXAMPLES = r"""
- name: Check every host before the first one is changed
  hosts: horaemeta:horaedb
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check this host
      horaedb.cluster.host_check:
      register: looked

    - name: Show the result
      ansible.builtin.debug:
        msg: "systemd {{ looked.state.systemd }}, holds data: {{ looked.state.node_holds }}"
"""

RETURN = r"""
state:
  description: The state of the host, for the option C(states) of M(horaedb.cluster.topology_check), which takes it by host.
  returned: when the command ran
  type: dict
  contains:
    host:
      description: Inventory host.
      type: str
    uid:
      description: User ID of the commands.
      type: int
    architecture:
      description: Architecture of the machine as reported by the kernel, such as V(x86_64).
      type: str
    machine:
      description: The machine ID. Cloned disks have the same one.
      type: str
    boot:
      description: The boot ID. It is different on every machine.
      type: str
    systemd:
      description: Version of systemd. 0 if it is missing.
      type: int
    python:
      description: Major and minor version of the Python that Ansible would use. Empty if it is missing.
      type: list
      elements: int
    member_holds:
      description: Whether this HoraeMeta member's directory contains etcd data.
      type: bool
    member_id:
      description: The etcd member ID in that data. 0 if there is none.
      type: int
    node_holds:
      description: Whether the local directories of this HoraeDB node contain data. Remote storage isn't checked.
      type: bool
    packages:
      description: Missing packages that can't be installed, each with the reason. Empty unless O(packages) is true.
      type: dict
    access:
      description: Contains V(ufw), V(firewalld) and V(selinux) if they are active, and further words about the collection's own firewall rules.
      type: list
      elements: str
  sample:
    host: db1
    uid: 0
    architecture: x86_64
    machine: 4b1f6a0d6c5e4a0f9a3c2b7d8e9f0a1b
    boot: 0f9d1c52-8f0e-4f0b-9a5d-2f6c7f1f7f11
    systemd: 252
    python: [3, 11]
    member_holds: false
    member_id: 0
    node_holds: true
msg:
  description: The findings, one line each.
  returned: failure
  type: str
"""
