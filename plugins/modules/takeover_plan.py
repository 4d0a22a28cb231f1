#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: takeover_plan
short_description: "Internal: plan the takeover of a cluster"
version_added: 0.6.0
description:
  - For the playbook C(horaedb.cluster.takeover). Runs on the controller, after M(horaedb.cluster.former_daemon).
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.internal]
options: {}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
files: {description: The files of variables that the first run writes., returned: always, type: list, elements: dict}
secrets: {description: The variables that these files expect in a vault., returned: always, type: list, elements: str}
plan_file: {description: The path for the plan. Empty if an earlier run has written it., returned: always, type: str}
hosts: {description: The variables of these files for C(add_host)., returned: always, type: list, elements: dict}
disks: {description: The shards on each former data node's disk., returned: always, type: dict}
order: {description: The hosts with their groups for C(add_host)., returned: after preflight, type: list, elements: dict}
contacted: {description: The members that former data nodes may use., returned: after preflight, type: list, elements: str}
plan: {description: The text for the operator., returned: after preflight, type: str}
"""
