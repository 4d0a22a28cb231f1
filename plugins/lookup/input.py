# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: input
short_description: "Internal: read an input of the playbooks"
version_added: 0.6.0
author: the horaedb.cluster authors (@horaedb)
description: Returns the value of each input, or V(null) if it isn't set. A renamed input is also read by its former name, with a deprecation warning.
options:
  _terms: {description: Current names of the inputs., type: list, elements: str, required: true}
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.renamed import with_current_names


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        self.set_options(var_options=variables, direct=kwargs)
        inputs = with_current_names(variables or {})
        return [self._templar.template(inputs[name]) if name in inputs else None for name in terms]
