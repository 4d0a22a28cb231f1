#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_status
short_description: Returns the state of a HoraeDB cluster
version_added: 0.6.0
description:
  - Returns the output of the playbook C(horaedb.cluster.status) as a document and as text. Queries all daemons, and evaluates their answers
    together with the services and disks of the hosts.
  - If the port, address or name of a daemon was changed in the inventory, the former one is used until the daemon's restart.
  - Doesn't fail if a daemon is down. Waits for an election for up to 12 seconds.
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - horaedb.cluster.cluster
  - horaedb.cluster.attributes
options:
  looked:
    description:
      - Name of the variable with each host's result of the command from the filter P(horaedb.cluster.status_command#filter). Hosts without it count as
        unreachable.
      - If the roles ran in check mode before, their results are evaluated as well.
    type: str
    required: true
  dest:
    description: File on the controller to which the state is written as JSON. Relative to the working directory.
    type: path
  monitoring:
    description: Internal. The monitoring hosts and their answers.
    type: dict
attributes:
  action:
    description: Runs one command on the host and evaluates the result on the controller.
    support: full
  check_mode:
    description: Works the same in check mode.
    support: full
  idempotent:
    description: It changes nothing on a host.
    support: full
seealso:
  - module: horaedb.cluster.topology_check
  - module: horaedb.cluster.cluster_ready
"""

EXAMPLES = r"""
- name: Show the state of the cluster
  hosts: horaemeta:horaedb
  gather_facts: false
  become: true
  tasks:
    - name: Build the model of the cluster
      horaedb.cluster.topology_check: {live: false}
      register: checked
      run_once: true

    - name: Read the services and disks of each host
      ansible.builtin.raw: "{{ checked.topology | horaedb.cluster.status_command(inventory_hostname) }}"
      register: host_status
      changed_when: false
      check_mode: false

    - name: Read the cluster
      horaedb.cluster.cluster_status:
        topology: "{{ checked.topology }}"
        looked: host_status
      register: cluster
      run_once: true

    - name: Show the tables
      ansible.builtin.debug:
        msg: "{{ cluster.text.splitlines() }}"
      run_once: true
"""

RETURN = r"""
status:
  description: The state as described in docs/monitoring.md and docs/status.schema.json.
  returned: success
  type: dict
text:
  description: The state as text, with tables of 100 columns, then the findings and the commands to run.
  returned: success
  type: str
"""
