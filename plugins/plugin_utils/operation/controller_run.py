# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Identify this run of ansible-playbook, and detect whether another run on this machine has ended."""

from __future__ import annotations

import getpass
import hashlib
import multiprocessing
import os
import pathlib
import socket
from typing import Any

from ansible import context
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal
from ansible_collections.horaedb.cluster.plugins.module_utils.records.journal import Operation

COLLECTION = pathlib.Path(__file__).resolve().parents[3]
# Changes with each boot. No process survives a reboot.
_BOOT = pathlib.Path("/proc/sys/kernel/random/boot_id")


def this_run() -> Operation:
    """Return the identity of this run. It is the same for all tasks, except for `since`: tasks run in children of the ansible-playbook process."""
    pid = _playbook_pid()
    machine, started = _machine(), _started(pid)
    return Operation(
        id=hashlib.sha256(("%s %d %s" % (machine, pid, started)).encode()).hexdigest()[:10],
        what=_describe_command(context.CLIARGS),
        who=os.environ.get("SUDO_USER") or _user(),
        controller=socket.gethostname(),
        since=journal.text_of(journal.now()),
        machine=machine,
        pid=pid,
        started=started,
    )


def _user() -> str:
    """Return the user's name. In a container, the user may have neither an entry in passwd nor a name in the environment."""
    try:
        return getpass.getuser()
    except (KeyError, OSError):
        return "uid %d" % os.getuid()


def _playbook_pid() -> int:
    """Return the process ID of ansible-playbook, which forks a worker for each task. After its death getppid returns the new parent, usually pid 1, and
    a lock with that pid would never end."""
    parent = multiprocessing.parent_process()
    return parent.pid if parent is not None and parent.pid else os.getppid()


def is_over(holder: Operation) -> bool:
    """Return whether the run's process was on this machine and has ended. False if unknown, for example on another machine."""
    if not holder.machine or holder.machine != _machine():
        return False
    started = _started(holder.pid)
    return started != holder.started if started else _is_gone(holder.pid)


def _describe_command(arguments: Any) -> str:
    """Return the playbooks and the limit of the command line, without variables, which may be secrets."""
    playbooks = " ".join(os.path.basename(name) for name in arguments.get("args") or ()) or "ansible"
    limit = arguments.get("subset")
    return "%s --limit %s" % (playbooks, limit) if limit else playbooks


def starts_own_playbook() -> bool:
    """Return whether the command line only names playbooks of this collection. Other playbooks that import them may have tags."""
    names = context.CLIARGS.get("args") or ()
    return bool(names) and all(name.startswith("horaedb.cluster.") or _is_own(pathlib.Path(name).resolve()) for name in names)


def _is_own(playbook: pathlib.Path) -> bool:
    return playbook.parent == COLLECTION / "playbooks" or playbook == COLLECTION / "site.yml"


def _machine() -> str:
    """Identify this machine. Empty without /proc: then no run counts as ended. Containers may share name and boot, but not the pid namespace."""
    try:
        return "%s %s %s" % (socket.gethostname(), _BOOT.read_text(encoding="ascii").strip(), os.readlink("/proc/self/ns/pid"))
    except OSError:
        return ""


def _is_gone(pid: int) -> bool:
    """Return whether the process has ended. False if it is hidden, as by hidepid. A zombie has ended."""
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return True
    except OSError:
        return False
    return True


def _started(pid: int) -> str:
    """Return the process's start time in ticks since the boot, because pids are reused. Empty if it has ended or is hidden."""
    try:
        fields = pathlib.Path("/proc/%d/stat" % pid).read_text(encoding="utf-8", errors="replace").rsplit(")", 1)[1].split()
    except (OSError, IndexError):
        return ""
    return "" if fields[0] == "Z" else fields[19]
