#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: playbook_check
short_description: "Internal: check the variables that a playbook gives a role"
version_added: 0.6.0
description:
  - Each role runs it first. It reads the variables of all calls of the roles, and refuses values that can't be applied.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.internal]
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
refusal: {description: The findings that stop the run., returned: always, type: str}
hosts: {description: "The arguments of M(ansible.builtin.add_host), with secrets.", returned: always, type: list, elements: dict}
needs_preflight: {description: Whether preflight hasn't checked these hosts and values yet., returned: always, type: bool}
members: {description: The role's hosts in this batch (C(now)) and in later ones (C(later))., returned: without a refusal, type: dict}
"""
