# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The process in which Ansible runs one task for one host."""

from __future__ import annotations

import contextlib
import ctypes
import signal

# Linux only (prctl.h).
PR_SET_PDEATHSIG = 1


def end_with_the_run() -> None:
    """End this process together with ansible-playbook. Otherwise the module could still stop a daemon after the terminal was closed."""
    with contextlib.suppress(AttributeError, OSError):
        ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGTERM)
