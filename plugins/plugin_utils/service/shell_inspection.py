# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Check with a single shell command whether a daemon is already in the desired state.

The module takes 200 ms on the host, mostly to start Python and load Ansible's library; a shell command takes 10 ms. The module's own code
evaluates the output on the controller. If anything differs from the desired state, the module runs. File contents aren't transferred,
only their digests.
"""

from __future__ import annotations

import base64
import hashlib
import posixpath
import shlex
import stat as modes
from typing import Any, Dict, List, Mapping, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.service import image, inspect, plan
from ansible_collections.horaedb.cluster.plugins.module_utils.service import run as service_run
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CommandResult, HostReader, Stat
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import MANIFEST, MARK, Desired, Layout

# Each line has a keyword and its values. The path is last, because it may contain spaces.
_SCRIPT = """
export LC_ALL=C
seen='stat %%f %%u %%g %%s %%.9Y %%i %%n'
stat -c "$seen" -- %(paths)s 2>/dev/null
find %(folders)s -mindepth 1 -maxdepth 1 -exec stat -c "$seen" {} + 2>/dev/null
find %(links)s -maxdepth 0 -type l -printf 'link %%p\\t%%l\\n' 2>/dev/null
sha256sum -- %(digests)s 2>/dev/null | sed 's/^/digest /'
for file in %(texts)s; do [ -f "$file" ] && echo "text $(base64 -w 0 "$file") $file"; done
for group in %(group)s root; do echo "group $(getent group $group | cut -d: -f3) $group"; done
[ -e %(root)s ] || stat -f -c 'room %%a %%S' ~
[ ! -e %(lock)s ] || flock --nonblock %(lock)s true || echo busy
shown=$(systemctl show %(service)s --property=%(properties)s)
echo "$shown" | sed 's/^/show /'
pid=$(echo "$shown" | sed -n 's/^MainPID=//p')
%(image)s
[ "${pid:-0}" != 0 ] && tr '\\0' '\\n' <"/proc/$pid/environ" | sed -n 's/^%(mark)s=/generation /p'
echo over
"""


class NotInspected(Failure):
    """The shell command didn't read a required item, so the module has to run."""

    kind = "daemon.not_seen"


def script(desired: Desired, provides: Sequence[str] = ()) -> str:
    """Return the script to run as root on the host. provides: paths that belong to the required packages."""
    layout = desired.layout
    outside = [file.path for file in desired.outside]
    links = [path for path, _target in desired.links]
    return _SCRIPT % {
        "paths": shlex.join([layout.root_target, layout.generations, *outside, *links, *provides]),
        "folders": shlex.join([layout.generations, desired.directory]),
        "links": shlex.join([*(layout.link(name) for name in inspect.LINKS), *links]),
        "digests": shlex.join([*(posixpath.join(desired.directory, name) for name in desired.texts), *outside, layout.unit]),
        "texts": shlex.join([posixpath.join(desired.directory, MANIFEST), layout.record, layout.distrusted]),
        "group": shlex.quote(desired.group),
        "root": shlex.quote(layout.root),
        "lock": shlex.quote(layout.lock),
        "service": shlex.quote(layout.service),
        "properties": inspect.PROPERTIES,
        "mark": MARK,
        "image": shlex.join(image.inspect_command(desired.image)) + " >/dev/null 2>&1 && echo image" if desired.image else "",
    }


def unchanged(desired: Desired, options: Mapping[str, Any], output: str) -> Optional[Dict[str, Any]]:
    """Return the module's result if the script's output shows no difference, else None."""
    try:
        host = _InspectedHost(desired, output)
        state = inspect.read_facts(host, desired)
        steps = plan.plan(desired, state, options["state"], options["force"], options["keep"])
        missing = [package for package in options["packages"] if host.stat(package["provides"]) is None]
        return None if steps or missing else service_run.outcome(host, desired, state, steps)
    except (NotInspected, ValueError, LookupError):
        return None


def room_on_a_new_host(output: str) -> int:
    """Return the free bytes for files to send, from the script's output. 0 if the daemon is installed and may already have its program."""
    rooms = [line.split()[1:] for line in output.splitlines() if line.startswith("room ")]
    return int(rooms[0][0]) * int(rooms[0][1]) if rooms else 0


class _InspectedHost(HostReader):
    """The host as described by the script's output. It can't be changed."""

    def __init__(self, desired: Desired, output: str) -> None:
        """Parse the output. Raises ValueError or LookupError for any other text."""
        lines = output.splitlines()
        if "over" not in lines:
            raise ValueError(output[-200:])
        if "busy" in lines:
            # The lock of a run whose controller died. The module waits for it.
            raise NotInspected(desired.layout.lock)
        sections: Dict[str, List[str]] = {}
        for line in lines:
            keyword, _blank, rest = line.partition(" ")
            sections.setdefault(keyword, []).append(rest)
        self._layout: Layout = desired.layout
        self._directory = desired.directory
        self._stats = dict(_stat(line) for line in sections.get("stat", ()))
        self._targets = dict(line.split("\t", 1) for line in sections.get("link", ()))
        # sha256sum writes two blanks between the digest and the path.
        self._digests = {path: digest for digest, path in (line.split("  ", 1) for line in sections.get("digest", ()))}
        self._texts = {path: base64.b64decode(text) for text, path in (line.split(" ", 1) for line in sections.get("text", ()))}
        self._gids = {group: gid for gid, group in (line.split(" ", 1) for line in sections.get("group", ()))}
        self._shown = "\n".join(sections.get("show", ()))
        # The module handles a missing image or an engine that doesn't answer.
        self._image = image.inspect_command(desired.image) if desired.image and "image" in sections else []
        self._generation = "".join("%s=%s\0" % (MARK, line) for line in sections.get("generation", ()))
        contents = [*desired.texts.values(), *(file.content.encode() for file in desired.outside)]
        self._contents = {hashlib.sha256(content).hexdigest(): content for content in contents}

    def read(self, path: str) -> Optional[bytes]:
        if path.startswith("/proc/"):
            return self._generation.encode()
        if path in self._digests:
            content = self._contents.get(self._digests[path])
            if content is None:
                raise NotInspected(path)
            return content
        # Only this file may be missing.
        if path in self._texts or path == self._layout.distrusted:
            return self._texts.get(path)
        raise NotInspected(path)

    def stat(self, path: str) -> Optional[Stat]:
        if path not in self._stats:
            raise NotInspected(path)
        return self._stats[path]

    def names(self, path: str) -> List[str]:
        if path not in (self._layout.generations, self._directory):
            raise NotInspected(path)
        return sorted(posixpath.basename(entry) for entry in self._stats if posixpath.dirname(entry) == path)

    def target(self, path: str) -> Optional[str]:
        return self._targets.get(path)

    def gid(self, group: str) -> Optional[int]:
        return int(self._gids[group])

    def run(self, argv: Sequence[str], limit: float = 0) -> CommandResult:
        if self._image and list(argv) == self._image:
            return CommandResult(0, "", "")
        if list(argv[:2]) != ["systemctl", "show"]:
            raise NotInspected("%s, in %g s" % (" ".join(argv), limit))
        return CommandResult(0, self._shown, "")

    def digest(self, path: str) -> str:
        raise NotInspected(path)


def _stat(line: str) -> Tuple[str, Stat]:
    mode, uid, gid, size, mtime, inode, path = line.split(" ", 6)
    seconds, _point, nanoseconds = mtime.partition(".")
    kinds = {modes.S_IFREG: "file", modes.S_IFDIR: "directory", modes.S_IFLNK: "link"}
    bits = int(mode, 16)
    stat = Stat(
        mode=modes.S_IMODE(bits),
        uid=int(uid),
        gid=int(gid),
        size=int(size),
        mtime_ns=int(seconds) * 10**9 + int(nanoseconds),
        inode=int(inode),
        kind=kinds.get(modes.S_IFMT(bits), "other"),
    )
    return path, stat
