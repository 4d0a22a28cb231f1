# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Plan the steps from the state of the host to the desired state. Pure. The order of the steps makes them safe.

Three places show the state, so no clock and no memory of earlier runs is needed:

- The unit file names the generation that the next start uses.
- The environment of the process names the generation that it was started from.
- The link `current` names the last generation that was ready. If the unit names another generation, a transaction was
  interrupted, and `current` is the generation for a rollback.
"""

from __future__ import annotations

import enum
import posixpath
from dataclasses import dataclass
from typing import List, Optional, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Desired, generation_of

STAGED = "staged"
STARTED = "started"
RESTARTED = "restarted"
# For a unit that only runs while another one does, so that nothing can be awaited.
ATTACHED = "attached"
# The states that install a generation.
INSTALLING = (STAGED, STARTED, RESTARTED, ATTACHED)

# Stands for the generation of a process that was started before this collection replaced its unit.
FOREIGN = "unknown"


@dataclass(frozen=True)
class Service:
    """The service's state in systemd and /proc."""

    active: str = "inactive"
    sub: str = "dead"
    pid: int = 0
    invocation: str = ""
    enabled: bool = False
    needs_reload: bool = False
    started: float = 0.0
    restarts: int = 0
    result: str = ""
    died_of: str = ""
    running: Optional[str] = None

    @property
    def up(self) -> bool:
        """True if there is a process. If systemd is about to restart it after a crash, there is none."""
        return self.running is not None


@dataclass(frozen=True)
class Damage:
    """A file that has to be corrected because it is `missing`, `edited`, or has wrong `attributes`."""

    name: str
    kind: str


@dataclass(frozen=True)
class ServiceFacts:
    """The state of the host.

    generations: the oldest first. outside: files outside the install directory that differ. distrusted: systemd's ID of a process that may have read an
    edited file. same_binary: a file in another generation with the desired digest, which saves the transfer.
    """

    service: Service = Service()
    unit: Optional[str] = None
    current: Optional[str] = None
    previous: Optional[str] = None
    staged: Optional[str] = None
    root_ok: bool = False
    generations: Tuple[str, ...] = ()
    leftovers: Tuple[str, ...] = ()
    damage: Tuple[Damage, ...] = ()
    outside: Tuple[Damage, ...] = ()
    links: Tuple[str, ...] = ()
    unwanted: Tuple[str, ...] = ()
    recorded: bool = False
    distrusted: str = ""
    same_binary: Optional[str] = None
    image: bool = True

    @property
    def trusted(self) -> bool:
        """False if the running process may have read a file that was edited by hand."""
        return not self.distrusted or self.distrusted != self.service.invocation


class StepKind(str, enum.Enum):
    """The kinds of steps. apply.py carries out those up to PRUNE, and remove.py the steps of a stop or a removal."""

    REMOVE_LEFTOVER = "remove_leftover"
    RECORD_OUTSIDE_FILES = "record_outside_files"
    WRITE_OUTSIDE_FILE = "write_outside_file"
    REMOVE_OUTSIDE_FILE = "remove_outside_file"
    SET_OWNER = "set_owner"
    MARK_STALE = "mark_stale"
    FETCH_IMAGE = "fetch_image"
    STAGE = "stage"
    CORRECT_FILE = "correct_file"
    CREATE_LINK = "create_link"
    LINK_STAGED = "link_staged"
    UNLINK_STAGED = "unlink_staged"
    WAIT_FOR_MIN_AGE = "wait_for_min_age"
    WRITE_UNIT = "write_unit"
    ENABLE = "enable"
    RELOAD = "reload"
    RESTART = "restart"
    WAIT_UNTIL_READY = "wait_until_ready"
    MAKE_CURRENT = "make_current"
    PRUNE = "prune"
    STOP = "stop"
    DISABLE = "disable"
    REMOVE = "remove"
    REMOVE_IMAGE = "remove_image"
    RMDIR = "rmdir"


@dataclass(frozen=True)
class Step:
    """One step of a plan. Operators see its `description`."""

    kind: StepKind
    description: str
    arg: str = ""


# Steps that change the service. If one of them fails, the transaction is rolled back.
ACTIVATION = frozenset(
    (StepKind.WAIT_FOR_MIN_AGE, StepKind.WRITE_UNIT, StepKind.ENABLE, StepKind.RELOAD, StepKind.RESTART, StepKind.WAIT_UNTIL_READY, StepKind.MAKE_CURRENT)
)


def is_stale(desired: Desired, host_state: ServiceFacts) -> bool:
    """Return True if the process needs a restart to match the desired state."""
    return host_state.service.up and (host_state.service.running != desired.generation or not host_state.trusted or has_edited_files(desired, host_state))


def has_edited_files(desired: Desired, host_state: ServiceFacts) -> bool:
    """Return True if files were edited by hand that the process reads at its start. It may have been restarted since."""
    unit_edited = host_state.unit is not None and host_state.unit != desired.unit and generation_of(host_state.unit) == desired.generation
    return unit_edited or any(d.kind == "edited" for d in host_state.damage)


def plan(desired: Desired, host_state: ServiceFacts, state: str, force: bool = False, keep: int = 3) -> Tuple[Step, ...]:
    """Return the steps from `host_state` to `desired`, none if they match. `state` is one of INSTALLING."""
    prepare = [] if desired.staged else _outside_steps(desired, host_state) + _generation_steps(desired, host_state)
    activate = [] if state == STAGED else _service_steps(desired, host_state, state, force)
    return tuple(prepare + activate + _prune_steps(desired, host_state, prepare + activate, keep))


def _outside_steps(desired: Desired, host_state: ServiceFacts) -> List[Step]:
    steps = [Step(StepKind.REMOVE_LEFTOVER, "remove %s, left over from an interrupted run" % path, path) for path in host_state.leftovers]
    if not host_state.recorded:
        steps.append(Step(StepKind.RECORD_OUTSIDE_FILES, "record the files outside of %s" % desired.root))
    # A sysusers.d file creates the group that owns everything else.
    ranked = sorted(desired.outside, key=lambda f: f.apply != "sysusers")
    wrong = {d.name: d for d in host_state.outside}
    for file in ranked:
        if file.path in wrong:
            steps.append(Step(StepKind.WRITE_OUTSIDE_FILE, "%s %s" % (_verb(wrong[file.path]), file.path), file.path))
    steps += [Step(StepKind.REMOVE_OUTSIDE_FILE, "remove %s, which is no longer needed" % path, path) for path in host_state.unwanted]
    if not host_state.root_ok:
        steps.append(Step(StepKind.SET_OWNER, "set owner and mode of %s and of its generation" % desired.root))
    return steps


def _generation_steps(desired: Desired, host_state: ServiceFacts) -> List[Step]:
    steps = []
    if desired.image and not host_state.image:
        steps.append(Step(StepKind.FETCH_IMAGE, "fetch the image %s with %s" % (desired.image.reference, desired.image.engine)))
    if desired.generation not in host_state.generations:
        steps.append(Step(StepKind.STAGE, "stage generation %s" % desired.generation))
    else:
        # Record this before the correction. After an interruption nothing else would show that the process may have read the edited file.
        if has_edited_files(desired, host_state) and host_state.service.running == desired.generation and host_state.trusted:
            steps.append(Step(StepKind.MARK_STALE, "note that the running process may have read a file edited by hand"))
        steps += [Step(StepKind.CORRECT_FILE, "%s %s" % (_verb(d), posixpath.join(desired.directory, d.name)), d.name) for d in host_state.damage]
    return steps + [Step(StepKind.CREATE_LINK, "link %s" % path, path) for path in host_state.links]


def _service_steps(desired: Desired, host_state: ServiceFacts, state: str, force: bool) -> List[Step]:
    service, generation = host_state.service, desired.generation
    replaced = host_state.unit != desired.unit or service.needs_reload
    switch = [Step(StepKind.WRITE_UNIT, "switch %s to generation %s" % (desired.layout.unit, generation))] if replaced else []
    enable = [] if service.enabled else [Step(StepKind.ENABLE, "enable %s" % desired.layout.service)]
    reload = [Step(StepKind.RELOAD, "reload systemd")]
    ready = [Step(StepKind.WAIT_UNTIL_READY, "wait until %s is ready" % desired.name), Step(StepKind.MAKE_CURRENT, "make %s current" % generation)]
    drop_ins = [damage for damage in host_state.outside if ".service.d/" in damage.name]
    in_place = switch + enable + (reload if switch or enable or drop_ins else [])

    if state == ATTACHED and (not service.up or is_stale(desired, host_state)):
        return in_place + [Step(StepKind.RESTART, "start %s" % desired.layout.service, "start"), ready[-1]]
    if not service.up:
        return in_place + [Step(StepKind.RESTART, "start %s" % desired.layout.service, "start")] + ready
    if is_stale(desired, host_state) or (force and state == RESTARTED):
        if state == RESTARTED:
            age = Step(StepKind.WAIT_FOR_MIN_AGE, "wait until the process is old enough to be restarted")
            return [age] + in_place + [Step(StepKind.RESTART, "restart %s" % desired.layout.service, "restart")] + ready
        if service.running == generation or generation_of(host_state.unit) == generation:
            return in_place
        select = Step(StepKind.LINK_STAGED, "stage %s for the next restart; the process is left alone" % generation, generation)
        return enable + (reload if enable or drop_ins else []) + ([] if host_state.staged == generation else [select])
    if host_state.current != generation:
        return in_place + ready
    unselect = [] if host_state.staged is None else [Step(StepKind.UNLINK_STAGED, "drop the staged generation %s" % host_state.staged)]
    return in_place + unselect


def _prune_steps(desired: Desired, host_state: ServiceFacts, steps: List[Step], keep: int) -> List[Step]:
    """Remove old generations only in a run that changes something. Otherwise a lower `keep` alone would be a change."""
    if not steps:
        return []
    used = {host_state.current, desired.generation}
    if not any(step.kind is StepKind.MAKE_CURRENT for step in steps):
        used |= {host_state.previous, host_state.staged, host_state.service.running, generation_of(host_state.unit)}
    spare = [g for g in host_state.generations if g not in used]
    return [Step(StepKind.PRUNE, "remove generation %s" % g, g) for g in spare[: max(0, len(spare) - keep)]]


def _verb(damage: Damage) -> str:
    return {"missing": "write", "edited": "rewrite", "attributes": "set owner and mode of"}[damage.kind]
