#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: show
short_description: "Internal: print a text with its line breaks"
version_added: 0.6.0
description:
  - Ansible's default callback shows a line break in a result as C(\n). Other callbacks print the text as part of the result.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.internal]
options:
  text: {description: The text to print., type: str, required: true}
  refuse: {description: "Print the text as an error, and fail.", type: bool, default: false}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
msg: {description: The printed text., returned: success, type: str}
"""
