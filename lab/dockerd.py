"""Start a container engine if none is running, and later stop only an engine that was started here."""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
from pathlib import Path
from typing import Optional

from lab import engine, packages, recipe, watched
from lab.console import LabError, announce, run, wait_until
from lab.paths import CACHE, locked, write_atomically

PID_FILE = CACHE / "dockerd.pid"
LOG = CACHE / "dockerd.log"
START_TIMEOUT = 60
STOP_TIMEOUT = 60
SYSTEMD_RUNS = Path("/run/systemd/system")
# Each etcd entry is synced to the disks of three hosts. On a disk, this takes a seventh of an idle cluster's processor time.
IN_MEMORY = Path("/dev/shm/horaedb.cluster")
# The hosts need 0.4 GB with simulators, including the image. Real daemons are larger, and hosts keep several versions of them.
ENOUGH_MEMORY = 16 * 2**30


def _identity(pid: int) -> Optional[str]:
    """Return the process's pid and start time, because the pid alone could belong to another process later."""
    try:
        stat = watched.parse_stat(Path(f"/proc/{pid}/stat").read_text())
    except FileNotFoundError:
        return None
    return f"{pid} {stat[1]}" if stat else None


def _started_here() -> Optional[int]:
    if not PID_FILE.exists():
        return None
    saved_identity = PID_FILE.read_text().strip()
    pid = int(saved_identity.split()[0])
    return pid if _identity(pid) == saved_identity else None


def _storage() -> list[str]:
    """Store the engine's data in memory if there is enough. The lab can recreate it: after a reboot it builds the image again."""
    if not IN_MEMORY.parent.is_dir():
        return []
    available = re.search(r"^MemAvailable: *(\d+) kB$", Path("/proc/meminfo").read_text(), re.MULTILINE)
    free = min(shutil.disk_usage(IN_MEMORY.parent).free, int(available[1]) * 1024 if available else 0)
    return ["--data-root", str(IN_MEMORY)] if IN_MEMORY.exists() or free >= ENOUGH_MEMORY else []


def _start() -> None:
    if SYSTEMD_RUNS.is_dir():
        announce("starting the docker service")
        run(["systemctl", "start", "docker"])
    else:
        announce(f"starting dockerd, as no service manager runs here; its log is {LOG}")
        with LOG.open("ab") as log:
            process = subprocess.Popen(["dockerd", *_storage()], stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
        write_atomically(PID_FILE, _identity(process.pid) or "")
    wait_until(engine.why_unusable, START_TIMEOUT)


def _advice(reason: str) -> str:
    if "permission denied" in reason.lower():
        return "type: sudo usermod --append --groups docker $USER  and log in again"
    return "start it; on most machines: sudo systemctl start docker"


def _lacks_engine() -> bool:
    """Return True if this machine has no engine to start. With DOCKER_HOST set, the client is enough."""
    if shutil.which("docker") is None:
        return True
    return os.geteuid() == 0 and shutil.which("dockerd") is None and "DOCKER_HOST" not in os.environ


def ensure() -> None:
    reason = engine.why_unusable()
    if reason is None:
        return
    with locked("dockerd"):
        if _lacks_engine():
            packages.install({"docker.io": "runs the hosts of the lab", "iptables": "docker's networks need it"})
        if shutil.which("docker") is None:
            # In Debian 13 the client is a separate package.
            packages.install({"docker-cli": "starts and stops the hosts of the lab"})
        reason = engine.why_unusable()
        if reason is None:
            return
        if os.geteuid() != 0 or shutil.which("dockerd") is None:
            raise LabError(f"no container engine can be used here: {reason}\n{_advice(reason)}")
        _start()


def _foreign_objects() -> str:
    """List what other users would lose if the engine stopped; "" if nothing. Stopped containers, images and volumes are lost only if they are in memory."""
    if not IN_MEMORY.exists():
        objects = {"containers": engine.docker("ps", "--quiet").split()}
    else:
        images = engine.docker("image", "ls", "--format", "{{.Repository}}").split()
        objects = {
            "containers": engine.docker("ps", "--all", "--quiet").split(),
            "images": [name for name in images if name != recipe.REPOSITORY],
            # Lab hosts leave no volumes behind.
            "volumes": engine.docker("volume", "ls", "--quiet").split(),
        }
    return ", ".join(f"{len(names)} {kind}" for kind, names in objects.items() if names)


def stop_if_started_here() -> str:
    """Stop the engine if the lab started it and nothing else uses it. Return a message for the user."""
    pid = _started_here()
    if pid is None:
        PID_FILE.unlink(missing_ok=True)
        return "no engine was started by the lab"
    others = _foreign_objects()
    if others:
        return f"dockerd (pid {pid}) keeps running, because it has objects that don't belong to this checkout's labs: {others}"
    os.kill(pid, signal.SIGTERM)
    wait_until(lambda: f"dockerd (pid {pid}) has not stopped" if _started_here() else None, STOP_TIMEOUT)
    PID_FILE.unlink()
    LOG.unlink(missing_ok=True)
    if IN_MEMORY.is_mount():
        # dockerd bind-mounts its folder onto itself and doesn't unmount it.
        subprocess.run(["umount", IN_MEMORY], check=False)
    shutil.rmtree(IN_MEMORY, ignore_errors=True)
    return "dockerd, started by the lab, is stopped"
