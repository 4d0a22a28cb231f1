# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: run
short_description: Read the state of the current run
version_added: 0.6.0
author:
  - the horaedb.cluster authors (@horaedb)
description:
  - Returns values that the roles derive from the results of earlier tasks, such as the hosts to restart.
  - This lookup is internal and may change in any release.
options:
  _terms:
    description: The name of a method in C(run_state.py) or C(access_state.py) in C(plugins/plugin_utils/operation), and its arguments.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Show the hosts to restart
  ansible.builtin.debug:
    msg: "{{ lookup('horaedb.cluster.run', 'restarts') }}"
"""

RETURN = r"""
_raw:
  description: The value.
  type: list
  elements: raw
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.access_state import AccessState


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **_options: Any) -> list[Any]:
        method, *arguments = terms
        return [getattr(AccessState(variables or {}, self._templar.template), method)(*arguments)]
