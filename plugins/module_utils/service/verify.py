# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Test a generation on its host before it gets its final name."""

from __future__ import annotations

import os
import posixpath
import re
from typing import Callable, Iterator, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.service import image
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CANNOT_RUN, TIMED_OUT, CommandResult, Host
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import FURTHER, Desired, Refused
from ansible_collections.horaedb.cluster.plugins.module_utils.service.version import version_text

# Seconds. A daemon that needs longer to print its version hangs.
VERSION_LIMIT = 20.0
CHECK_LIMIT = 60.0

_NEWER_LIBC = re.compile(r"version `(\w+_[\d.]+)' not found")
_NO_LIBRARY = re.compile(r"error while loading shared libraries: ([^:]+):")

# systemd's message about a line that it ignores, with exit status 0.
_IGNORED = re.compile(r":(\d+): (.*\bignor(?:ing|ed)\b.*)", re.IGNORECASE)

# Also matches `v2.1.0` and `2.1.0-rc1`.
_NUMBERS = re.compile(r"(?<![\d.])(\d+)\.(\d+)\.(\d+)")


def version(host: Host, desired: Desired, directory: str) -> str:
    """Return the version output of the binary in `directory`. Raises Refused with the remedy if the binary can't run here."""
    if desired.image:
        return _checked_version(desired, image.version(host, desired.image), desired.image.version_command)
    if desired.binary is None or not desired.binary.version_command:
        return ""
    path = posixpath.join(directory, desired.binary.name)
    # The service user must be able to run it.
    result = host.run_as(desired.user, desired.group, [path, *desired.binary.version_command], VERSION_LIMIT)
    if result.rc != 0:
        raise Refused(
            "%s doesn't run on this host: %s Nothing was switched; the new binary was removed again."
            % (desired.binary.name, explain(result, path, _is_noexec, os.uname().machine))
        )
    return _checked_version(desired, version_text(result.out.strip() or result.err.strip(), desired.binary.sha256), desired.binary.version_command)


def _checked_version(desired: Desired, output: str, command: Sequence[str]) -> str:
    """Return the version output. Raises Refused if it comes from another program or is empty, as from /bin/true."""
    if command and desired.product.lower() not in output.lower():
        facts = (desired.name, desired.product, " ".join(command), output[:200])
        raise Refused("the program for %s isn't %s: with %s it prints %r. Nothing was switched." % facts)
    return output


def refuse_downgrade(name: str, new_version: str, version_in_use: str) -> None:
    """Raise Refused for a downgrade. Versions without a number can't be compared and are accepted."""
    new, old = _NUMBERS.search(new_version), _NUMBERS.search(version_in_use)
    if new and old and tuple(map(int, new.groups())) < tuple(map(int, old.groups())):
        raise Refused(
            "the new binary of %s is %s, and %s is in use on this host: an older version may not understand the data. Nothing was switched. "
            "To downgrade anyway, check upstream's release notes and add -e horaedb_cluster_allow_downgrade=true" % (name, new.group(0), old.group(0))
        )


def explain(result: CommandResult, path: str, noexec: Callable[[str], bool], machine: str) -> str:
    """Return the loader's error and its meaning."""
    output = result.output.replace(posixpath.dirname(path) + "/", "")
    newer = _NEWER_LIBC.search(output)
    if newer:
        return "%s. It was built for a newer system (%s) than this one: use a binary built on this release or an older one." % (output, newer.group(1))
    library = _NO_LIBRARY.search(output)
    if library:
        return "%s. Install the package that has %s, or use a binary that doesn't need it." % (output, library.group(1))
    if "Exec format error" in output:
        return "%s. It is built for another architecture than %s, or it is not a program at all (a saved error page?)." % (output, machine)
    if "Permission denied" in output and noexec(path):
        return "%s. The filesystem that holds %s is mounted noexec: mount it without, or choose another root." % (output, path)
    if "Permission denied" in output:
        return (
            "%s. Its filesystem isn't mounted noexec, so the service user may not pass one of the directories above it, or SELinux or AppArmor "
            "forbids it: `namei -l %s`." % (output, posixpath.dirname(posixpath.dirname(path)))
        )
    if "No such file or directory" in output and result.rc == CANNOT_RUN:
        return "%s. The file exists, but its loader is missing: it was built for a different C library." % output
    if result.rc == TIMED_OUT:
        return "it timed out after %g s." % VERSION_LIMIT
    if result.rc == CANNOT_RUN:
        return "%s." % output
    return "exit status %d: %s." % (result.rc, output or "it printed nothing")


def unit(host: Host, desired: Desired, directory: str) -> None:
    """Check the unit with systemd. Its messages about other units are ignored."""
    scratch = posixpath.join(directory, "verify", desired.layout.service)
    host.mkdir(posixpath.dirname(scratch), 0o750, desired.group)
    text = desired.fill(desired.unit_text, directory)
    host.write(scratch, text.encode(), 0o640, desired.group)
    result = host.run(["systemd-analyze", "verify", "--man=no", scratch], limit=CHECK_LIMIT)
    host.remove(posixpath.dirname(scratch))
    lines = [line for line in result.output.splitlines() if desired.layout.service in line]
    if result.rc != 0 and not all(map(_IGNORED.search, lines)):
        raise Refused("systemd refuses the unit %s: %s" % (desired.layout.service, "; ".join(lines)))
    ignored = list(_ignored_lines(text, [line for line in lines if "verify/%s:" % desired.layout.service in line]))
    if ignored:
        raise Refused(
            "systemd would ignore %s in the unit %s. Correct the variable that sets it, such as horaedb_service_options."
            % ("; ".join(ignored), desired.layout.service)
        )


def _ignored_lines(unit_text: str, reported: Sequence[str]) -> Iterator[str]:
    """Return the operator's lines that systemd would ignore. Older versions of systemd may also ignore lines of our sandbox, which is accepted."""
    lines = unit_text.split("\n")
    for match in filter(None, map(_IGNORED.search, reported)):
        number = int(match.group(1))
        if FURTHER in lines[: number - 1]:
            yield "%s (%s)" % (lines[number - 1], match.group(2))


def checks(host: Host, desired: Desired, directory: str) -> None:
    """Run the caller's commands on the new files. Raises Refused if one of them fails."""
    for argv in desired.checks:
        result = host.run([desired.fill(word, directory) for word in argv], limit=CHECK_LIMIT)
        if result.rc != 0:
            output = result.output.replace(directory, desired.directory)
            raise Refused("`%s` refuses the new configuration (exit status %d): %s" % (" ".join(argv), result.rc, output))


def _is_noexec(path: str) -> bool:
    return bool(os.statvfs(path).f_flag & os.ST_NOEXEC)
