# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The operation lock: only one playbook at a time may change a cluster, even from several controllers.

The lock is a key with a lease in the cluster's etcd. Before the first deployment it is a file on a host, which later runs check as well.

Tasks call the methods of OperationLock through the module `operation`. Its option `state` is in brackets:

acquire_lock (begun)            by preflight, before any change. Fails with Held if another run has the lock.
renew_lock (step)               by each procedure, before it changes its host. Restarts the lease, and fails with Lost after a takeover.
release_lock (ended)            after a failure, by the rescue section of the step, and at the end of a playbook without a final test. Otherwise the
                                module `cluster_ready` calls it directly, once it has tested the cluster.
release_unused_lock (dropped)   by preflight, if it refuses the run.

The lock of a dead controller expires TTL seconds after its last step. acquire_lock takes a lock over earlier if its ID is in `take_over`. The controller
passes horaedb_cluster_break_lock there, and the ID of a holder whose process on the same controller is dead.

The journal has an entry for each operation, from acquiring to releasing (journal.py).
"""

from __future__ import annotations

import contextlib
import json
import os
import time
from dataclasses import asdict
from datetime import datetime
from typing import Any, Callable, ContextManager, Dict, Iterable, Optional, Sequence
from urllib.parse import quote

from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import RACES, Done, Etcd, Patience, through_any
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT, CallFailed, Unreachable
from ansible_collections.horaedb.cluster.plugins.module_utils.common import file_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import data_backups, journal, snapshots
from ansible_collections.horaedb.cluster.plugins.module_utils.records.journal import Daemons, Journal, JournalEntry, Operation

# Seconds between two steps of a playbook. The longest is the first installation of packages. A reboot requests more time itself.
TTL = 600

# Empty after a reboot, which also ends the holder's process.
FOLDER = "/run/horaedb.cluster"


class Held(Failure):
    """Another operation holds the lock. The text names it and the remedy."""

    kind = "lock.held"

    def __init__(self, holder: Operation, ttl: int) -> None:
        super().__init__(
            "another operation holds the lock of this cluster: %s. Wait until it ends. If its controller died, the lock expires "
            "%d minutes after its last step. If you are sure that it isn't running, take the lock over: -e horaedb_cluster_break_lock=%s"
            % (holder, (ttl + 59) // 60, holder.id)
        )
        self.holder = holder

    def fields(self) -> Dict[str, Any]:
        return {"holder": self.holder.to_dict()}


class Lost(Failure):
    """This operation has lost the lock. `holder` is the operation that has it now, or None."""

    kind = "lock.lost"

    def __init__(self, text: str, holder: Optional[Operation] = None) -> None:
        super().__init__(text)
        self.holder = holder

    def fields(self) -> Dict[str, Any]:
        return {"holder": self.holder.to_dict()} if self.holder else {}


def key(cluster: str) -> str:
    return "/ansible/horaedb.cluster/%s/lock" % cluster


class OperationLock:
    """The lock and the journal entry of an operation. Every method raises CallFailed if etcd doesn't answer within etcd.PATIENCE."""

    def __init__(self, topology: Topology, timeout: float = REQUEST_TIMEOUT, now: Callable[[], datetime] = journal.now, folder: str = FOLDER) -> None:
        self._now = now
        self._patience = Patience()
        self._etcd_lock = EtcdLock(topology, timeout, self._patience)
        self._file_lock = FileLock(topology.cluster, folder)
        self._journal = Journal(topology, timeout, self._patience)

    def acquire_lock(self, operation: Operation, has_leader: bool, ttl: int = TTL, take_over: Sequence[str] = ()) -> Operation:
        """Acquire the lock, create the journal entry and return the operation. Raises Held.

        Repeated calls in the same run change nothing and return the same operation.

        has_leader: the cluster runs, so the lock is in its etcd. Otherwise the first step after the cluster's creation
        creates the entry.
        """
        if not has_leader:
            return self._file_lock.take(operation, ttl, take_over)
        # The holder of the file lock may have created this cluster, and still be working on it.
        self._file_lock.refuse_others(operation, take_over)
        # A restore acquires the file first. The start time in the file is part of the journal entry's key.
        holder = self._etcd_lock.take(self._file_lock.held_by(operation) or operation, ttl, take_over)
        self._journal.open(holder)
        return holder

    def refuse_others(self, operation: Operation, has_leader: bool, take_over: Sequence[str] = ()) -> None:
        """Raise Held if acquire_lock() would. Change nothing."""
        self._file_lock.refuse_others(operation, take_over)
        if has_leader:
            self._etcd_lock.refuse_others(operation, take_over)

    def renew_lock(self, operation: Operation, step: str, ttl: int = TTL) -> None:
        """Renew the lock and record the next step. Raises Lost."""
        self._etcd_lock.keep(operation, ttl)
        try:
            entry = self._own_entry(operation)
        except Lost:
            # The other run has ended, so the lock was free. This run stops and doesn't need it.
            self._etcd_lock.release(operation)
            raise
        self._journal.write(entry.stepped(step, self._now()), operation)

    def release_lock(self, operation: Operation, result: str, message: str, before: Daemons, after: Daemons) -> bool:
        """Close the journal entry, then release the lock. Return True if the lock is free now.

        The lock file is released even if the cluster doesn't answer.
        Raises Lost if a successful run was considered dead and another run has changed the cluster since.
        """
        if result != journal.OK and self._file_lock.held_by(operation):
            # There was no cluster at the start, and the failure may be the reason why there still is none.
            self._patience.give_up()
        try:
            entry = self._own_entry(operation) if result == journal.OK else self._journal.read(operation)
            self._journal.write(entry.closed(result, message, self._now(), before, after), operation)
        finally:
            self._file_lock.release(operation)
        return self._etcd_lock.release(operation)

    def release_unused_lock(self, operation: Operation) -> None:
        """Release the lock of an operation that was refused before any change, and delete its journal entry."""
        if self._file_lock.held_by(operation):
            self._patience.give_up()
        self._file_lock.release(operation)
        self._journal.remove(operation)
        self._etcd_lock.release(operation)

    def _own_entry(self, operation: Operation) -> JournalEntry:
        """Return the operation's journal entry. Raises Lost if another run has begun since, because this run could undo its changes."""
        entry = self._journal.read(operation)
        if entry.result == journal.INTERRUPTED:
            raise Lost(
                "another run has changed this cluster since the last step of this run (horaedb.cluster.status shows it). This run stops here, so that it "
                "doesn't undo those changes. Run the same command again if it is still needed."
            )
        return entry


class EtcdLock:
    """The lock in the cluster's etcd. Every method raises CallFailed if no member answers."""

    def __init__(self, topology: Topology, timeout: float, patience: Optional[Patience] = None) -> None:
        self._topology = topology
        self._timeout = timeout
        self._patience = patience
        self._key = key(topology.cluster)

    def take(self, operation: Operation, ttl: int, take_over: Sequence[str] = ()) -> Operation:
        """Acquire or renew the lock. Return its holder with the original start time. Raises Held."""
        return self._through_any(lambda etcd: self._take(etcd, operation, ttl, take_over))

    def keep(self, operation: Operation, ttl: int) -> None:
        """Renew the lock. Acquire it again if it has expired. Raises Lost if another operation has it."""
        try:
            self.take(operation, ttl)
        except Held as error:
            raise Lost(
                "the operation lock was taken over by %s. This run stops here; its completed steps remain. "
                "Run the same command again after the other run has ended." % error.holder,
                error.holder,
            ) from None

    def refuse_others(self, operation: Operation, take_over: Sequence[str] = ()) -> None:
        """Raise Held if another operation has the lock. Change nothing."""
        holder = self.holder()
        if holder is not None and holder.id not in (operation.id, *take_over):
            raise Held(holder, TTL)

    def holder(self) -> Optional[Operation]:
        stored = self._through_any(lambda etcd: etcd.get(self._key))
        return _operation(stored.value) if stored else None

    def release(self, operation: Operation) -> bool:
        """Release the lock if this operation holds it. Return True if the lock is free now."""

        def delete_lock(etcd: Etcd) -> bool:
            stored = etcd.get(self._key)
            if stored is None:
                return True
            if _operation(stored.value).id != operation.id or not etcd.remove(self._key, stored.revision):
                return False
            etcd.revoke(stored.lease)
            return True

        return self._through_any(delete_lock)

    def _take(self, etcd: Etcd, operation: Operation, ttl: int, take_over: Sequence[str]) -> Operation:
        value = _value(operation, ttl)
        for _race in range(RACES):
            stored = etcd.get(self._key)
            if stored is None:
                if etcd.create(self._key, value, etcd.grant(ttl)):
                    return operation
                continue
            holder = _operation(stored.value)
            if holder.id == operation.id:
                if etcd.keepalive(stored.lease) >= ttl or etcd.replace(self._key, _value(holder, ttl), stored.revision, etcd.grant(ttl)):
                    return holder
            elif holder.id not in take_over:
                raise Held(holder, _ttl(stored.value))
            elif etcd.replace(self._key, value, stored.revision, etcd.grant(ttl)):
                return operation
        raise Unreachable(self._key, "it changed %d times during the attempts to acquire it" % RACES)

    def _through_any(self, action: Callable[[Etcd], Done]) -> Done:
        return through_any(self._topology, self._timeout, action, self._patience)


class FileLock:
    """The lock before there is a cluster: a file on this host with an expiry time."""

    def __init__(self, cluster: str, folder: str = FOLDER, clock: Callable[[], float] = time.time) -> None:
        self._path = os.path.join(folder, quote(cluster, safe="") + ".lock")
        self._clock = clock

    def take(self, operation: Operation, ttl: int, take_over: Sequence[str] = ()) -> Operation:
        """Acquire or renew the lock. Return its holder with the original start time. Raises Held."""
        with self._opened(os.O_RDWR | os.O_CREAT) as descriptor:
            content = _read(descriptor)
            self._refuse(content, operation, take_over)
            holder = Operation.from_dict(content) if content.get("id") == operation.id else operation
            data = dict(json.loads(_value(holder, ttl)), expires=self._clock() + ttl)
            os.ftruncate(descriptor, 0)
            os.pwrite(descriptor, json.dumps(data).encode(), 0)
            return holder

    def refuse_others(self, operation: Operation, take_over: Sequence[str] = ()) -> None:
        """Raise Held if another operation has the lock. Change nothing."""
        with contextlib.suppress(FileNotFoundError), self._opened(os.O_RDONLY) as descriptor:
            self._refuse(_read(descriptor), operation, take_over)

    def held_by(self, operation: Operation) -> Optional[Operation]:
        """Return the operation with its original start time if it holds the lock, or None."""
        with contextlib.suppress(FileNotFoundError), self._opened(os.O_RDONLY) as descriptor:
            content = _read(descriptor)
            return Operation.from_dict(content) if content.get("id") == operation.id else None
        return None

    def release(self, operation: Operation) -> None:
        with contextlib.suppress(FileNotFoundError), self._opened(os.O_RDWR) as descriptor:
            if _read(descriptor).get("id") == operation.id:
                # A refused run leaves nothing behind. Processes that wait for the file notice its deletion.
                os.unlink(self._path)
                with contextlib.suppress(OSError):
                    os.rmdir(os.path.dirname(self._path))

    def _refuse(self, data: Dict[str, Any], operation: Operation, take_over: Sequence[str]) -> None:
        if data and data.get("id") not in (operation.id, *take_over) and self._clock() < float(data.get("expires", 0)):
            raise Held(Operation.from_dict(data), int(data.get("ttl", TTL)))

    def _opened(self, flags: int) -> ContextManager[int]:
        return file_lock.locked(self._path, flags, mode=0o644)


def status(topology: Topology, timeout: float, last: int, silent: Iterable[str] = ()) -> Dict[str, Any]:
    """Return the lock's holder, the last journal entries and the last snapshot as JSON types. Empty if no member answers.

    silent: hosts of members that didn't answer before. They are tried last.
    """
    patience = Patience(0, silent)
    try:
        holder = EtcdLock(topology, timeout, patience).holder()
        snapshot = snapshots.last(topology, timeout, patience)
        return {
            "backups": through_any(topology, timeout, lambda etcd: data_backups.read_state(etcd, topology.cluster), patience),
            "snapshot": asdict(snapshot) if snapshot else None,
            "operation": holder.to_dict() if holder else None,
            "journal": [json.loads(entry.to_json()) for entry in Journal(topology, timeout, patience).entries()[-last:]],
        }
    except CallFailed:
        return {"operation": None, "journal": [], "snapshot": None}


def _read(descriptor: int) -> Dict[str, Any]:
    """Return the file's content. It is empty after a release or an interrupted write."""
    try:
        data = json.loads(os.pread(descriptor, 65536, 0))
    except ValueError:
        return {}
    return data if isinstance(data, dict) else {}


def _value(operation: Operation, ttl: int) -> str:
    return json.dumps(dict(operation.to_dict(), ttl=ttl))


def _operation(value: str) -> Operation:
    """Parse the lock's holder. An unreadable value still counts as a lock."""
    try:
        return Operation.from_dict(json.loads(value))
    except (AttributeError, TypeError, ValueError):
        return Operation(id="unreadable", what="unknown operation", who="unknown user", controller="unknown controller", since="unknown time")


def _ttl(value: str) -> int:
    try:
        return int(json.loads(value)["ttl"])
    except (KeyError, TypeError, ValueError):
        return TTL
