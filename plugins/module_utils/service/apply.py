# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Install a generation on the host and start it. Return to the previous generation if the service doesn't get ready.

Transaction._run_step lists the steps in their order. A plan omits the steps that the host doesn't need.

A run may be killed after any step, and the next run's plan then completes the work. So no step undoes its work in a
`finally`, and every directory with a final name under generations/ is complete.
"""

from __future__ import annotations

import json
import posixpath
import re
from dataclasses import dataclass, field
from functools import partial
from typing import Any, Callable, Dict, Iterator, List, Mapping, NoReturn, Optional, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.waits import Wait
from ansible_collections.horaedb.cluster.plugins.module_utils.service import directories, inspect, verify
from ansible_collections.horaedb.cluster.plugins.module_utils.service import image as service_image
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host, refuse_an_orphan
from ansible_collections.horaedb.cluster.plugins.module_utils.service.inspect import BINARY_MODE, DIRECTORY_MODE, ROOT, TEXT_MODE, UNIT_MODE
from ansible_collections.horaedb.cluster.plugins.module_utils.service.plan import ACTIVATION, ServiceFacts, Step, StepKind
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import (
    MANIFEST,
    Binary,
    Desired,
    Refused,
    generation_of,
    place_of,
)
from ansible_collections.horaedb.cluster.plugins.module_utils.service.wait_ready import NotReady, Watch

_SYSTEMD_LIMIT = 120.0
_INTERVAL = 0.2


class RolledBack(Failure):
    """The new generation didn't get ready. `is_restored`: whether the previous one runs again."""

    kind = "daemon.rolled_back"

    def __init__(self, message: str, is_restored: bool) -> None:
        super().__init__(message)
        self.is_restored = is_restored

    def fields(self) -> Dict[str, Any]:
        return {"rolled_back": self.is_restored}


@dataclass(frozen=True)
class Limits:
    """Time limits in seconds, the number of crashes that counts as a failure, and the number of log records in messages."""

    ready: float
    rollback: float
    min_age: float
    crashes: int
    lines: int


@dataclass
class Transaction:
    host: Host
    desired: Desired
    host_state: ServiceFacts
    limits: Limits
    new_watch: Callable[[], Watch]
    new_wait: Callable[[], Optional[Wait]]
    start_after: Optional[Wait] = None
    before_restart: Optional[Callable[[Host], None]] = None
    downgrade: bool = False
    transferred: str = ""
    image_source: service_image.Source = service_image.Source()
    version: str = ""
    done: List[str] = field(default_factory=list)
    _watch: Optional[Watch] = None
    _restarted: bool = False
    _fetched: bool = False
    _missing_service: str = ""

    def run(self, steps: Sequence[Step]) -> None:
        """Carry out the steps. Raises Refused if nothing was switched, and RolledBack if a switch failed, even if it couldn't be undone."""
        for step in steps:
            try:
                self._run_step(step)
            except (NotReady, Refused, OSError) as failure:
                if step.kind not in ACTIVATION:
                    raise
                self._roll_back(failure)
            self.done.append(step.description)

    def _run_step(self, step: Step) -> None:
        actions: Dict[StepKind, Callable[[str], None]] = {
            StepKind.REMOVE_LEFTOVER: self.host.remove,
            StepKind.RECORD_OUTSIDE_FILES: self._record_outside_files,
            StepKind.WRITE_OUTSIDE_FILE: self._write_outside_file,
            StepKind.REMOVE_OUTSIDE_FILE: self._remove_outside_file,
            StepKind.SET_OWNER: self._set_owner,
            StepKind.MARK_STALE: self._mark_process_stale,
            StepKind.FETCH_IMAGE: self._fetch_image,
            StepKind.STAGE: self._stage,
            StepKind.CORRECT_FILE: self._correct_file,
            StepKind.CREATE_LINK: self._create_link,
            StepKind.LINK_STAGED: partial(self._link_generation, "staged"),
            StepKind.UNLINK_STAGED: self._unlink_staged,
            StepKind.WAIT_FOR_MIN_AGE: self._wait_for_min_age,
            StepKind.WRITE_UNIT: self._write_unit,
            StepKind.ENABLE: self._enable,
            StepKind.RELOAD: self._reload,
            StepKind.RESTART: self._restart,
            StepKind.WAIT_UNTIL_READY: self._wait_until_ready,
            StepKind.MAKE_CURRENT: self._make_current,
            StepKind.PRUNE: self._prune,
        }
        actions[step.kind](step.arg)

    # Files of the host

    def _record_outside_files(self, _arg: str) -> None:
        new_paths = inspect.record_of(self.desired)
        record = inspect.recorded(self.host, self.desired.layout)
        new_paths["made"] = [parent for paths in new_paths.values() for path in paths for parent in self._missing_parents(path)]
        self._write_record({kind: sorted(set(record[kind]) | set(new_paths[kind])) for kind in record})

    def _missing_parents(self, path: str) -> Iterator[str]:
        parent = posixpath.dirname(path)
        while self.host.stat(parent) is None:
            yield parent
            parent = posixpath.dirname(parent)

    def _remove_outside_file(self, path: str) -> None:
        # Keep the path in the record until the file is gone.
        self.host.remove(path)
        record = inspect.recorded(self.host, self.desired.layout)
        self._write_record({kind: [p for p in paths if p != path] for kind, paths in record.items()})

    def _write_record(self, record: Mapping[str, Sequence[str]]) -> None:
        self.host.write(self.desired.layout.record, json.dumps(record).encode(), TEXT_MODE, ROOT)

    def _write_outside_file(self, path: str) -> None:
        file = next(f for f in self.desired.outside if f.path == path)
        self._make_parent(path)
        self.host.write(path, file.content.encode(), file.mode, ROOT)
        if file.apply == "sysusers":
            self._run(["systemd-sysusers", path])
        elif file.apply == "tmpfiles":
            for command in directories.commands(self.host, path):
                self._run(command)

    def _set_owner(self, _arg: str) -> None:
        layout = self.desired.layout
        for directory in [layout.root, layout.generations]:
            self.host.mkdir(directory, inspect.PASSAGE_MODE, ROOT)
        if self.desired.generation in self.host_state.generations:
            self.host.own(self.desired.directory, DIRECTORY_MODE, self.desired.group)

    def _create_link(self, path: str) -> None:
        self._make_parent(path)
        self.host.symlink(self.desired.fill(dict(self.desired.links)[path]), path)

    def _make_parent(self, path: str) -> None:
        if self.host.stat(posixpath.dirname(path)) is None:
            self.host.mkdir(posixpath.dirname(path), 0o755, ROOT)

    # The generation

    def _fetch_image(self, _arg: str) -> None:
        if self.desired.image:
            service_image.fetch(self.host, self.desired.layout, self.desired.image, self.image_source)
            self._fetched = True

    def _stage(self, _arg: str) -> None:
        scratch = posixpath.join(self.desired.layout.generations, ".new-" + self.desired.generation)
        try:
            self.host.mkdir(scratch, DIRECTORY_MODE, self.desired.group)
            for name in self.desired.texts:
                self._write_text(scratch, name)
            if self.desired.binary:
                self._place_binary(scratch, self.desired.binary)
            self.version = verify.version(self.host, self.desired, scratch)
            if not self.downgrade:
                verify.refuse_downgrade(self.desired.name, self.version, self._version_in_use())
            verify.unit(self.host, self.desired, scratch)
            verify.checks(self.host, self.desired, scratch)
            self._write_manifest(scratch)
        except (Refused, OSError):
            self.host.remove(scratch)
            if self._fetched and self.desired.image:
                service_image.drop(self.host, self.desired.image.engine, self.desired.image.reference)
            raise
        self.host.rename(scratch, self.desired.directory)

    def _version_in_use(self) -> str:
        if self.host_state.current is None:
            return ""
        return inspect.recorded_version(self.host, self.desired.layout.generation(self.host_state.current))

    def _correct_file(self, name: str) -> None:
        damage = next(d for d in self.host_state.damage if d.name == name)
        binary = self.desired.binary if self.desired.binary and self.desired.binary.name == name else None
        if damage.kind == "attributes":
            mode = BINARY_MODE if binary else TEXT_MODE
            self.host.own(posixpath.join(self.desired.directory, name), mode, self.desired.group)
        elif binary:
            self._place_binary(self.desired.directory, binary)
        elif name == MANIFEST:
            self._write_manifest(self.desired.directory)
        else:
            self._write_text(self.desired.directory, name)

    def _mark_process_stale(self, _arg: str) -> None:
        self.host.write(self.desired.layout.distrusted, self.host_state.service.invocation.encode(), TEXT_MODE, ROOT)

    def _write_text(self, directory: str, name: str) -> None:
        self.host.write(posixpath.join(directory, name), self.desired.texts[name], TEXT_MODE, self.desired.group)

    def _place_binary(self, directory: str, binary: Binary) -> None:
        path = posixpath.join(directory, binary.name)
        if self.host_state.same_binary:
            self.host.hardlink(self.host_state.same_binary, path)
            digest = self.host.digest(path)
        else:
            digest = self.host.copy(self.transferred, path, BINARY_MODE, self.desired.group)
        if digest != binary.sha256:
            self.host.remove(path)
            raise Refused("the copy of %s on this host has the digest %s; expected %s. Run it again." % (binary.name, digest, binary.sha256))

    def _write_manifest(self, directory: str) -> None:
        manifest: Dict[str, object] = {"generation": self.desired.generation}
        binary, image = self.desired.binary, self.desired.image
        stat = self.host.stat(posixpath.join(directory, binary.name)) if binary else None
        if image or stat:
            # If the manifest was lost, read the version again, because it is needed to detect a downgrade.
            self.version = self.version or inspect.recorded_version(self.host, directory) or verify.version(self.host, self.desired, directory)
            manifest.update(version=self.version)
        if binary and stat:
            manifest.update(program=binary.name, sha256=binary.sha256, binary=inspect.identity(stat))
        if image:
            manifest.update(engine=image.engine, image=image.reference)
        self.host.write(posixpath.join(directory, MANIFEST), json.dumps(manifest).encode(), TEXT_MODE, self.desired.group)

    def _unlink_staged(self, _arg: str) -> None:
        self.host.remove(self.desired.layout.link("staged"))

    def _prune(self, generation: str) -> None:
        self._drop_image_of(generation)
        path = self.desired.layout.generation(generation)
        hidden = posixpath.join(posixpath.dirname(path), ".old-" + generation)
        # Hide the directory first: an interrupted removal must not leave an incomplete generation that looks complete.
        self.host.rename(path, hidden)
        self.host.remove(hidden)

    def _drop_image_of(self, generation: str) -> None:
        """Remove the image before its generation. If the run is killed in between, the next run prunes the generation, but it wouldn't know the image."""
        layout = self.desired.layout
        images = {g: service_image.named_in(inspect.manifest(self.host, layout.generation(g))) for g in self.host.names(layout.generations)}
        image = images.pop(generation, None)
        if image and image not in images.values():
            service_image.drop(self.host, *image)

    # The service

    def _wait_for_min_age(self, _arg: str) -> None:
        remaining = self.limits.min_age - (self.host.monotonic() - self.host_state.service.started)
        if remaining > 0:
            self.host.sleep(remaining)

    def _write_unit(self, _arg: str) -> None:
        self.host.write(self.desired.layout.unit, self.desired.unit.encode(), UNIT_MODE, ROOT)

    def _enable(self, _arg: str) -> None:
        # The reload is the slowest part, and the next step does it anyway.
        self._systemctl("enable", "--quiet", "--no-reload")
        # systemctl doesn't sync the link, without which the service wouldn't start after a power cut.
        for target in re.findall(r"^WantedBy=(\S+)$", self.desired.unit, re.MULTILINE):
            self._run(["sync", "%s/%s.wants" % (posixpath.dirname(self.desired.layout.unit), target)])

    def _restart(self, verb: str) -> None:
        if verb == "restart":
            if self.before_restart:
                self.before_restart(self.host)
            refuse_an_orphan(self.host, self.desired.layout)
        elif self.start_after:
            self._missing_service = wait(self.start_after.poll, self.limits.ready, _INTERVAL, clock=self.host).missing or ""
            # After a boot, systemd may have started it in the meantime.
            if inspect.service(self.host, self.desired.layout).running == self.desired.generation:
                return
        self._watch = self.new_watch()
        self._restarted = True
        # Don't wait for systemctl: if the process stops slowly, its shards may need protection before it ends.
        self._systemctl("restart", "--no-block")

    def _wait_until_ready(self, _arg: str) -> None:
        self._watch = self._watch or self.new_watch()
        self._watch.until_ready(self.desired.generation, self.new_wait(), self.limits.ready, self.limits.crashes, self._restarted)

    def _make_current(self, _arg: str) -> None:
        former = self.host_state.current
        if former and former != self.desired.generation and former in self.host_state.generations:
            self._link_generation("previous", former)
        self._link_generation("current", self.desired.generation)
        self.host.remove(self.desired.layout.link("staged"))
        self.host.remove(self.desired.layout.distrusted)

    # Rollback

    def _roll_back(self, error: Exception) -> NoReturn:
        message = "%s: generation %s: %s." % (self.desired.name, self.desired.generation, error)
        if self._missing_service:
            message += " A service that it needs was missing for %g s before its start: %s." % (self.limits.ready, self._missing_service)
        if self._watch:
            tail = self._watch.log_tail(self.limits.lines)
            message += "\nFrom its log:\n%s\n" % tail if tail else " It wrote nothing. "
        former = self._generation_in_other_directory or self.host_state.current
        if former == self.desired.generation:
            raise RolledBack("%sNo file was changed, so there is no previous version to restore. systemd restarts the daemon if it exits." % message, False)
        if former is None or former not in (self._generation_in_other_directory, *self.host_state.generations):
            raise RolledBack(message + self._stop_without_rollback(), False)
        unit = self._unit_of(former)
        # The generation that ran until now has the current data. A daemon whose data is moved was stopped before.
        if unit and self.host_state.service.running != former and place_of(unit) != place_of(self.desired.unit):
            raise RolledBack(
                "%sThe previous version used another data directory or user and would resume with old data, so it isn't restored. systemd restarts "
                "the daemon if it exits. Check `systemctl status %s` on the host." % (message, self.desired.layout.service),
                False,
            )
        try:
            self._restore_generation(former)
        except (NotReady, Refused, OSError) as failure:
            raise RolledBack(
                "%sThe unit was rolled back to generation %s, which didn't become ready either: %s. Check `systemctl status %s` on the host."
                % (message, former, failure, self.desired.layout.service),
                False,
            ) from failure
        raise RolledBack(
            "%sThe previous generation %s is in place again%s. The failed one is left in %s for inspection."
            % (message, former, " and ready" if self._restarted else "", self.desired.directory),
            True,
        )

    @property
    def _generation_in_other_directory(self) -> Optional[str]:
        """The generation in use below another install directory. Only its unit names it."""
        unit = self.host_state.unit or ""
        return None if self.desired.layout.generations + "/" in unit else generation_of(unit)

    def _unit_of(self, former: str) -> str:
        """Return the former generation's unit, or an empty text if it is gone."""
        if former == self._generation_in_other_directory:
            return self.host_state.unit or ""
        layout = self.desired.layout
        return (self.host.read(posixpath.join(layout.generation(former), layout.service)) or b"").decode(errors="replace")

    def _restore_generation(self, former: str) -> None:
        layout, unit = self.desired.layout, self._unit_of(former).encode()
        if not unit:
            raise Refused("%s is gone" % posixpath.join(layout.generation(former), layout.service))
        if self.host.read(layout.unit) != unit:
            self.host.write(layout.unit, unit, UNIT_MODE, ROOT)
            self._reload("")
        self.host.remove(layout.link("staged"))
        running = inspect.service(self.host, layout).running
        # If this run is orphaned, a process that it hasn't restarted is left to the next run.
        if self._restarted or (running != former and not self.host.orphaned()):
            self._restarted = True
            watch = self.new_watch()
            self._systemctl("restart", "--no-block")
            watch.until_ready(former, self.new_wait(), self.limits.rollback, self.limits.crashes, True)

    def _stop_without_rollback(self) -> str:
        layout = self.desired.layout
        if not self._restarted and self.host_state.service.up:
            return "It was running before this run began, so it wasn't stopped."
        if generation_of((self.host.read(layout.unit) or b"").decode(errors="replace")) is not None:
            self._systemctl("disable", "--quiet", "--now")
        return (
            "There is no earlier generation to go back to: the service is stopped and disabled; its files are in %s."
            % self.desired.directory
        )

    def _link_generation(self, link: str, generation: str) -> None:
        self.host.symlink(posixpath.join("generations", generation), self.desired.layout.link(link))

    def _systemctl(self, verb: str, *options: str) -> None:
        self._run(["systemctl", verb, *options, self.desired.layout.service])

    def _reload(self, _arg: str) -> None:
        self._run(["systemctl", "daemon-reload"])

    def _run(self, argv: Sequence[str]) -> None:
        result = self.host.run(argv, limit=_SYSTEMD_LIMIT)
        if result.rc != 0:
            raise Refused("`%s` failed with exit status %d: %s" % (" ".join(argv), result.rc, result.output or "it printed nothing"))
