"""Shard locks: keys in etcd, each with its own lease, which remain when the process ends.
After a lock is granted, or after a failed renewal, the next renewal is made when a quarter of the TTL is left. If it fails, the lock is given up.
After a successful renewal, the next one follows after a third of the TTL, through the same member. If that member has restarted since, the renewal fails.
"""

from __future__ import annotations

import threading
import time
from dataclasses import dataclass
from typing import Callable, Dict, NoReturn, Optional

from common import log, protobuf
from common.etcd import Etcd, EtcdError, LeaseStream
from common.http import Unreachable

SOURCE = "src/cluster/src/shard_lock_manager.rs:%d"
PANIC = "Close shard failed, and we have to panic to ensure the data integrity, shard_id:%d, err:%s"
NO_LEASE = 'Failed to grant lease, shard_id:%d, err:grpc request error: status: Unavailable, message: "error trying to connect: tcp connect error: %s"'
NOT_OPEN = "Server error, code:Internal, message:shard not found when closing shard, shard_id:%d"
NODE_NAME = 1


class LockHeld(Exception):
    """Another process has the lock, or this node's previous process has it and fast reacquire is disabled."""


class CloseFailed(Exception):
    """After a lock was lost, its shard couldn't be flushed and closed, or the lock couldn't be revoked."""


@dataclass
class Held:
    """Computes when a lock must be renewed and when it is lost. `ttl` is this process's setting, even if a previous process created the lease."""

    lease: int
    ttl: float
    expires: float
    # None: the last attempt has failed.
    due: Optional[float] = None
    stream: Optional[LeaseStream] = None

    def __post_init__(self) -> None:
        self.due = self.last_try

    @property
    def cost(self) -> float:
        """Return the time reserved for a renewal: one and a half timeouts, each a sixth of the TTL."""
        return self.ttl / 4

    @property
    def last_try(self) -> float:
        return self.expires - self.cost

    def lost(self, now: float) -> bool:
        return self.due is None or now >= self.expires

    def too_late(self, now: float) -> bool:
        """Return True if a lock that was just acquired has no time left for its first renewal."""
        return now > self.last_try

    def renewed(self, now: float, granted: float) -> None:
        self.expires, self.due = now + granted, now + self.ttl / 3

    def failed(self, now: float) -> None:
        self.due = self.last_try if now < self.last_try else None


class ShardLocks:
    def __init__(
        self,
        etcd: Etcd,
        prefix: str,
        node: str,
        ttl: int,
        check_interval: float,
        fast_reacquire: bool,
        expired: Callable[[int], None],
        panic: Callable[[str], NoReturn],
    ) -> None:
        self._etcd = etcd
        self._prefix = prefix
        self._value = protobuf.encode({NODE_NAME: node})
        self._ttl = ttl
        self._check_interval = check_interval
        self._fast_reacquire = fast_reacquire
        self._expired = expired
        self._panic = panic
        self._held: Dict[int, Held] = {}
        self._lock = threading.Lock()

    def start(self) -> None:
        threading.Thread(target=self._watch, daemon=True).start()

    def _key(self, shard: int) -> str:
        return "%s/%020d" % (self._prefix, shard)

    def acquire(self, shard: int) -> None:
        """Acquire the lock of a shard. Raises LockHeld, Unreachable, EtcdError."""
        with self._lock:
            if shard in self._held:
                return
        try:
            held = self._reacquired(shard) if self._fast_reacquire else None
            if held is None:
                held = self._granted(shard)
        except Unreachable as error:
            raise Unreachable(NO_LEASE % (shard, error)) from error
        now = time.monotonic()
        if held.too_late(now):
            # The real daemon's callback for expiring locks tries to close the shard, which isn't open yet.
            self._panic(PANIC % (shard, NOT_OPEN % shard))
        template = "Next keepalive will be schedule after %.8fs, shard_id:%d, lease_id:%d, keepalive_cost:%gs, duration_until_expired:%.8fs"
        log.info(template % (held.last_try - now, shard, held.lease, held.cost, held.expires - now), SOURCE % 689)
        with self._lock:
            self._held[shard] = held

    def _granted(self, shard: int) -> Held:
        requested_at = time.monotonic()
        lease = self._etcd.grant(self._ttl)
        if not self._etcd.create(self._key(shard), self._value, lease):
            # Like the real daemon, this doesn't revoke the unused lease.
            raise LockHeld("Failed to execute txn of create lock, shard_id:%d" % shard)
        return Held(lease, self._ttl, requested_at + self._ttl)

    def _reacquired(self, shard: int) -> Optional[Held]:
        """Return the lock of this node's previous process with its remaining lease, or None."""
        entry = self._etcd.get(self._key(shard))
        if entry is None or not entry.lease or entry.raw != self._value:
            return None
        now = time.monotonic()
        remaining = self._etcd.remaining(entry.lease)
        if remaining == 0:
            return None
        log.info("Shard lock is acquired fast, shard_id:%d" % shard, SOURCE % 515)
        return Held(entry.lease, self._ttl, now + remaining)

    def release(self, shard: int) -> None:
        """Release the lock of a shard. Raises Unreachable, EtcdError; the process gives up the lock even then."""
        with self._lock:
            held = self._held.pop(shard, None)
        if held:
            if held.stream:
                held.stream.close()
            self._etcd.revoke(held.lease)

    def _watch(self) -> None:
        while True:
            time.sleep(self._check_interval)
            with self._lock:
                held = dict(self._held)
            for shard, lock in held.items():
                self._look_at(shard, lock)

    def _look_at(self, shard: int, lock: Held) -> None:
        now = time.monotonic()
        if not lock.lost(now):
            if now >= (lock.due or now):
                self._renew(shard, lock)
            if not lock.lost(time.monotonic()):
                return
        ids = "shard_id:%d, lease_id:%d" % (shard, lock.lease)
        log.warn("The lease is about to expire, and trigger the on_lock_expire callback, %s" % ids, SOURCE % 706)
        log.warn(
            "Shard lock is released, try to close the tables and shard, shard_id:%d" % shard,
            "src/server/src/grpc/meta_event_service/mod.rs:308",
        )
        try:
            self._expired(shard)
        except CloseFailed as error:
            self._panic(PANIC % (shard, error))

    def _renew(self, shard: int, lock: Held) -> None:
        try:
            lock.stream = lock.stream or self._etcd.stream()
            ttl = lock.stream.keepalive(lock.lease)
            if ttl > 0:
                lock.renewed(time.monotonic(), ttl)
                return
            reason = "Failed to keep alive because of expired ttl, ttl_in_resp:%d, lease_id:%d" % (ttl, lock.lease)
        except (Unreachable, EtcdError) as error:
            reason = "Failed to keep alive, lease_id:%d, err:%s" % (lock.lease, error)
        if lock.stream:
            lock.stream.close()
            lock.stream = None
        lock.failed(time.monotonic())
        log.error("Failed to start keepalive and will retry , shard_id:%d, err:%s" % (shard, reason), SOURCE % 726)
