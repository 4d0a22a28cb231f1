# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Decide whether a shell command starts a daemon, or only mentions it."""

from __future__ import annotations

import os
import re
import shutil
from dataclasses import dataclass
from typing import Dict, Iterator, List, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.processes import read_text

SHELLS = ("sh", "bash", "dash", "zsh", "source", ".")
# Words that are followed by a command, possibly after options.
WRAPPERS = (
    *SHELLS,
    *("if", "then", "else", "elif", "while", "until", "do", "!", "{", "exec", "nohup", "setsid", "env", "sudo", "su", "runuser", "setpriv"),
    *("nice", "ionice", "taskset", "numactl", "stdbuf", "timeout", "flock", "screen", "tmux", "daemonize", "start-stop-daemon"),
)
MANAGERS = ("docker", "podman", "systemctl", "service")
# Bytes. Larger files aren't start scripts.
SCRIPT_SIZE = 1 << 16
# Scripts that call scripts.
DEPTH = 3
# A line with its continuation lines.
LINE = re.compile(r"^(?![ \t]*(?:: )?#)(?:.*\\\n)*.+", re.MULTILINE)
_ASSIGNMENT = re.compile(r"(\w+)=(.*)")


@dataclass(frozen=True)
class Command:
    """folder: the base of relative paths. home: the home directory of its user."""

    text: str
    folder: str = "/"
    home: str = "/"

    def starts(self, program: str, names: Sequence[str] = ()) -> bool:
        """Return True if it runs the program or its image, or starts a container or a unit with one of these names."""
        targets = {*names, *(re.sub(r"\.service$", "", name) for name in names)}
        for name, *arguments in _executed(self.text, program, {"PWD": self.folder, "HOME": self.home}, DEPTH):
            if name == program and {"-V", "--version", "--help"}.isdisjoint(arguments):
                return True
            if name in MANAGERS and not {"run", "start", "restart"}.isdisjoint(arguments):
                has_image = "run" in arguments and any(re.fullmatch(r"(.*/)?%s([:@].*)?" % program, word) for word in arguments)
                if has_image or not targets.isdisjoint(word.rpartition("--name=")[2] for word in arguments):
                    return True
        return False

    def mentions(self, program: str) -> bool:
        """Return True if the program's name is in the command, or in a small file that it names."""
        words = re.findall(r"[\w./+-]+", _expand(self.text, {"HOME": self.home}))
        words += [name + suffix for name in ("compose", "docker-compose") for suffix in (".yml", ".yaml") if "compose" in self.text]
        folders = [self.folder, *(word for word in words if word.startswith("/") and os.path.isdir(word))]
        files = [_read_script(os.path.join(base, word)) for word in words for base in folders if not word.endswith((".log", ".out"))]
        return any(re.search(r"%s(?![\w./-])" % program, line) for text in (self.text, *files) for line in LINE.findall(text))


def _executed(text: str, program: str, variables: Dict[str, str], depth: int) -> Iterator[List[str]]:
    """Yield the name and the arguments of each command, also of the scripts that the text executes."""
    for part in (part for line in LINE.findall(text) for part in re.split(r"[;&|()`]", line.replace("\\\n", " "))):
        words, wrapper = re.sub("[\"']", "", _expand(part, variables)).split(), ""
        while words:
            word = words.pop(0)
            name, path, assignment = os.path.basename(word), os.path.join(variables["PWD"], word), _ASSIGNMENT.fullmatch(word)
            is_script = os.path.isfile(path) and (wrapper in SHELLS or os.access(path, os.X_OK))
            if assignment:
                variables[assignment[1]] = assignment[2]
            elif name in WRAPPERS:
                wrapper = name
            elif name == "cd":
                variables["PWD"] = os.path.join(variables["PWD"], words[0] if words else variables["HOME"])
                break
            elif not wrapper or is_script or name in (program, *MANAGERS) or shutil.which(word):
                yield [name, *words]
                if depth and name not in (program, *MANAGERS):
                    yield from _executed(_read_script(path if is_script else shutil.which(word) or ""), program, dict(variables), depth - 1)
                break


def _expand(text: str, variables: Dict[str, str]) -> str:
    return re.sub(r"\$\{?(\w+)\}?|(?<![^\s='\"])~(?=/|\s|$)", lambda match: variables.get(match[1] or "HOME", match[0]), text)


def _read_script(path: str) -> str:
    text = read_text(path) if os.path.isfile(path) and os.path.getsize(path) < SCRIPT_SIZE else ""
    return "" if "\0" in text else text
