#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: config_adopt
short_description: "Internal: derive inventory variables from a daemon that was installed by hand"
version_added: 0.3.0
description:
  - Reads the daemon's file, unit and environment as root, for the playbook C(horaedb.cluster.adopt). See docs/migration.md.
  - The environment overrides the file, as in the daemons. Default values and values that the collection derives are omitted.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.internal]
options:
  daemon: {description: The daemon to read., type: str, choices: [horaedb, horaemeta], required: true}
  unit: {description: The systemd unit of the daemon., type: str}
  config: {description: Path of the configuration file. The default comes from the daemon's command line., type: path}
  version: {description: "Version of the daemon, which determines the valid keys.", type: str}
  show_secrets: {description: Return secrets in clear text., type: bool, default: false}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
variables: {description: "The inventory variables of this host, without default values.", returned: always, type: dict}
text: {description: The variables as YAML., returned: always, type: str}
notes: {description: "Settings for which there is no variable, one sentence each.", returned: always, type: list, elements: str}
findings: {description: "Problems in the file, as RV(horaedb.cluster.config_check#module:findings).", returned: always, type: list, elements: dict}
lines: {description: "The findings as text, one sentence each.", returned: always, type: list, elements: str}
unit: {description: "The daemon's unit, empty if there is none.", returned: always, type: str}
config: {description: The path of the file., returned: always, type: str}
"""
