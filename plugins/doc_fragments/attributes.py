# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The attributes that most modules share. A module's own attributes replace them."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options: {}
attributes:
  diff_mode:
    description: Shows no diff.
    support: none
  platform:
    description: The hosts run Linux.
    platforms: linux
    support: full
"""

    # For modules that change nothing.
    READ_ONLY = r"""
options: {}
attributes:
  check_mode:
    description: Works the same in check mode.
    support: full
  idempotent:
    description: It changes nothing.
    support: full
"""
