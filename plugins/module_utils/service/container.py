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
from dataclasses import dataclass
from typing import Dict, List, Sequence, Tuple

# These options replace the unit's sandbox. The container uses the host's network, so that names and ports are the same as without a container.
_SANDBOX = (
    "--rm",
    "--network=host",
    # The image was fetched and tested before, and a start must not depend on a registry.
    "--pull=never",
    "--read-only",
    "--tmpfs=/tmp",
    "--cap-drop=all",
    "--security-opt=no-new-privileges",
    # The client writes the output to the unit's log, and no other log gets a copy. With podman's passthrough, the daemon
    # would become the owner of the log file.
    "--log-driver=none",
)

_ACCOUNT = re.compile(r"[A-Za-z_][A-Za-z0-9_.-]*\Z")
_VARIABLE = re.compile(r"[A-Za-z_][A-Za-z0-9_]*\Z")
# Words that systemd accepts without quotes.
_BARE = re.compile(r"[A-Za-z0-9_@%+=:,./{}-]+\Z")


LOADED_IN_DOCKER = "localhost/horaedb-cluster:"


@dataclass(frozen=True)
class Engine:
    """A container engine. `packages`: names in the distribution, each with a path that it provides. `services`: services that the client needs.

    `loaded_as`: the name of an image that was loaded from an archive, with a placeholder for the digest of its configuration.
    """

    name: str
    path: str
    packages: Tuple[Tuple[str, str], ...]
    run: Tuple[str, ...]
    # True if the daemon is a process of the unit, so that systemd can limit and end it.
    in_unit: bool
    services: Tuple[str, ...] = ()
    loaded_as: str = "sha256:%s"


ENGINES: Dict[str, Engine] = {
    engine.name: engine
    for engine in (
        Engine(
            "podman",
            "/usr/bin/podman",
            # Not runc, which needs its own cgroups.
            (("podman", "/usr/bin/podman"), ("crun", "/usr/bin/crun")),
            (
                "--cgroups=disabled",
                "--sdnotify=ignore",
                "--http-proxy=false",
                "--security-opt=label=disable",
                "--umask=0027",
            ),
            True,
        ),
        Engine(
            "docker",
            "/usr/bin/docker",
            # Since Debian 13, docker.io is the engine without its client.
            (("docker.io", "/usr/bin/docker"), ("docker-cli", "/usr/bin/docker")),
            (),
            False,
            ("docker.service",),
            # With containerd's image store, the id of a loaded image is a digest that the archive doesn't contain.
            LOADED_IN_DOCKER + "%s",
        ),
    )
}


def engine_of(name: str) -> Engine:
    if name not in ENGINES:
        raise ValueError("the container engine is %r; there are: %s" % (name, ", ".join(sorted(ENGINES))))
    return ENGINES[name]


def proof(engine: Engine, image: str, program: str, arguments: Sequence[str]) -> List[str]:
    """Return the command that runs the program once with the unit's options. It runs as a user without rights, because the service user may not exist yet."""
    return [engine.path, "run", *_SANDBOX, *engine.run, "--user=65534:65534", "--entrypoint=" + program, image, *arguments]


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
) -> List[str]:
    """Return the lines of [Service] that run `command` in the image @image@."""
    program, *arguments = command.split()
    words = [*_SANDBOX, *engine.run, "--name=" + name]
    # After its client was killed, podman's container may still exist.
    words.append("--replace" if engine.in_unit else "--ulimit=nofile=%d:%d" % (limit_nofile, limit_nofile))
    words += ["--volume=%s:%s:ro" % ("@dir@", "@dir@")]
    words += ["--volume=%s:%s" % (path, path) for path in map(_mountable, writable)]
    # Only the names, because the client's environment has the values from the generation's file. The engine would parse that
    # file differently from systemd, and values on the command line are visible in the process list.
    words += ["--env=" + variable for variable in ("HORAE_GENERATION", *sorted(map(_variable, environment)))]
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
