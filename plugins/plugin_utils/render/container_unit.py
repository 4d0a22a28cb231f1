# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Build the command line that runs a daemon as a container in the foreground of its unit. Pure.

The engine's client is the unit's main process: it forwards signals, ends with the daemon's exit status, and has the generation in its
environment, like a daemon without a container. So the code that reads, stops, restarts or rolls back a service is the same for both.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.service.container import SANDBOX, Engine

_ACCOUNT = re.compile(r"[A-Za-z_][A-Za-z0-9_.-]*\Z")
_VARIABLE = re.compile(r"[A-Za-z_][A-Za-z0-9_]*\Z")
# Words that systemd accepts without quotes.
_BARE = re.compile(r"[A-Za-z0-9_@%+=:,./{}-]+\Z")


def service_lines(
    engine: Engine,
    name: str,
    user: str,
    group: str,
    command: str,
    writable: Sequence[str],
    environment: Sequence[str],
    limit_nofile: int,
    options: Sequence[str] = (),
) -> list[str]:
    """Return the lines of [Service] that run `command` in the image @image@."""
    program, *arguments = command.split()
    words = [*SANDBOX, *engine.run, "--name=" + name]
    # After its client was killed, podman's container may still exist.
    words.append("--replace" if engine.in_unit else "--ulimit=nofile=%d:%d" % (limit_nofile, limit_nofile))
    words.append("--volume=@dir@:@dir@:ro")
    words += ["--volume=%s:%s" % (path, path) for path in map(_mountable, writable)]
    # Only the names, because the client's environment has the values from the generation's file. The engine would parse that
    # file differently from systemd, and values on the command line are visible in the process list.
    words += ["--env=" + variable for variable in ("HORAE_GENERATION", *sorted(map(_variable, environment)))]
    # Upstream's entrypoint starts Grafana and makes the data accessible to all users.
    words += [*options, "--entrypoint=" + program, "@image@", *arguments]
    lines = ["ExecStart=%s %s" % (_run(engine, _account(user), _account(group)), " \\\n    ".join([engine.path, *map(_word, words)]))]
    if not engine.in_unit:
        # If the client is killed, its container keeps running. Discard the output, because a missing container would look like a failure in the log.
        remove = "-/bin/sh -c '%s rm --force %s >/dev/null 2>&1'" % (engine.path, _account(name))
        lines = ["ExecStartPre=" + remove, *lines, "ExecStopPost=" + remove]
    # Only the client receives SIGTERM, and forwards it. After the stop timeout, the remaining processes are killed too.
    return [*lines, "KillMode=mixed"]


def _run(engine: Engine, user: str, group: str) -> str:
    """Return the beginning of the command, with values that only a shell on the host can look up at each start."""
    # The image doesn't contain the host's users.
    options = '--user="$$(id -u %s):$$(getent group %s | cut -d: -f3)"' % (user, group)
    if engine.in_unit:
        # Not --ulimit=host: podman first raises its own limit to 1048576, if it may.
        options += ' --ulimit="nofile=$$(ulimit -Sn):$$(ulimit -Hn)"'
        # podman's default is higher than the unit's limit, and not every host may raise it.
        options += ' --ulimit="nproc=$$(prlimit --nproc --raw --noheadings --output=HARD | sed s/unlimited/-1/)"'
    return """/bin/sh -c 'exec "$$0" run %s "$$@"'""" % options


def _word(text: str) -> str:
    """Quote a word of a systemd command line. The placeholders of the module `daemon` stay unchanged."""
    escaped = text.replace("%", "%%").replace("$", "$$")
    if _BARE.match(escaped):
        return escaped
    return '"%s"' % escaped.replace("\\", "\\\\").replace('"', '\\"')


def _mountable(path: str) -> str:
    if not path.startswith("/") or any(c in path for c in ":\n"):
        raise ValueError("%r can't be mounted into a container. Use an absolute path without a colon" % path)
    return path


def _account(name: str) -> str:
    if not _ACCOUNT.match(name):
        raise ValueError("%r can't be the name of a user or a group (letters, digits, dot, dash and underscore)" % name)
    return name


def _variable(name: str) -> str:
    if not _VARIABLE.match(name):
        raise ValueError("%r can't be the name of an environment variable (letters, digits and _ only)" % name)
    return name
