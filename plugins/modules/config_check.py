#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: config_check
short_description: Validates a configuration file of HoraeDB or HoraeMeta
version_added: 0.3.0
description:
  - HoraeDB ignores unknown keys below the root table, and HoraeMeta ignores all unknown keys. This module reports them for any file, such as
    an upstream sample or the file of a manual installation.
  - Applies the same rules as M(horaedb.cluster.topology_check) to the files of this collection, see docs/configuration.md. Reports unknown keys with
    the nearest valid one, wrong types, ranges, choices, durations and sizes, missing keys, and contradicting keys.
  - The file is read from the host that runs the task and validated on the controller. Secrets are never shown.
author:
  - the horaedb.cluster authors (@horaedb)
options:
  daemon:
    description: Daemon that the file belongs to.
    type: str
    required: true
    choices: [horaedb, horaemeta]
  path:
    description: Absolute path of the file on the host. Set either this option or O(content).
    type: path
  content:
    description: TOML text to validate.
    type: str
  version:
    description:
      - Version of the daemon, such as V(2.1.0). For an unknown version the keys of the next lower known version are used.
      - The default is the newest known version.
    type: str
  environment:
    description:
      - Environment variables of the process, name to text.
      - They override the file, so they are validated too, and keys that they set may be missing in the file.
    type: dict
    default: {}
  features:
    description: Build features in addition to those of the release, such as V(wal-rocksdb).
    type: list
    elements: str
    default: []
  refuse:
    description: Whether errors make the task fail. Warnings never do.
    type: bool
    default: true
extends_documentation_fragment:
  - horaedb.cluster.attributes
  - horaedb.cluster.attributes.read_only
attributes:
  action:
    description: Runs on the controller. One module on the host reads the file.
    support: full
notes:
  - A controller with Python older than 3.11 needs the Python library tomli.
seealso:
  - module: horaedb.cluster.topology_check
"""

EXAMPLES = r"""
- name: Validate configuration files
  hosts: horaedb
  gather_facts: false
  become: true
  tasks:
    - name: Validate the file of each data node
      horaedb.cluster.config_check:
        daemon: horaedb
        path: /etc/horaedb/horaedb.toml

    - name: Validate a text without failing
      horaedb.cluster.config_check:
        daemon: horaemeta
        content: |
          [log]
          levle = "debug"
        refuse: false
      register: sample
      run_once: true

    - name: Show the findings
      ansible.builtin.debug:
        var: sample.lines
      run_once: true
"""

RETURN = r"""
findings:
  description: All findings, including warnings, in the order of the file's keys.
  returned: when the file could be read
  type: list
  elements: dict
  contains:
    rule:
      description: Name of the rule, as in docs/rules.md.
      type: str
    path:
      description: The full key, including its tables, or the name of the environment variable.
      type: str
    line:
      description: Line of the key, or of the nearest table around it. 0 if neither is in the file.
      type: int
    what:
      description: The problem.
      type: str
    change:
      description: The remedy. Empty if it is enough to correct the value.
      type: str
    severity:
      description: V(error) or V(warning).
      type: str
lines:
  description: RV(findings) as texts, one sentence each.
  returned: when the file could be read
  type: list
  elements: str
msg:
  description: The errors, one line each, or the reason why the file can't be validated.
  returned: failure
  type: str
"""
