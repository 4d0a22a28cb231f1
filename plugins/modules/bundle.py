#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: bundle
short_description: "Internal: create the archive for a site without a network"
version_added: 0.3.0
description:
  - Runs on the controller for the playbook C(horaedb.cluster.bundle), see docs/programs.md. The same contents give an identical archive.
  - The wheels have the versions that run this task. pip's variables, such as C(PIP_INDEX_URL), select their source.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.internal]
options:
  dest: {description: Path of the archive., type: path, required: true}
  python_version: {description: Python version of the site's controller. The default is this controller's., type: str}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
dest: {description: Path of the archive., returned: success, type: str}
files: {description: "The files of the archive, relative to its folder C(horaedb-bundle).", returned: success, type: list, elements: str}
"""
