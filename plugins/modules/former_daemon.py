#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: former_daemon
short_description: "Internal: examine a daemon that is to be taken over"
version_added: 0.6.0
description:
  - For the playbook C(horaedb.cluster.takeover). See docs/migration.md.
  - After an interrupted takeover it starts the former daemon again. Otherwise it only reads on the host.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.internal]
options:
  daemon: {description: The daemon to examine., type: str, choices: [horaedb, horaemeta], required: true}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
former: {description: "The process, its directories and its starters. Empty if the collection manages the daemon.", returned: success, type: dict}
variables: {description: The inventory variables of this host., returned: until their files are written, type: dict}
"""
