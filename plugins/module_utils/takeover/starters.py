# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""List the units and the lines of cron and rc.local that may start a daemon, and turn these lines off and on."""

from __future__ import annotations

import glob
import os
import re
import shutil
from typing import Dict, Iterator, NamedTuple

from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import replacing
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.commands import LINE, Command
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.processes import Process, read_text

UNITS = "/etc/systemd/system"
BOOT_FILES = ("/etc/rc.local", "/etc/rc.d/rc.local", "/etc/crontab", "/etc/cron.d/*", "/var/spool/cron/*", "/var/spool/cron/crontabs/*")


class BootLine(NamedTuple):
    """name: the file and the number of the line. The text may contain a secret."""

    name: str
    file: str
    text: str
    command: Command


def unit_commands(host: Host, process: Process) -> Dict[str, Command]:
    """Return the command of each local unit, and of the process's unit, which may also be sshd's or cron's."""
    names = {os.path.basename(path) for path in glob.glob(UNITS + "/*.service") if not os.path.islink(path) and not path.endswith("@.service")}
    commands = {}
    for unit in sorted({*names, process.service} - {"", "rc-local.service"}):
        folder = unit_property(host, unit, "WorkingDirectory").lstrip("!") or "/"
        commands[unit] = Command(unit_property(host, unit, "ExecStart").replace("argv[]=", ""), folder, _home(unit_property(host, unit, "User")))
    return commands


def unit_property(host: Host, unit: str, name: str) -> str:
    return host.run(["systemctl", "show", "--value", "--property=" + name, "--", unit]).out.strip()


def boot_lines() -> Iterator[BootLine]:
    for file in sorted({os.path.realpath(path) for name in BOOT_FILES for path in glob.glob(name) if os.path.isfile(path)}):
        text = read_text(file)
        for line in LINE.finditer(text):
            command = Command(line[0], "/", _home("root")) if file.endswith("rc.local") else _cron_command(file, line[0])
            yield BootLine("%s:%d" % (file, text.count("\n", 0, line.start()) + 1), file, line[0], command)


def _cron_command(file: str, line: str) -> Command:
    """Remove the schedule and the user. cron runs the command in the user's home, and a file in its spool has the user's name."""
    words = line.split()[1 if line.lstrip().startswith("@") else 5 :]
    home = _home(os.path.basename(file) if "/spool/" in file or not words else words.pop(0))
    return Command(" ".join(words), home, home)


def _home(user: str) -> str:
    return os.path.expanduser("~" + (user or "root"))


def switch_line(file: str, line: str, daemon: str, is_on: bool) -> None:
    """Turn a line into a comment, or back. If the line starts both daemons, only the first daemon's takeover turns it on again."""
    # A shell's `if` must keep a command.
    mark = "%s# horaedb.cluster runs %s now: " % (": " if file.endswith("rc.local") else "", daemon)
    comment = "\n".join(mark + part for part in line.split("\n"))
    current, new = (comment, line) if is_on else (line, comment)
    text = read_text(file)
    new_text = re.sub("^%s$" % re.escape(current), lambda _match: new, text, flags=re.MULTILINE)
    if new_text != text:
        with replacing(file, lambda temporary: _copy_attributes(file, temporary)) as stream:
            stream.write(new_text.encode(errors="surrogateescape"))


def _copy_attributes(source: str, target: str) -> None:
    stat = os.stat(source)
    os.chown(target, stat.st_uid, stat.st_gid)
    shutil.copystat(source, target)
    # cron only reads a file again if its time has changed.
    os.utime(target)
