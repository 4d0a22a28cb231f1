# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Container images on a host: find, fetch, test and remove them."""

from __future__ import annotations

import base64
import json
import posixpath
import re
from dataclasses import dataclass
from typing import Any, List, Mapping, Optional, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.service import container
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import TIMED_OUT, CommandResult, Host, HostReader
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Image, Layout, Refused
from ansible_collections.horaedb.cluster.plugins.module_utils.service.version import version_text

# Seconds for a request that the engine answers from its own records.
_ASK_LIMIT = 60.0
# Seconds for some 100 MB over a slow connection.
_FETCH_LIMIT = 1800.0
# Seconds. An engine without an overlay file system copies the whole image first.
_PROOF_LIMIT = 90.0
_REMOVE_LIMIT = 120.0

_HELP = re.compile(r"(?:Run|See) 'docker ")
_ABSENT = ("no such image", "no such object", "image not known")


@dataclass(frozen=True)
class Source:
    """The source of an image. `archive`: a file on the host, sent from the controller. Without it the host's engine pulls from the registry."""

    archive: str = ""
    username: str = ""
    password: str = ""
    tls_verify: bool = True
    hint: str = ""


def source_of(option: Optional[Mapping[str, Any]]) -> Source:
    values = option or {}
    return Source(
        archive=values.get("path") or "",
        username=values.get("username") or "",
        password=values.get("password") or "",
        tls_verify=values.get("tls_verify") is not False,
        hint=values.get("hint") or "",
    )


def inspect_command(image: Image) -> List[str]:
    """Return the command that succeeds if the image exists."""
    return [_path(image), "image", "inspect", "--format={{.Id}}", image.reference]


def present(host: HostReader, image: Image) -> bool:
    if host.stat(_path(image)) is None:
        return False
    result = host.run(inspect_command(image), _ASK_LIMIT)
    if result.rc == 0:
        return True
    if any(phrase in result.output.lower() for phrase in _ABSENT):
        return False
    raise Refused("%s doesn't answer on this host, so it can't run %s: %s" % (image.engine, image.reference, _last_line(result)))


def fetch(host: Host, layout: Layout, image: Image, source: Source) -> None:
    """Load or pull the image. Raises Refused with the engine's error. The running service isn't touched."""
    result = _load(host, image, source) if source.archive else _pull(host, layout, image, source)
    if result.rc != 0:
        verb = "load the archive with the image" if source.archive else "pull"
        reason = "it timed out after %g s" % _FETCH_LIMIT if result.rc == TIMED_OUT else _last_line(result)
        raise Refused(_with_hint("%s on this host can't %s %s: %s. Nothing was switched." % (image.engine, verb, image.reference, reason), source))
    if not present(host, image):
        raise Refused(
            _with_hint("%s reported success, but doesn't have the image %s. Nothing was switched." % (image.engine, image.reference), source)
        )


def version(host: Host, image: Image) -> str:
    """Return the version output of the program in the image. Raises Refused with the remedy if the program can't run here."""
    if not image.version_command:
        return ""
    argv = container.proof(container.engine_of(image.engine), image.reference, image.program, image.version_command)
    result = host.run(argv, _PROOF_LIMIT)
    if result.rc != 0:
        raise Refused("%s from the image %s doesn't run on this host: %s Nothing was switched." % (image.program, image.reference, explain(result)))
    return version_text(result.out.strip() or result.err.strip(), image.reference[-64:])


def explain(result: CommandResult) -> str:
    """Return the engine's error and its meaning."""
    message = _last_line(result)
    if result.rc == TIMED_OUT:
        return "it timed out after %g s." % _PROOF_LIMIT
    if "NoCgroups" in message:
        return "%s. Install crun: podman can't use another runtime without cgroups of its own." % message
    if "exec format error" in message.lower():
        return "%s. The image is built for another architecture than this host's." % message
    if "no such file or directory" in message.lower() or "executable file" in message.lower():
        return "%s. Check the program's path in the image." % message
    return "exit status %d: %s." % (result.rc, message)


def drop(host: Host, engine: str, reference: str) -> None:
    """Remove an image. Without force, the engine refuses this if the image is in use or has another name."""
    if engine in container.ENGINES:
        host.run([container.ENGINES[engine].path, "image", "rm", reference], _REMOVE_LIMIT)


def named_in(manifest: Mapping[str, Any]) -> Optional[Tuple[str, str]]:
    """Return the engine and image in a generation's manifest."""
    engine, reference = manifest.get("engine"), manifest.get("image")
    return (str(engine), str(reference)) if engine and reference else None


def _load(host: Host, image: Image, source: Source) -> CommandResult:
    return host.run([_path(image), "load", "--quiet", "--input", source.archive], _FETCH_LIMIT)


def _pull(host: Host, layout: Layout, image: Image, source: Source) -> CommandResult:
    podman = image.engine == "podman"
    insecure = ["--tls-verify=false"] if podman and not source.tls_verify else []
    if not source.username:
        return host.run([_path(image), "pull", "--quiet", *insecure, image.reference], _FETCH_LIMIT)
    # With a hidden name, the next run removes the folder if this run is killed.
    folder = posixpath.join(layout.generations, ".login")
    host.mkdir(folder, 0o700, "root")
    config = posixpath.join(folder, "config.json")
    host.write(config, login(image.reference, source.username, source.password).encode(), 0o600, "root")
    command: List[str] = [_path(image), "pull", "--authfile=" + config] if podman else [_path(image), "--config", folder, "pull"]
    result = host.run([*command, "--quiet", *insecure, image.reference], _FETCH_LIMIT)
    host.remove(folder)
    return result


def login(reference: str, username: str, password: str) -> str:
    """Return the login file's content, which is the same for both engines."""
    registry = reference.split("/", 1)[0]
    entry = {"auth": base64.b64encode(("%s:%s" % (username, password)).encode()).decode()}
    # docker uses an old address for its own registry.
    names = [registry, "https://index.docker.io/v1/"] if registry == "docker.io" else [registry]
    return json.dumps({"auths": dict.fromkeys(names, entry)})


def _path(image: Image) -> str:
    return container.engine_of(image.engine).path


def _last_line(result: CommandResult) -> str:
    """Return the last relevant line. podman lists each attempt, docker refers to its help, and both write log lines."""
    lines = [line for line in (result.err.strip() or result.out.strip()).splitlines() if line.strip() and not _HELP.match(line)]
    lines = [line for line in lines if not line.startswith('time="')] or lines
    return lines[-1].rstrip(".") if lines else "it printed nothing"


def _with_hint(text: str, source: Source) -> str:
    return " ".join(filter(None, [text, source.hint]))
