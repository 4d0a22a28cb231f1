# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The container engines, and the options with which they run a daemon. plugins/plugin_utils/render/container_unit.py writes the unit's lines."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Dict, List, Sequence, Tuple

# These options replace the unit's sandbox. The container uses the host's network, so that names and ports are the same as without a container.
SANDBOX = (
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
    return [engine.path, "run", *SANDBOX, *engine.run, "--user=65534:65534", "--entrypoint=" + program, image, *arguments]
