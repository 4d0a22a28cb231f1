from __future__ import annotations

import threading
import time
from typing import Callable, List

from common.rwlock import RwLock

MOMENT = 0.05
LONG = 5.0


def start(target: Callable[[], None]) -> threading.Thread:
    thread = threading.Thread(target=target, daemon=True)
    thread.start()
    return thread


def until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + LONG
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.001)


def read(lock: RwLock, events: List[str]) -> None:
    with lock.read():
        events.append("read")


def write(lock: RwLock, events: List[str]) -> None:
    with lock.write():
        events.append("written")


def test_readers_share_the_lock_and_a_writer_waits_for_them() -> None:
    lock, events = RwLock(), []
    with lock.read(), lock.read():
        writer = start(lambda: write(lock, events))
        until(lambda: lock.writer)
        assert not events
    writer.join(LONG)
    assert events == ["written"]


def test_a_waiting_writer_blocks_new_readers() -> None:
    lock, events = RwLock(), []
    with lock.read():
        writer = start(lambda: write(lock, events))
        until(lambda: lock.writer)
        reader = start(lambda: read(lock, events))
        until(lambda: lock.waiting_readers == 1)
        assert not events
    writer.join(LONG)
    reader.join(LONG)
    assert events == ["written", "read"]


def test_waiting_readers_get_the_lock_before_the_next_writer() -> None:
    """The deadlock during elections depends on this order."""
    lock, events = RwLock(), []
    with lock.write():
        reader = start(lambda: read(lock, events))
        until(lambda: lock.waiting_readers == 1)
    with lock.write():
        events.append("written again")
    reader.join(LONG)
    assert events == ["read", "written again"]


def test_a_nested_read_lock_deadlocks_with_a_waiting_writer() -> None:
    lock, events = RwLock(), []

    def read_twice() -> None:
        with lock.read():
            until(lambda: lock.writer)
            with lock.read():
                events.append("read twice")

    reader = start(read_twice)
    until(lambda: lock.readers == 1)
    writer = start(lambda: write(lock, events))
    until(lambda: lock.waiting_readers == 1)
    time.sleep(MOMENT)
    assert reader.is_alive() and writer.is_alive() and not events
