#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: config_adopt
short_description: Returns the inventory variables for a daemon that was installed by hand
version_added: 0.3.0
description:
  - Reads the daemon's TOML file, its unit and the environment of its process with one command of a POSIX shell, and changes nothing.
  - Without O(config), the path of the file comes from the command line of the running process or of its unit. The file of a process in a container is read
    through the process's root directory.
  - The daemons prefer environment variables to the file, and so does this module.
  - Keys with the daemon's default value are omitted, as are values that the collection derives from the inventory, such as the addresses of the other
    members. C(site.yml --check --diff) shows whether the variables give the same file.
author:
  - the horaedb.cluster authors (@horaedb)
options:
  daemon:
    description: Which daemon.
    type: str
    required: true
    choices: [horaedb, horaemeta]
  unit:
    description:
      - The systemd unit of the daemon.
      - The default is the unit of the running process, or else the first unit that runs the program. Not used with O(config).
    type: str
  config:
    description:
      - Path of the daemon's configuration file on the host.
      - The default is the path on the daemon's command line.
    type: path
  version:
    description:
      - Version of the daemon, which determines the valid keys.
      - The default is the newest supported version.
    type: str
  show_secrets:
    description: Return secrets in clear text. Otherwise each is replaced by an expression, with a note about the vault variable to create.
    type: bool
    default: false
extends_documentation_fragment:
  - horaedb.cluster.attributes
  - horaedb.cluster.attributes.read_only
attributes:
  action:
    description: Runs on the controller, with one command on the host.
    support: full
notes:
  - Requires root on the host to read the environment and the files of another user's process.
  - Requires the library tomli on a controller with Python older than 3.11.
seealso:
  - module: horaedb.cluster.config_check
"""

EXAMPLES = r"""
- name: Read a data node that was installed by hand
  horaedb.cluster.config_adopt:
    daemon: horaedb
  register: found

- name: Show the variables for the inventory
  ansible.builtin.debug:
    msg: "{{ found.text }}"
"""

RETURN = r"""
variables:
  description: The inventory variables of this host, without default values.
  returned: always
  type: dict
  sample:
    horaedb_server_addr: 192.0.2.21
    horaedb_settings: {logger: {level: warn}}
text:
  description: The variables as YAML.
  returned: always
  type: str
notes:
  description: Settings for which there is no variable, one sentence each.
  returned: always
  type: list
  elements: str
findings:
  description: Problems in the file, as RV(horaedb.cluster.config_check#module:findings).
  returned: always
  type: list
  elements: dict
lines:
  description: The findings as text, one sentence each.
  returned: always
  type: list
  elements: str
unit:
  description: The daemon's unit, empty if there is none.
  returned: always
  type: str
config:
  description: The path of the file.
  returned: always
  type: str
msg:
  description: Why nothing could be read.
  returned: failure
  type: str
"""
