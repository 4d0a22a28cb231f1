"""Control the container engine through its command line."""

from __future__ import annotations

import functools
import os
from collections.abc import Sequence
from typing import Optional

from lab import host_bytecode
from lab.console import LabError, run

# The environment variable with the folder in which test hosts store compiled Python modules.
BYTECODE_VARIABLE = "LAB_BYTECODE"


def docker(*args: str, stdin: Optional[bytes] = None, timeout: float = 120) -> str:
    return run(["docker", *args], stdin=stdin, timeout=timeout).stdout.strip()


def succeeds(*args: str) -> bool:
    """Return True if the command succeeds, for checks in which a failure is a valid answer, such as whether an image exists."""
    return run(["docker", *args], check=False).returncode == 0


def why_unusable() -> Optional[str]:
    """Return None if an engine answers, else the reason why it doesn't."""
    try:
        result = run(["docker", "version", "--format", "{{.Server.Version}}"], check=False, timeout=20)
    except LabError as error:
        return str(error)
    if result.returncode == 0 and result.stdout.strip():
        return None
    return (result.stderr.strip() or "no answer").splitlines()[-1]


@functools.lru_cache(maxsize=1)
def cgroup_version() -> int:
    return int(docker("info", "--format", "{{.CgroupVersion}}") or "1")


@functools.lru_cache(maxsize=1)
def cgroup_driver() -> str:
    return docker("info", "--format", "{{.CgroupDriver}}")


def weight_flags(driver: str) -> Sequence[str]:
    """Return the flags that give a container as much processor time as one process."""
    # The driver cgroupfs puts all containers into one cgroup, which has the weight of a single process. On a busy machine, a simulated data node
    # then needed 4 to 6 s to restart instead of 0.5 s. With the driver systemd, containers and logins are in two slices of equal weight.
    return ["--cgroup-parent=/"] if driver == "cgroupfs" else []


def bytecode_flags() -> Sequence[str]:
    """Return the flags that mount one bytecode folder into all test hosts, so that each module is compiled only once."""
    folder = os.environ.get(BYTECODE_VARIABLE)
    return [f"--volume={folder}:{host_bytecode.FOLDER}"] if folder else []


def systemd_flags(cgroups: int) -> Sequence[str]:
    """Return the flags that systemd needs as process 1. Don't use --privileged: it needs capabilities that many machines don't have."""
    # SYS_PTRACE: on a real host, root can see what a process is waiting for (tests/support/kills.py).
    flags = ["--cap-add=SYS_ADMIN", "--cap-add=NET_ADMIN", "--cap-add=SYS_PTRACE"]
    flags += ["--security-opt=seccomp=unconfined", "--security-opt=apparmor=unconfined"]
    flags += ["--tmpfs=/run", "--tmpfs=/run/lock", "--stop-signal=SIGRTMIN+3"]
    flags += ["--cgroupns=host", "--volume=/sys/fs/cgroup:/sys/fs/cgroup:rw"]
    # A reboot ends process 1, and the engine starts the container again. A container stopped through the engine stays stopped.
    flags += ["--restart=unless-stopped"]
    if cgroups == 1:
        # systemd 256 and 257 boot on cgroup v1 only with these options. Older versions ignore them.
        kernel_options = "systemd.unified_cgroup_hierarchy=0 SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1"
        flags += [f"--env=SYSTEMD_PROC_CMDLINE={kernel_options}"]
    return flags
