#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: playbook_check
short_description: Checks the variables that a playbook gives a role (internal)
version_added: 0.6.0
description:
  - This module is internal and may change in any release. Each role runs it first.
  - Reads the variables of all calls of the roles in the playbook, and refuses values that can't be applied.
author:
  - the horaedb.cluster authors (@horaedb)
options: {}
extends_documentation_fragment:
  - horaedb.cluster.attributes
  - horaedb.cluster.attributes.read_only
attributes:
  action:
    description: Runs on the controller.
    support: full
  platform:
    description: The controller may be any POSIX system.
    platforms: posix
    support: full
seealso:
  - module: horaedb.cluster.topology_check
"""

EXAMPLES = r"""
- name: Read the variables of the playbook
  horaedb.cluster.playbook_check:
  register: playbook
  no_log: true
"""

RETURN = r"""
refusal:
  description: The findings that stop the run. Empty if there are none.
  returned: always
  type: str
hosts:
  description: The arguments of M(ansible.builtin.add_host) for each host with new values. They contain secrets.
  returned: always
  type: list
  elements: dict
needs_preflight:
  description: Whether preflight hasn't checked these hosts and values yet.
  returned: always
  type: bool
members:
  description: The hosts on which the role runs in this batch (C(now)) and in later batches (C(later)).
  returned: without a refusal
  type: dict
"""
