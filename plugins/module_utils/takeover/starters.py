# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Find the units and the lines of cron and rc.local that start a daemon, and turn these lines off and on."""

from __future__ import annotations

import glob
import os
import re
import shutil
from typing import List, Pattern, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import replacing
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.processes import Process, read_text

UNITS = "/etc/systemd/system"
BOOT_FILES = ("/etc/rc.local", "/etc/rc.d/rc.local", "/etc/crontab", "/etc/cron.d/*", "/var/spool/cron/*", "/var/spool/cron/crontabs/*")
# Bytes. Larger files aren't start scripts.
SCRIPT_SIZE = 1 << 16
# A line with its continuation lines.
_LINE = re.compile(r"^(?:.*\\\n)*.+", re.MULTILINE)


def start_pattern(program: str, names: Sequence[str] = ()) -> Pattern[str]:
    """Match a command that runs the program, or that starts a container or a unit with one of these names."""
    by_name = [r"\b(run|start|restart)\b.*(?<![\w./-])%s(\.service)?(?![\w./:-])" % re.escape(re.sub(r"\.service$", "", name)) for name in names]
    return re.compile("|".join([r"%s(?![\w./-])" % re.escape(program), *by_name]))


def starts(command: str, pattern: Pattern[str], folder: str = "/") -> bool:
    """Return True if the command, or a script that it names, matches. folder: the base of relative paths."""
    words = re.findall(r"[\w./+-]+", command)
    folders = [folder, *(word for word in words if word.startswith("/") and os.path.isdir(word))]
    paths = {os.path.join(base, word) for word in words for base in folders}
    scripts = [read_text(path) for path in paths if os.path.isfile(path) and os.path.getsize(path) < SCRIPT_SIZE and not path.endswith((".log", ".out"))]
    return any(pattern.search(line.replace("\\\n", " ")) for text in (command, *scripts) for line in _commands(text))


def find_units(host: Host, process: Process, pattern: Pattern[str]) -> List[str]:
    """Return the units that start the daemon, running or not. The process may also be a part of sshd's or cron's unit."""
    names = {os.path.basename(path) for path in glob.glob(UNITS + "/*.service") if not os.path.islink(path) and not path.endswith("@.service")}
    units = sorted({*names, process.service} - {"", "rc-local.service"})
    return [unit for unit in units if starts(unit_property(host, unit, "ExecStart"), pattern, unit_property(host, unit, "WorkingDirectory") or "/")]


def unit_property(host: Host, unit: str, name: str) -> str:
    return host.run(["systemctl", "show", "--value", "--property=" + name, "--", unit]).out.strip()


def find_lines(pattern: Pattern[str]) -> List[List[str]]:
    """Return the file and the text of each line that starts the daemon."""
    files = sorted({os.path.realpath(path) for name in BOOT_FILES for path in glob.glob(name) if os.path.isfile(path)})
    return [[file, line] for file in files for line in _commands(read_text(file)) if starts(line, pattern)]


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


def _commands(text: str) -> List[str]:
    return [line for line in _LINE.findall(text) if not line.lstrip().startswith(("#", ": #"))]
