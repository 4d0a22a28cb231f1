#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: bundle
short_description: Creates an archive for the installation at a site without a network
version_added: 0.3.0
description:
  - The tar archive contains the collection, Ansible as wheels, both programs (from C(horaemeta_binary) and C(horaedb_binary) of the inventory), their
    checksums, an installation script, and a list of the distribution packages that hosts need.
  - The same contents give an identical archive, so a second run changes nothing.
  - The wheels have the versions that run this task. pip's variables select their source, for example C(PIP_INDEX_URL), or C(PIP_NO_INDEX) with
    C(PIP_FIND_LINKS).
  - Runs on the controller only and connects to no host. The archive doesn't contain your inventories.
  - docs/programs.md describes the installation.
author:
  - the horaedb.cluster authors (@horaedb)
options:
  dest:
    description: Path of the archive. Its folder must exist.
    type: path
    required: true
  python_version:
    description:
      - Python version of the site's controller, for example V(3.11). Some wheels only work with one version.
      - The default is the version of this controller.
    type: str
extends_documentation_fragment:
  - horaedb.cluster.attributes
attributes:
  check_mode:
    description: Fetches and packs everything, but doesn't write O(dest).
    support: full
  diff_mode:
    description: The archive is binary.
    support: none
  idempotent:
    description: An identical archive isn't written again.
    support: full
seealso:
  - module: horaedb.cluster.daemon
"""

EXAMPLES = r"""
- name: Create an archive for a site without a network
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Create the archive
      horaedb.cluster.bundle:
        dest: "{{ playbook_dir }}/horaedb-bundle.tar"
        python_version: "3.11"
"""

RETURN = r"""
dest:
  description: Path of the archive.
  returned: success
  type: str
files:
  description: The files of the archive, relative to its folder C(horaedb-bundle).
  returned: success
  type: list
  elements: str
  sample: [README.md, SHA256SUMS, artifacts.yml, artifacts/horaedb-server]
msg:
  description: The missing part and the remedy.
  returned: failure
  type: str
"""
