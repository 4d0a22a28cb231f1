# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The journal: one entry for each run of a playbook that changes the cluster, and for each repair by a shard keeper.

The entries are in the cluster's etcd, so all controllers see the same journal, and each snapshot contains it. They contain versions and
digests, never a configuration.
"""

from __future__ import annotations

import dataclasses
import json
import re
import time
from dataclasses import dataclass, replace
from datetime import datetime, timedelta, timezone
from typing import Any, Callable, Dict, List, Mapping, Optional, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, Patience, through_any
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology

VERSION = 1
# Number of entries to keep. An entry has a few kilobytes even with a hundred hosts, and etcd returns up to 2 MiB at once.
KEPT = 50
RUNNING, OK, FAILED, INTERRUPTED = "running", "ok", "failed", "interrupted"
# The first lines of an error contain the cause. The complete log is on the host.
LONGEST_MESSAGE = 2000

_NUMBER = re.compile(r"\d+\.\d+\.\d+[\w.+-]*")

# Inventory host -> daemon -> {"version": ..., "generation": ...}
Daemons = Mapping[str, Mapping[str, Mapping[str, Any]]]


@dataclass(frozen=True)
class Operation:
    """One run of a playbook. machine, pid and started identify its process, so that the same machine can check if it still runs."""

    id: str
    what: str
    who: str
    controller: str
    since: str
    machine: str = ""
    pid: int = 0
    started: str = ""

    def __str__(self) -> str:
        return "%s by %s on %s (pid %d) since %s, id %s" % (self.what, self.who, self.controller, self.pid, self.since, self.id)

    def to_dict(self) -> Dict[str, Any]:
        return dataclasses.asdict(self)

    @classmethod
    def from_dict(cls, data: Mapping[str, Any]) -> Operation:
        """Raise TypeError if a field is missing. Ignore fields of newer releases."""
        names = {field.name for field in dataclasses.fields(cls)}
        return cls(**{name: value for name, value in data.items() if name in names})


@dataclass(frozen=True)
class JournalStep:
    """A step of an operation. `seconds` is None while it runs, and stays None if it is interrupted."""

    name: str
    began: str
    seconds: Optional[float] = None


@dataclass(frozen=True)
class JournalEntry:
    operation: Operation
    result: str = RUNNING
    message: str = ""
    ended: Optional[str] = None
    steps: Tuple[JournalStep, ...] = ()
    before: Daemons = dataclasses.field(default_factory=dict)
    after: Daemons = dataclasses.field(default_factory=dict)

    def stepped(self, name: str, now: datetime) -> JournalEntry:
        """Return the entry with a new step. The previous step is complete."""
        return replace(self, steps=(*self._finished_steps(now), JournalStep(name, text_of(now))))

    def closed(self, result: str, message: str, now: datetime, before: Daemons, after: Daemons) -> JournalEntry:
        steps = self._finished_steps(now) if result == OK else self.steps
        return replace(
            self, result=result, message=message[:LONGEST_MESSAGE], ended=text_of(now), steps=steps, before=dict(before), after=dict(after)
        )

    def interrupted(self) -> JournalEntry:
        """Return the entry of a run that ended without recording a result."""
        return replace(self, result=INTERRUPTED) if self.result == RUNNING else self

    def _finished_steps(self, now: datetime) -> Tuple[JournalStep, ...]:
        if not self.steps or self.steps[-1].seconds is not None:
            return self.steps
        last = self.steps[-1]
        return (*self.steps[:-1], replace(last, seconds=round((now - time_of(last.began)).total_seconds(), 1)))

    def to_json(self) -> str:
        return json.dumps(dict(dataclasses.asdict(self), version=VERSION))

    @classmethod
    def from_json(cls, text: str) -> JournalEntry:
        """Parse an entry. Raises ValueError."""
        try:
            data = json.loads(text)
            return cls(
                operation=Operation.from_dict(data["operation"]),
                result=str(data["result"]),
                message=str(data["message"]),
                ended=data["ended"],
                steps=tuple(JournalStep(**step) for step in data["steps"]),
                before=data["before"],
                after=data["after"],
            )
        except (AttributeError, KeyError, TypeError, ValueError) as error:
            raise ValueError("it isn't an entry of the journal (%s: %s)" % (type(error).__name__, error)) from None

    def lines(self) -> List[str]:
        """Describe the entry for operators: a summary, the changed versions, and the error."""
        duration = ""
        if self.ended:
            duration = " after %.0f s" % (time_of(self.ended) - time_of(self.operation.since)).total_seconds()
        step = self.steps[-1].name if self.steps else "the initial checks"
        descriptions = {OK: "ok", RUNNING: "running: %s" % step, INTERRUPTED: "interrupted during: %s" % step, FAILED: "FAILED during: %s" % step}
        title = "%s by %s on %s" % (self.operation.what, self.operation.who, self.operation.controller)
        lines = ["%s  %s  %s%s" % (self.operation.since, title, descriptions.get(self.result, self.result), duration)]
        lines += ["    %s" % line for line in changes(self.before, self.after)]
        if self.message and self.result != OK:
            lines.append("    %s" % headline(self.message))
        return lines


class Journal:
    """The entries of one cluster. Every method raises CallFailed if no member answers."""

    def __init__(self, topology: Topology, timeout: float = REQUEST_TIMEOUT, patience: Optional[Patience] = None) -> None:
        self._topology = topology
        self._timeout = timeout
        self._patience = patience

    def entries(self) -> List[JournalEntry]:
        """Return the readable entries, oldest first."""
        records = through_any(self._topology, self._timeout, lambda etcd: etcd.range(prefix(self._topology.cluster)), self._patience)
        return [entry for entry in (_parse(stored.value) for stored in records.values()) if entry is not None]

    def open(self, operation: Operation) -> None:
        """Create the entry. Call this with the lock, so that other entries without a result belong to interrupted runs."""

        def create_entry(etcd: Etcd) -> None:
            records = etcd.range(prefix(self._topology.cluster))
            for name, stored in records.items():
                entry = _parse(stored.value)
                if entry is not None and entry.operation.id != operation.id and entry.interrupted() != entry:
                    etcd.put(name, entry.interrupted().to_json())
            if self._key(operation) not in records:
                etcd.put(self._key(operation), JournalEntry(operation).to_json())
            for name in sorted({*records, self._key(operation)})[:-KEPT]:
                etcd.delete(name)

        through_any(self._topology, self._timeout, create_entry, self._patience)

    def read(self, operation: Operation) -> JournalEntry:
        stored = through_any(self._topology, self._timeout, lambda etcd: etcd.get(self._key(operation)), self._patience)
        return (_parse(stored.value) if stored else None) or JournalEntry(operation)

    def write(self, entry: JournalEntry, operation: Operation) -> None:
        through_any(self._topology, self._timeout, lambda etcd: etcd.put(self._key(operation), entry.to_json()), self._patience)

    def remove(self, operation: Operation) -> None:
        through_any(self._topology, self._timeout, lambda etcd: etcd.delete(self._key(operation)), self._patience)

    def _key(self, operation: Operation) -> str:
        return key(self._topology.cluster, operation)


def append(etcd: Etcd, cluster: str, entry: JournalEntry) -> None:
    """Add a finished entry without the operation lock, and delete the oldest entries beyond KEPT. Raises CallFailed."""
    name = key(cluster, entry.operation)
    etcd.put_and_delete(name, entry.to_json(), [obsolete for obsolete in sorted({*etcd.range(prefix(cluster)), name})[:-KEPT] if obsolete != name])


def _parse(text: str) -> Optional[JournalEntry]:
    try:
        return JournalEntry.from_json(text)
    except ValueError:
        return None


def changes(before: Daemons, after: Daemons) -> List[str]:
    """Describe the changed daemons: one line for each change, with all of its hosts."""
    hosts: Dict[str, List[str]] = {}
    for host, daemons in after.items():
        for daemon, new in daemons.items():
            old = before.get(host, {}).get(daemon, {})
            if old.get("generation") != new.get("generation"):
                hosts.setdefault(_describe_change(daemon, old, new), []).append(host)
    return ["%s on %s" % (change, ", ".join(names)) for change, names in hosts.items()]


def headline(message: str) -> str:
    """Return the first line of an error, and the second one as well if the first is only a heading."""
    lines = [line.strip() for line in message.splitlines() if line.strip()]
    if lines and lines[0].endswith(":"):
        return " ".join(lines[:2])
    return lines[0] if lines else ""


def epilogue(operation: Operation, message: str, before: Daemons, after: Daemons, lock: str = "") -> str:
    """Return the final message of a failed run: the state of the cluster and of its lock, and the next command."""
    hosts_by_version: Dict[str, List[str]] = {}
    for host, daemons in after.items():
        for daemon, state in daemons.items():
            hosts_by_version.setdefault(("%s %s" % (daemon, _version(state))).strip(), []).append(host)
    changed = changes(before, after)
    return "\n  ".join(
        [
            "%s stopped: %s" % (operation.what, headline(message) or "see above"),
            "Changed so far: %s." % ("; ".join(changed) if changed else "no version and no configuration of a running daemon"),
            "Installed: %s." % ("; ".join("%s on %s" % (label, ", ".join(hosts)) for label, hosts in hosts_by_version.items()) or "unknown"),
            "If the cluster has problems, horaedb.cluster.status shows them with their remedies.",
            "Fix the cause and run the playbook again. It resumes from here.%s" % (" " + lock if lock else ""),
        ]
    )


def key(cluster: str, operation: Operation) -> str:
    """Return the entry's key. The keys sort by time."""
    return "%s%s-%s" % (prefix(cluster), operation.since, operation.id)


def prefix(cluster: str) -> str:
    return "/ansible/horaedb.cluster/%s/journal/" % cluster


def now() -> datetime:
    return datetime.now(timezone.utc)


def clock(controller_time: Optional[str]) -> Callable[[], datetime]:
    """Return a clock that continues from the controller's time `controller_time`, or this host's clock without it. Raises ValueError."""
    if not controller_time:
        return now
    try:
        start = time_of(controller_time)
    except ValueError:
        raise ValueError("option now must be a time like 2026-11-24T10:00:00Z, not %s" % controller_time) from None
    began = time.monotonic()
    return lambda: start + timedelta(seconds=time.monotonic() - began)


def text_of(moment: datetime) -> str:
    return moment.strftime("%Y-%m-%dT%H:%M:%SZ")


def time_of(text: str) -> datetime:
    return datetime.strptime(text, "%Y-%m-%dT%H:%M:%SZ").replace(tzinfo=timezone.utc)


def _describe_change(daemon: str, old: Mapping[str, Any], new: Mapping[str, Any]) -> str:
    """Describe one change without the digests, which differ between hosts. The entry itself has them."""
    if not old.get("generation"):
        return ("%s %s, new" % (daemon, _version(new))).replace(" ,", ",")
    if _version(old) != _version(new):
        return "%s %s -> %s" % (daemon, _version(old), _version(new))
    return ("%s %s, new configuration" % (daemon, _version(new))).replace(" ,", ",")


def _version(daemon: Mapping[str, Any]) -> str:
    """Return the version number from a program's version output, or the digest of a build without a version."""
    output = str(daemon.get("version") or "")
    number = _NUMBER.search(output) or re.search(r"\(sha256 \w+\)", output)
    return number.group(0) if number else output.replace("\n", " ")
