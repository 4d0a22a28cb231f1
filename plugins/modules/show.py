#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: show
short_description: Prints a text with its line breaks
version_added: 0.6.0
description:
  - Prints tables and reports so that they are readable with Ansible's default configuration, which shows a line break in a result as C(\n).
  - With a stdout callback other than C(default), the callback prints the text as part of the result.
author:
  - the horaedb.cluster authors (@horaedb)
options:
  text:
    description: The text to print.
    type: str
    required: true
  refuse:
    description: Print the text as an error, and fail.
    type: bool
    default: false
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
  - module: horaedb.cluster.cluster_status
"""

EXAMPLES = r"""
- name: Show the state of the cluster
  horaedb.cluster.show:
    text: "{{ status.text }}"
  run_once: true
"""

RETURN = r"""
msg:
  description: The printed text.
  returned: success
  type: str
  sample: "metrics: 3 members, 3 data nodes"
"""
