# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Paths on hosts, from an inventory or from the unit of a running daemon."""

from __future__ import annotations

import posixpath
import re

# Units, tmpfiles.d and logrotate split paths at spaces and replace % and $.
_UNFIT = re.compile(r"[^\w/.+@=,~:-]")


def normal(path: str) -> str:
    """Return the normal form of an absolute path, so that paths can be compared as texts. Other texts are returned unchanged."""
    # normpath keeps two slashes at the beginning.
    return posixpath.normpath(re.sub("^/+", "/", path)) if path.startswith("/") else path


def unfit_character(path: str) -> str:
    """Return the first character that a path in a unit can't contain, or an empty text."""
    match = _UNFIT.search(path)
    return match.group() if match else ""
