# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Markers around the output of a command on a host.

A login can print other text: an `echo` in .bashrc, the title of a terminal, sudo's password prompt.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure

BEGIN, END = "=== horaedb.cluster: begin of the output ===", "=== horaedb.cluster: end of the output ==="
_FRAMED = re.compile(r"%s\r?\n(.*)%s" % (re.escape(BEGIN), re.escape(END)), re.DOTALL)


class NoOutput(Failure):
    """The markers are missing: the command didn't run to its end.

    needs_terminal: sudo refused the command because of `requiretty`. remedy: for the operator.
    """

    kind = "output.missing"

    def __init__(self, result: Mapping[str, Any]) -> None:
        # With a terminal, the messages are in stdout, and stderr has only ssh's last line.
        lines = "%s\n%s" % (result.get("stdout", ""), result.get("stderr", ""))
        messages = [line.strip() for line in lines.splitlines() if line.strip() and not line.startswith("Shared connection to ")]
        super().__init__(" ".join(messages[-3:]).rstrip(".") or "the command printed nothing, exit status %s" % result.get("rc"))
        self.needs_terminal = "you must have a tty to run sudo" in lines
        self.remedy = "Log in by hand and run: sudo sh -c id"
        if self.needs_terminal:
            self.remedy = "Set ansible_pipelining to false, because pipelining provides no terminal, or remove requiretty from the host's sudoers."


def framed(script: str) -> str:
    """Return the shell script with markers around its output."""
    return 'echo "%s"\n%s\necho "%s"' % (BEGIN, script, END)


def output_of(result: Mapping[str, Any]) -> str:
    """Return the output between the markers. `result` has the stdout, stderr and rc of the command."""
    match = _FRAMED.search(str(result.get("stdout", "")))
    if not match:
        raise NoOutput(result)
    return match[1]
