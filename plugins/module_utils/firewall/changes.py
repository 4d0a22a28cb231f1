# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Change files and run commands on the host, or only record them in check mode."""

from __future__ import annotations

import posixpath
from dataclasses import dataclass, field
from typing import Dict, List, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host

# Seconds. A reload of firewalld takes a few.
_LIMIT = 120.0


class FirewallFailed(Failure):
    """The rules can't be applied. The text contains the reason and the remedy."""

    kind = "firewall.failed"


@dataclass
class Changes:
    """`steps`, `diff` and `warnings` are for the result of the module."""

    host: Host
    check_mode: bool
    steps: List[str] = field(default_factory=list)
    diff: List[Dict[str, str]] = field(default_factory=list)
    warnings: List[str] = field(default_factory=list)

    def read(self, path: str) -> Optional[str]:
        content = self.host.read(path)
        return None if content is None else content.decode(errors="replace")

    def write(self, path: str, text: Optional[str]) -> bool:
        """Write a file, or remove it if `text` is None. Return True if it was different."""
        before = self.read(path)
        if before == text:
            return False
        self.steps.append("%s %s" % ("remove" if text is None else "write", path))
        self.diff.append({"before_header": path, "after_header": path, "before": before or "", "after": text or ""})
        if not self.check_mode:
            self.store(path, text)
        return True

    def store(self, path: str, text: Optional[str]) -> None:
        """Write or remove a file without reporting it."""
        if text is None:
            self.host.remove(path)
            return
        if self.host.stat(posixpath.dirname(path)) is None:
            self.host.mkdir(posixpath.dirname(path), 0o755, "root")
        self.host.write(path, text.encode(), 0o644, "root")

    def run(self, *argv: str) -> None:
        """Run a command that changes the host. Raises FirewallFailed."""
        self.steps.append(" ".join(argv))
        if self.check_mode:
            return
        result = self.host.run(argv, limit=_LIMIT)
        if result.rc != 0:
            raise FirewallFailed("`%s` failed with exit status %d: %s" % (" ".join(argv), result.rc, result.output))
