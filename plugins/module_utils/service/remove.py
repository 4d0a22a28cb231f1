# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Stop or remove a daemon. Data and logs are never touched."""

from __future__ import annotations

import posixpath
from typing import Callable, Dict, List, Mapping, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.service import image as service_image
from ansible_collections.horaedb.cluster.plugins.module_utils.service import inspect
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host, refuse_an_orphan
from ansible_collections.horaedb.cluster.plugins.module_utils.service.plan import Service, Step, StepKind
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Layout, Outside, Refused, generation_of

# Seconds. `systemctl stop` itself waits for the unit's TimeoutStopSec=, by default 90 s.
_STOP_LIMIT = 300.0


def stop_plan(layout: Layout, service: Service, at_boot: bool = True) -> Tuple[Step, ...]:
    """Plan a stop that is followed by a start, so the process has to be as old as for a restart."""
    stop = _stop(layout, service)
    if service.enabled and not at_boot:
        stop = (Step(StepKind.DISABLE, "disable %s" % layout.service), *stop)
    return (Step(StepKind.WAIT_FOR_MIN_AGE, "wait until the process is old enough to be stopped"), *stop) if service.up else stop


def rerun_plan(layout: Layout, service: Service) -> Tuple[Step, ...]:
    restart = (Step(StepKind.RESTART, "restart %s as it runs" % layout.service),)
    return (Step(StepKind.WAIT_FOR_MIN_AGE, "wait until the process is old enough to be restarted"), *restart) if service.up else restart


def _stop(layout: Layout, service: Service) -> Tuple[Step, ...]:
    dead = service.active in ("inactive", "failed") and not service.up
    return () if dead else (Step(StepKind.STOP, "stop %s" % layout.service),)


def absent_plan(host: Host, layout: Layout, service: Service, files: Sequence[Outside], links: Sequence[Tuple[str, str]]) -> Tuple[Step, ...]:
    """Plan the removal. `files` and `links` are outside the root, and are removed even if their record is lost."""
    record = inspect.recorded(host, layout)
    steps = list(_stop(layout, service))
    unit = host.read(layout.unit)
    if unit is not None:
        ours = generation_of(unit.decode(errors="replace")) is not None or host.target(layout.link("current")) is not None
        if not ours or host.target(layout.unit) is not None:
            raise Refused("%s wasn't installed by this collection, so nothing was removed. Remove it by hand." % layout.unit)
        steps += [Step(StepKind.DISABLE, "disable %s" % layout.service), Step(StepKind.REMOVE, "remove %s" % layout.unit, layout.unit)]
        steps.append(Step(StepKind.RELOAD, "reload systemd"))
    steps += [Step(StepKind.REMOVE, "remove %s" % path, path) for path in _outside_paths(host, layout, record, files, links)]
    steps += [Step(StepKind.RMDIR, "remove %s if it is empty" % path, path) for path in sorted(record["made"], reverse=True) if host.stat(path)]
    manifests = [inspect.manifest(host, layout.generation(name)) for name in host.names(layout.generations)]
    images = sorted({image for image in map(service_image.named_in, manifests) if image})
    for engine, name in images:
        steps.append(Step(StepKind.REMOVE_IMAGE, "remove the image %s from %s if nothing else uses it" % (name, engine), engine + " " + name))
    # Remove the record after the files that it lists, and the lock last. Runs that wait for the lock notice that its file has changed.
    own = [layout.generations, layout.link("staged"), layout.link("current"), layout.link("previous"), layout.distrusted, layout.record]
    steps += [Step(StepKind.REMOVE, "remove %s" % path, path) for path in own + [layout.lock] if host.stat(path)]
    is_directory = host.stat(layout.root) and host.target(layout.root) is None
    if is_directory and all(posixpath.join(layout.root, name) in own + [layout.lock] for name in host.names(layout.root)):
        steps.append(Step(StepKind.RMDIR, "remove %s" % layout.root, layout.root))
    return tuple(steps)


def carry_out(host: Host, layout: Layout, service: Service, steps: Sequence[Step], min_age: float, block: bool = True) -> List[str]:
    """Carry out the steps and return their descriptions. block: wait for the end of a stop, unless shards need protection in the meantime."""

    def wait_for_age(_arg: str) -> None:
        host.sleep(max(0.0, service.started + min_age - host.monotonic()))
        refuse_an_orphan(host, layout)

    actions: Dict[StepKind, Callable[[str], None]] = {
        StepKind.WAIT_FOR_MIN_AGE: wait_for_age,
        StepKind.STOP: lambda _arg: _systemctl(host, "stop", *([] if block else ["--no-block"]), layout.service),
        StepKind.RESTART: lambda _arg: _systemctl(host, "restart", "--no-block", layout.service),
        StepKind.DISABLE: lambda _arg: _systemctl(host, "disable", "--quiet", layout.service),
        StepKind.RELOAD: lambda _arg: _systemctl(host, "daemon-reload"),
        StepKind.REMOVE_IMAGE: lambda arg: service_image.drop(host, *arg.split(" ", 1)),
        StepKind.REMOVE: host.remove,
        StepKind.RMDIR: lambda path: None if host.names(path) else host.remove(path),
    }
    for step in steps:
        actions[step.kind](step.arg)
    return [step.description for step in steps]


def _outside_paths(
    host: Host, layout: Layout, record: Mapping[str, Sequence[str]], files: Sequence[Outside], links: Sequence[Tuple[str, str]]
) -> List[str]:
    """Return the files and links that the module created. An operator may have put a file in the place of a link."""
    created = {path for path in record["files"] if host.stat(path)}
    created |= {path for path in record["links"] if host.target(path) is not None}
    created |= {file.path for file in files if host.read(file.path) == file.content.encode()}
    created |= {path for path, target in links if host.target(path) == target.replace("@current@", layout.link("current"))}
    return sorted(created)


def kept_directories(host: Host, layout: Layout, links: Sequence[Tuple[str, str]]) -> List[str]:
    """Return the daemon's directories that still exist, because they contain other files or existed before the daemon."""
    return sorted(path for path in {layout.root, *(posixpath.dirname(path) for path, _target in links)} if host.stat(path))


def _systemctl(host: Host, *argv: str) -> None:
    result = host.run(["systemctl", *argv], limit=_STOP_LIMIT)
    if result.rc != 0:
        raise Refused("`systemctl %s` failed with exit status %d: %s" % (" ".join(argv), result.rc, result.output))
