"""The election of HoraeMeta's leader: the member that leads etcd writes the leader key with a lease.
As in the real daemon, a single thread does all of it, and can block: a follower that has seen a valid leader waits until that leader's key
disappears, even if another member leads etcd; a leader whose clusters don't load or stop never continues.
"""

from __future__ import annotations

import contextlib
import threading
import time
from dataclasses import dataclass
from typing import Callable, Optional

from common import log, protobuf
from common.etcd import Etcd, EtcdError, KeyValue
from common.http import Unreachable

from horaemeta.store import leader_key

# Seconds between a leader's checks that it still leads.
CHECK = 0.2
# Seconds between a follower's checks of the key. The real daemon uses a watch.
WATCH = 0.4
# Seconds between two attempts if etcd fails, or if the key is empty or has a member that no longer leads etcd.
PAUSE = 0.2
# Seconds for which a leader that was cut off continues to lead after its etcd is back.
LINGERS = 2.0
NAME, ID, ENDPOINT = 1, 2, 3


@dataclass(frozen=True)
class Leader:
    id: int
    name: str
    endpoint: str

    def encoded(self) -> bytes:
        return protobuf.encode({NAME: self.name, ID: self.id, ENDPOINT: self.endpoint})

    @classmethod
    def decoded(cls, entry: KeyValue) -> Leader:
        fields = protobuf.decode(entry.raw)
        return cls(int(fields.get(ID, 0)), str(fields.get(NAME, "")), str(fields.get(ENDPOINT, "")))


class Lease:
    """A lease that a separate thread renews until it is closed or has expired, even if the leader's thread is blocked."""

    def __init__(self, etcd: Etcd, seconds: int) -> None:
        self._etcd = etcd
        self._seconds = seconds
        self.alive_until = time.monotonic() + seconds
        self.id = etcd.grant(seconds)
        self._closed = threading.Event()

    def keep(self) -> None:
        threading.Thread(target=self._keep, daemon=True, name="lease").start()

    def _keep(self) -> None:
        while not self._closed.is_set():
            requested_at = time.monotonic()
            try:
                ttl = self._etcd.keepalive(self.id)
                if ttl <= 0:
                    log.warn("lease is expired", "member/lease.go:206", **{"lease-id": self.id})
                    # After a revocation, the real leader continues until the end of its last renewal.
                    return
                self.alive_until = requested_at + ttl
            except (Unreachable, EtcdError) as error:
                log.error("lease keep alive failed", "member/lease.go:202", **{"lease-id": self.id, "error": str(error)})
                if requested_at > self.alive_until:
                    return
            self._closed.wait(self._seconds / 3)

    def close(self) -> None:
        self._closed.set()
        try:
            self._etcd.revoke(self.id)
        except (Unreachable, EtcdError) as error:
            log.error("close lease failed", "member/member.go:185", error=str(error))


class Leadership:
    """Takes part in elections. `client` reads the leader key through the advertised client URL, like the real member.
    If a member's host has a new address, the member reports no leader and can't lead, although its etcd is healthy.
    """

    def __init__(
        self,
        etcd: Etcd,
        client: Etcd,
        root: str,
        name: str,
        endpoint: str,
        lease_sec: int,
        elected: Callable[[int], None],
        deposed: Callable[[], None],
    ) -> None:
        self._etcd = etcd
        self._client = client
        self._key = leader_key(root)
        self._name = name
        self._endpoint = endpoint
        self._lease_sec = lease_sec
        self._elected = elected
        self._deposed = deposed
        self._stopping = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True, name="leadership")
        # The leader that this member reports. It is only ever replaced, even if the key disappears or the thread is blocked.
        self.known: Optional[Leader] = None

    def start(self) -> None:
        self._thread.start()

    def is_local(self, leader: Leader) -> bool:
        return leader.endpoint == self._endpoint

    def stop(self) -> None:
        """Give up the leadership if this member has it. If the member hangs, this never returns."""
        self._stopping.set()
        self._thread.join()

    def _run(self) -> None:
        while not self._stopping.is_set():
            try:
                paused = self._step()
            except (Unreachable, EtcdError, ValueError) as error:
                log.error("fail to get leader", "member/watch_leader.go:142", self=self._name, error=str(error))
                paused = True
            if paused:
                self._stopping.wait(PAUSE)

    def _step(self) -> bool:
        """Do the next step of an election. Return True if the caller should pause before the following step."""
        entry = self._client.get(self._key)
        status = self._etcd.status()
        if entry is None:
            if status.leader != status.member:
                return True
            self._campaign(status.member)
            return False
        self.known = leader = Leader.decoded(entry)
        log.info("update leader cache", "member/watch_leader.go:172", endpoint=leader.endpoint)
        if leader.id == status.leader:
            self._wait_for_change(entry.create_revision)
            return False
        if status.leader == status.member:
            self._etcd.delete(self._key)
            return False
        return True

    def _wait_for_change(self, revision: int) -> None:
        while not self._stopping.wait(WATCH):
            try:
                entry = self._etcd.get_local(self._key)
            except (Unreachable, EtcdError):
                continue
            if entry is None or entry.create_revision != revision:
                log.info("current leader is deleted", "member/member.go:165", **{"leader-key": self._key})
                return

    def _campaign(self, member: int) -> None:
        lease = Lease(self._etcd, self._lease_sec)
        me = Leader(member, self._name, self._endpoint)
        if not self._etcd.create(self._key, me.encoded(), lease.id):
            lease.close()
            return
        written = self._etcd.get(self._key)
        if written is None:
            return
        log.info("[SetLeader]", "member/member.go:215", **{"leader-key": self._key, "leader": self._name})
        self.known = Leader.decoded(written)
        self._elected(written.create_revision)
        lease.keep()
        log.info(self._lead(member, lease), "member/member.go:253", **{"old-leader": self._name})
        self._deposed()
        lease.close()
        log.info("stop keeping leader", "member/watch_leader.go:164", self=self._name)

    def _linger(self) -> None:
        """Continue to lead without a connection to the other members, and for 2 s after etcd is back, as measured on the real daemon.
        During a planned move, etcd has no leader for some milliseconds, which doesn't count.
        """
        began = time.monotonic()
        while not self._stopping.wait(CHECK):
            with contextlib.suppress(Unreachable, EtcdError):
                if self._etcd.status().leader != 0:
                    break
        if time.monotonic() - began > LINGERS:
            self._stopping.wait(LINGERS)

    def _lead(self, member: int, lease: Lease) -> str:
        """Lead until this member loses the leadership. Return the reason."""
        while not self._stopping.wait(CHECK):
            if time.monotonic() > lease.alive_until:
                return "no longer a leader because lease has expired"
            try:
                status = self._etcd.status()
            except (Unreachable, EtcdError):
                continue
            if status.leader != member:
                if status.leader == 0:
                    self._linger()
                return "etcd leader changed and should re-assign the leadership"
        return "server is closed"
