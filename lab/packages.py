"""Install Debian packages on this machine, always with an announcement."""

from __future__ import annotations

import os
import shutil
from collections.abc import Mapping

from lab.console import LabError, announce, run

INSTALL_TIMEOUT = 900
QUIET = {"DEBIAN_FRONTEND": "noninteractive"}


def refresh() -> None:
    run(["apt-get", "update", "--quiet"], timeout=INSTALL_TIMEOUT)


def install(reasons: Mapping[str, str]) -> None:
    """Install packages; `reasons` maps each to its purpose. If this isn't possible here, the error contains the command to run."""
    if not reasons:
        return
    listing = "\n".join(f"  {package}: {reason}" for package, reason in sorted(reasons.items()))
    command = f"apt-get install --yes --no-install-recommends {' '.join(sorted(reasons))}"
    if shutil.which("apt-get") is None:
        raise LabError(f"missing on this machine; install them with its own package manager (the names are Debian's):\n{listing}")
    if os.geteuid() != 0:
        raise LabError(f"missing on this machine:\n{listing}\ntype: sudo {command}")
    announce(f"installing Debian packages:\n{listing}")
    refresh()
    run(command.split(), timeout=INSTALL_TIMEOUT, env={**os.environ, **QUIET})
