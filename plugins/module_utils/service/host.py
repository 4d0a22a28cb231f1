# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The operations on the host that a transaction consists of. Each can fail, or be the last one before the run is killed."""

from __future__ import annotations

import grp
import gzip
import locale
import os
import pwd
import select
import shutil
import signal
import stat as modes
import subprocess
import time
import zlib
from dataclasses import dataclass
from typing import IO, Any, Callable, ContextManager, List, Optional, Protocol, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.common import atomic_write, digest
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Layout, Refused

# Exit statuses of timeout(1) and shells.
TIMED_OUT = 124
CANNOT_RUN = 127

_PLAIN = {"LC_ALL": "C", "SYSTEMD_COLORS": "0"}


@dataclass(frozen=True)
class Stat:
    mode: int
    uid: int
    gid: int
    size: int
    mtime_ns: int
    inode: int
    kind: str


@dataclass(frozen=True)
class CommandResult:
    rc: int
    out: str
    err: str

    @property
    def output(self) -> str:
        """The output, with standard error first because it has the errors."""
        return "\n".join(part for part in (self.err.strip(), self.out.strip()) if part)


class HostReader(Protocol):
    """The operations that inspect the host."""

    def read(self, path: str) -> Optional[bytes]: ...

    def stat(self, path: str) -> Optional[Stat]: ...

    def names(self, path: str) -> List[str]: ...

    def target(self, path: str) -> Optional[str]: ...

    def digest(self, path: str) -> str: ...

    def gid(self, group: str) -> Optional[int]: ...

    def run(self, argv: Sequence[str], limit: float = 0) -> CommandResult: ...


class Host(HostReader, Protocol):
    """All operations. `write`, `symlink` and `rename` are atomic and survive a power cut. All files belong to root and `group`."""

    def tail(self, path: str, offset: int, limit: int) -> bytes: ...

    def free(self, path: str) -> int: ...

    def mkdir(self, path: str, mode: int, group: str) -> None: ...

    def write(self, path: str, data: bytes, mode: int, group: str) -> None: ...

    def copy(self, source: str, path: str, mode: int, group: str) -> str: ...

    def hardlink(self, source: str, path: str) -> None: ...

    def own(self, path: str, mode: int, group: str) -> None: ...

    def symlink(self, target: str, path: str) -> None: ...

    def rename(self, source: str, path: str) -> None: ...

    def remove(self, path: str) -> None: ...

    def run_as(self, user: str, group: str, argv: Sequence[str], limit: float) -> CommandResult: ...

    def monotonic(self) -> float: ...

    def sleep(self, seconds: float) -> None: ...

    def orphaned(self) -> bool: ...


def refuse_an_orphan(host: Host, layout: Layout) -> None:
    """Raise Refused if the controller of this run is gone. Call this right before stopping a process, because a newer run may have stopped another one."""
    if host.orphaned():
        raise Refused("%s isn't restarted, because the run that requested the restart has ended" % layout.service)


def _replace(source: str, path: str) -> None:
    os.replace(source, path)
    atomic_write.sync_path(os.path.dirname(path))


class TargetHost:
    """The real host, based on an AnsibleModule."""

    def __init__(self, module: Any) -> None:
        self._module = module
        # AnsibleModule selects the host's language, but verify.py recognises the system's errors by their English texts.
        locale.setlocale(locale.LC_MESSAGES, "C")

    def read(self, path: str) -> Optional[bytes]:
        try:
            with open(path, "rb") as stream:
                return stream.read()
        except (FileNotFoundError, NotADirectoryError, ProcessLookupError):
            return None

    def tail(self, path: str, offset: int, limit: int) -> bytes:
        """Return the data after `offset`, or the whole file if it was truncated since; at most the last `limit` bytes."""
        try:
            with open(path, "rb") as stream:
                size = stream.seek(0, os.SEEK_END)
                stream.seek(max(offset if offset <= size else 0, size - limit))
                return stream.read(limit)
        except FileNotFoundError:
            return b""

    def stat(self, path: str) -> Optional[Stat]:
        try:
            stat = os.lstat(path)
        except (FileNotFoundError, NotADirectoryError):
            return None
        kinds = {modes.S_IFREG: "file", modes.S_IFDIR: "directory", modes.S_IFLNK: "link"}
        return Stat(
            mode=modes.S_IMODE(stat.st_mode),
            uid=stat.st_uid,
            gid=stat.st_gid,
            size=stat.st_size,
            mtime_ns=stat.st_mtime_ns,
            inode=stat.st_ino,
            kind=kinds.get(modes.S_IFMT(stat.st_mode), "other"),
        )

    def names(self, path: str) -> List[str]:
        try:
            return sorted(os.listdir(path))
        except (FileNotFoundError, NotADirectoryError):
            return []

    def target(self, path: str) -> Optional[str]:
        return os.readlink(path) if os.path.islink(path) else None

    def digest(self, path: str) -> str:
        return digest.sha256_of(path)

    def gid(self, group: str) -> Optional[int]:
        try:
            return grp.getgrnam(group).gr_gid
        except KeyError:
            return None

    def free(self, path: str) -> int:
        """Return the free bytes on the file system of `path`, which may not exist yet."""
        while not os.path.exists(path):
            path = os.path.dirname(path)
        stat = os.statvfs(path)
        return stat.f_bavail * stat.f_frsize

    def mkdir(self, path: str, mode: int, group: str) -> None:
        os.makedirs(path, mode=0o755, exist_ok=True)
        self.own(path, mode, group)

    def write(self, path: str, data: bytes, mode: int, group: str) -> None:
        with self._replacing(path, mode, group) as stream:
            stream.write(data)

    def copy(self, source: str, path: str, mode: int, group: str) -> str:
        """Copy a file, or unpack a .gz file. Return the digest of the written data, so that the file can't change between the check and its use."""
        open_source: Callable[..., Any] = gzip.open if source.endswith(".gz") else open
        try:
            with open_source(source, "rb") as reader, self._replacing(path, mode, group) as writer:
                return digest.sha256_of_stream(reader, writer.write)
        except (EOFError, gzip.BadGzipFile, zlib.error) as error:
            raise Refused("%s was damaged on its way to this host: %s. Run it again." % (os.path.basename(path), error)) from error

    def hardlink(self, source: str, path: str) -> None:
        temporary = atomic_write.beside(path)
        self.remove(temporary)
        os.link(source, temporary)
        _replace(temporary, path)

    def own(self, path: str, mode: int, group: str) -> None:
        self._attributes(path, path, mode, group)

    def symlink(self, target: str, path: str) -> None:
        temporary = atomic_write.beside(path)
        self.remove(temporary)
        os.symlink(target, temporary)
        _replace(temporary, path)

    def rename(self, source: str, path: str) -> None:
        _replace(source, path)

    def remove(self, path: str) -> None:
        if os.path.isdir(path) and not os.path.islink(path):
            shutil.rmtree(path)
        elif os.path.lexists(path):
            os.unlink(path)

    def run(self, argv: Sequence[str], limit: float = 0) -> CommandResult:
        """Run a program. It is killed after `limit` seconds."""
        bound = ["timeout", "--kill-after=2", "%g" % limit] if limit else []
        try:
            return CommandResult(*self._module.run_command(bound + list(argv), environ_update=_PLAIN, errors="replace", handle_exceptions=False))
        except OSError as error:
            return CommandResult(CANNOT_RUN, "", "%s: %s" % (argv[0], error.strerror))

    # Not run_command() with setpriv or timeout: if the kernel refuses to run a file, these programs run it as a shell script.
    def run_as(self, user: str, group: str, argv: Sequence[str], limit: float) -> CommandResult:
        """Run a program as `user`, or as root if the user or the group doesn't exist yet."""
        try:
            # Python 3.8 doesn't have the arguments `user` and `group`.
            process = subprocess.Popen(  # pylint: disable=ansible-bad-function
                argv,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                cwd="/",
                env=dict(os.environ, **_PLAIN),
                start_new_session=True,
                preexec_fn=self._change_user(user, group),
            )
        except OSError as error:
            return CommandResult(CANNOT_RUN, "", "%s: %s" % (argv[0], error.strerror))
        try:
            out, err = process.communicate(timeout=limit)
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            process.communicate()
            return CommandResult(TIMED_OUT, "", "")
        return CommandResult(process.returncode, out.decode(errors="replace"), err.decode(errors="replace"))

    def monotonic(self) -> float:
        return time.monotonic()

    def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    def orphaned(self) -> bool:
        """Return True if nothing reads this module's output any more. A module keeps running after its controller was killed."""
        output = select.poll()
        output.register(1, 0)
        return bool(output.poll(0))

    def _replacing(self, path: str, mode: int, group: str) -> ContextManager[IO[bytes]]:
        return atomic_write.replacing(path, lambda temporary: self._attributes(temporary, path, mode, group))

    def _change_user(self, user: str, group: str) -> Optional[Callable[[], None]]:
        """Return a function that changes the current process's user and groups, or None if one of them doesn't exist."""
        try:
            entry = pwd.getpwnam(user)
            gid = grp.getgrnam(group).gr_gid
        except KeyError:
            return None
        groups = os.getgrouplist(user, entry.pw_gid)

        def change_user() -> None:
            os.setgroups(groups)
            os.setgid(gid)
            os.setuid(entry.pw_uid)

        return change_user

    def _attributes(self, path: str, final: str, mode: int, group: str) -> None:
        gid = self.gid(group)
        if gid is None:
            raise Refused("group %s doesn't exist on this host: create it, or add a sysusers file to the option `files`." % group)
        os.chown(path, 0, gid)
        os.chmod(path, mode)
        if self._module.selinux_enabled():
            self._module.set_context_if_different(path, self._module.selinux_default_context(final), False)
