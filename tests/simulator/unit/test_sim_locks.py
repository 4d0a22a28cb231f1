from __future__ import annotations

import time
from typing import Callable, Dict, List, NoReturn, Optional, Tuple, cast

import pytest
from common.etcd import Etcd, KeyValue
from common.http import Unreachable
from horaedb.locks import CloseFailed, Held, LockHeld, ShardLocks

ME = "10.0.0.1:8831"
OTHERS = b"\n\x0d10.0.0.2:8831"
TTL = 30.0


class Panic(Exception):
    pass


class FakeEtcd:
    """An etcd with keys and leases. `left` is the remaining time of each lease."""

    def __init__(self) -> None:
        self.keys: Dict[str, Tuple[bytes, int]] = {}
        self.left: Dict[int, int] = {}
        self.revoked: List[int] = []

    def grant(self, ttl: int) -> int:
        lease = len(self.left) + 1
        self.left[lease] = ttl
        return lease

    def create(self, key: str, value: bytes, lease: int) -> bool:
        if key in self.keys:
            return False
        self.keys[key] = (value, lease)
        return True

    def get(self, key: str) -> Optional[KeyValue]:
        entry = self.keys.get(key)
        return KeyValue(key, entry[0], 1, entry[1]) if entry else None

    def remaining(self, lease: int) -> int:
        return self.left[lease]

    def revoke(self, lease: int) -> None:
        self.revoked.append(lease)


def panic(message: str) -> NoReturn:
    raise Panic(message)


def locks(etcd: FakeEtcd, expired: Callable[[int], None] = lambda _: None) -> ShardLocks:
    return ShardLocks(cast(Etcd, etcd), "/horaedb/c/shards", ME, 30, 0.2, True, expired, panic)


def test_renewals_are_due_at_three_quarters_of_the_ttl_then_every_third() -> None:
    held = Held(1, TTL, expires=30.0)
    assert held.due == 22.5
    held.renewed(22.5, 30.0)
    assert (held.due, held.expires) == (32.5, 52.5)


def test_a_failed_renewal_is_retried_once_with_a_quarter_ttl_left() -> None:
    held = Held(1, TTL, expires=30.0)
    held.renewed(22.5, 30.0)
    held.failed(32.5)
    assert held.due == 45.0 and not held.lost(44.0) and not held.lost(45.1)
    held.failed(45.1)
    assert held.lost(45.1)


def test_the_lock_is_lost_if_the_first_renewal_fails() -> None:
    held = Held(1, TTL, expires=30.0)
    held.failed(22.6)
    assert held.lost(22.6)


def test_a_successful_retry_restores_the_normal_renewal_schedule() -> None:
    held = Held(1, TTL, expires=30.0)
    held.renewed(22.5, 30.0)
    held.failed(32.5)
    held.renewed(45.0, 30.0)
    assert held.due == 55.0 and not held.lost(60.0)


@pytest.mark.parametrize(("remaining", "late"), [(30, False), (7.6, False), (7.4, True), (0, True)])
def test_acquiring_a_lock_in_its_last_ttl_quarter_is_too_late(remaining: float, late: bool) -> None:
    assert Held(1, TTL, expires=100 + remaining).too_late(100.0) is late


def test_a_lock_held_by_another_node_cannot_be_acquired() -> None:
    etcd = FakeEtcd()
    etcd.left[1] = 30
    etcd.keys["/horaedb/c/shards/" + "0" * 20] = (OTHERS, 1)
    with pytest.raises(LockHeld, match="Failed to execute txn of create lock"):
        locks(etcd).acquire(0)
    assert etcd.revoked == []


def test_fast_reacquire_keeps_the_old_lease() -> None:
    etcd = FakeEtcd()
    locks(etcd).acquire(0)
    etcd.left[1] = 20
    restarted = locks(etcd)
    restarted.acquire(0)
    restarted.release(0)
    assert etcd.revoked == [1], "no other lease was granted"


def test_a_lost_lock_closes_the_shard_and_panics_if_closing_fails() -> None:
    class UnreachableEtcd(FakeEtcd):
        def stream(self) -> NoReturn:
            raise Unreachable("no endpoint")

    def close(shard: int) -> None:
        closed.append(shard)
        raise CloseFailed("Server error, code:Internal, message:fail to release shard lock")

    closed: List[int] = []
    shard_locks = locks(UnreachableEtcd(), close)
    with pytest.raises(Panic, match="shard_id:3, err:Server error, code:Internal, message:fail to release shard lock"):
        shard_locks._look_at(3, Held(1, TTL, expires=time.monotonic() + 7))
    assert closed == [3]
