# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Copy files between two data nodes: rsync inside TLS from socat, both as HoraeDB's user.

The source offers its data for reading during one move. Both sides only accept the key that the controller has created for this move.
"""

# AnsibleModule.run_command can't watch or interrupt a program.
# pylint: disable=ansible-bad-function

from __future__ import annotations

import contextlib
import math
import os
import pwd
import re
import shutil
import signal
import subprocess
import tempfile
import time
from dataclasses import dataclass
from functools import partial
from typing import Dict, List, Optional, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import run_parallel
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import KEPT
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.files import Part, roots
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.plan import RESERVE, MoveFailed, size_text
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host

PROGRAMS = ("rsync", "socat")
UNIT = "horaedb-transfer"
FOLDER = "/run/horaedb-transfer"
SOCAT = ("socat", "-b65536")
# Seconds without an answer of the other side.
SILENCE = 30
# rsync's exit code if compaction has deleted a file in the meantime.
VANISHED = 24
# Bytes per second that a busy disk still reads. rsync is silent while it computes digests.
SLOWEST_READ = 4 << 20
# The source lists its files without rsync, some versions of which skip a linked folder without an error.
LIST_SCRIPT = """cd %s || exit
find -L %%s -ignore_readdir_race \\( -name %s -o -name lost+found \\) -prune -o -type f -printf '%%%%s %%%%p\\n' >list/files
""" % (FOLDER, KEPT)


def install_key(node: Node, key: str) -> None:
    os.makedirs(FOLDER, mode=0o750)
    _share(node, FOLDER, 0o750)
    os.mkdir(FOLDER + "/list")
    _share(node, FOLDER + "/list", 0o770)
    _write(node, "key.pem", key)


def offer(machine: Host, node: Node, port: int) -> None:
    """Start the server. Raises MoveFailed."""
    # Links, because rsync's configuration can't express every path.
    for name, path in roots(node).items():
        os.symlink(path, os.path.join(FOLDER, name))
    modules = "".join("[%s]\npath = %s/%s\n" % (name, FOLDER, name) for name in roots(node))
    _write(node, "list.sh", LIST_SCRIPT % " ".join(roots(node)))
    modules += "[list]\npath = %s/list\npre-xfer exec = /bin/sh %s/list.sh\n" % (FOLDER, FOLDER)
    _write(node, "rsyncd.conf", "use chroot = no\nread only = yes\nreverse lookup = no\nlog file = /dev/null\n" + modules)
    listener = "OPENSSL-LISTEN:%d,fork,reuseaddr,%s" % (port, _tls_options())
    server = "EXEC:rsync --server --daemon --config=%s/rsyncd.conf ." % FOLDER
    result = machine.run(["systemd-run", "--collect", "--unit=" + UNIT, "--uid=" + node.user, *SOCAT, listener, server])

    def problem(_elapsed: float) -> Optional[str]:
        answer = machine.run(_rsync("127.0.0.1", port, "source::"), limit=2)
        return answer.output if answer.rc else None

    if result.rc or wait(problem, 5, 0.1).missing is not None:
        reason = result.output if result.rc else machine.run(["journalctl", "--unit=" + UNIT, "--lines=3", "--output=cat"]).output
        raise MoveFailed("%s can't offer its files on port %d: %s. If the port is in use, change horaedb_transfer_port." % (node.host, port, reason))


def close(machine: Host) -> None:
    """Stop the server, if it runs, and delete the key."""
    if os.path.isdir(FOLDER):
        machine.run(["systemctl", "stop", UNIT])
        shutil.rmtree(FOLDER)


class TimeUp(MoveFailed):
    """rsync was interrupted. The next call continues its work."""

    kind = "rebalance.time_up"


@dataclass(frozen=True)
class Channel:
    """The target's side. limit: MiB per second, or 0. seconds: the time for each call. Every method raises MoveFailed."""

    source: Node
    target: Node
    port: int
    limit: int = 0
    seconds: float = math.inf

    def copy_rows(self, parts: Sequence[Part]) -> None:
        """Copy new SST files, and the new end of incomplete ones."""
        self._run_all(parts, "--delete-before", "--append")

    def copy_state(self, parts: Sequence[Part]) -> List[str]:
        """Copy the files whose digests differ, and return the changes. The time of a log segment doesn't show its last change."""
        # The zeros of a sparse segment would count against the limit.
        compression = ["--compress", "--compress-level=1"] if self.limit else []
        return self._run_all(parts, "--delete-before", "--checksum", "--inplace", "--sparse", "--block-size=131072", *compression)

    def compare_rows(self, part: Part, names: Sequence[str], size: int) -> None:
        """Compare the digests of these files, and copy them again if they differ. size: their bytes."""
        self._run(part, ["--checksum", "--ignore-missing-args", "--files-from=-", "--timeout=%d" % (SILENCE + size // SLOWEST_READ)], names)

    def list_source(self) -> Dict[str, int]:
        """Return the size of each file on the source, by a path that begins with its root."""
        if not roots(self.source):
            return {}
        self._run(Part("list", [], FOLDER + "/list"), ["--dirs", "--ignore-times", "--whole-file", "--no-perms"], [])
        with open(FOLDER + "/list/files", encoding="utf-8", errors="surrogateescape") as stream:
            return {path: int(size) for size, path in re.findall(r"^(\d+) (.+)$", stream.read(), re.MULTILINE)}

    def _run_all(self, parts: Sequence[Part], *options: str) -> List[str]:
        arguments = [*options, "--recursive", "--files-from=-", "--ignore-missing-args"]
        jobs = {number: partial(self._run, part, arguments, part.folders) for number, part in enumerate(parts) if part.folders}
        # Each job ends within `seconds`. A limited copy runs one job at a time, so that the limit applies to their sum.
        results = [job() for job in jobs.values()] if self.limit else list(run_parallel(jobs, 1e6).values())
        return [line for lines in results for line in lines if line.startswith((">f", "*deleting"))]

    def _run(self, part: Part, options: Sequence[str], lines: Sequence[str]) -> List[str]:
        user = ["setpriv", "--reuid=" + self.target.user, "--regid=%d" % pwd.getpwnam(self.target.user).pw_gid, "--init-groups"]
        common = ["--perms", "--copy-links", "--keep-dirlinks", "--itemize-changes", "--bwlimit=%dm" % self.limit, "--timeout=%d" % SILENCE]
        command = [*user, *_rsync(self.source.address, self.port, *common, *options, "source::%s/" % part.root, part.destination + "/")]
        with tempfile.TemporaryFile("w+", dir=FOLDER) as names, tempfile.TemporaryFile("w+", dir=FOLDER, errors="replace") as output:
            names.writelines(line + "\n" for line in lines)
            names.seek(0)
            with subprocess.Popen(command, stdin=names, stdout=output, stderr=output, cwd="/", start_new_session=True) as process:
                self._watch(process, roots(self.target).get(part.root, ""))
            output.seek(0)
            printed = output.read().splitlines()
        if process.returncode not in (0, VANISHED):
            reason = next((line for line in printed if "rsync" in line or "socat" in line or "setpriv" in line), "exit code %d" % process.returncode)
            raise MoveFailed(
                "%s can't copy files from %s, port %d (horaedb_transfer_port): %s. Correct this and run the same command again."
                % (self.target.host, self.source.host, self.port, reason)
            )
        return printed

    def _watch(self, process: subprocess.Popen[bytes], folder: str) -> None:
        """Wait for rsync. Interrupt it before the disk is full, because HoraeDB would crash."""
        deadline = time.monotonic() + self.seconds
        try:
            while process.poll() is None:
                with contextlib.suppress(subprocess.TimeoutExpired):
                    process.wait(0.02)
                if folder and shutil.disk_usage(folder).free < RESERVE:
                    raise MoveFailed(
                        "%s on %s has less than %s free, so the shard stays on %s. Free space there and run the same command again."
                        % (folder, self.target.host, size_text(RESERVE), self.source.host)
                    )
                if time.monotonic() > deadline:
                    raise TimeUp("The last changes weren't copied from %s within %g s. Run the same command again." % (self.source.host, self.seconds))
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)


def _rsync(address: str, port: int, *arguments: str) -> List[str]:
    connect = "%s - OPENSSL:%s:%d,connect-timeout=5,%s" % (" ".join(SOCAT), address, port, _tls_options())
    # Without RSYNC_OLD_ARGS, rsync compares each file with each requested folder.
    return ["env", "LC_ALL=C", "RSYNC_OLD_ARGS=1", "RSYNC_CONNECT_PROG=" + connect, "rsync", *arguments]


def _tls_options() -> str:
    return "nodelay,verify=1,commonname=%s,cert=%s/key.pem,cafile=%s/key.pem" % (UNIT, FOLDER, FOLDER)


def _write(node: Node, name: str, text: str) -> None:
    with open(os.path.join(FOLDER, name), "x", encoding="utf-8") as stream:
        _share(node, stream.name, 0o440)
        stream.write(text)


def _share(node: Node, path: str, mode: int) -> None:
    os.chown(path, 0, pwd.getpwnam(node.user).pw_gid)
    os.chmod(path, mode)
