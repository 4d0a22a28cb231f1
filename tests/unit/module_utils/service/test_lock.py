"""The service lock admits one run at a time and limits the wait."""

from __future__ import annotations

import multiprocessing
import os
import pathlib
import time

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service.lock import locked
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused


def test_a_lock_timeout_names_the_holder(tmp_path: pathlib.Path) -> None:
    path = str(tmp_path / "root" / ".lock")
    with (
        locked(path, 1),
        pytest.raises(Refused, match=r"pid %d since \d{4}-.* 0.3 s" % os.getpid()),
        locked(path, 0.3),
    ):
        raise AssertionError
    with locked(path, 0):
        pass


def hold_lock(path: str, marker: str) -> None:
    with locked(path, 5):
        pathlib.Path(marker).touch()
        time.sleep(60)


def test_killing_the_holder_releases_the_lock(tmp_path: pathlib.Path) -> None:
    path, marker = str(tmp_path / ".lock"), tmp_path / "taken"
    process = multiprocessing.get_context("spawn").Process(target=hold_lock, args=(path, str(marker)))
    process.start()
    deadline = time.monotonic() + 20
    while not marker.exists():
        assert time.monotonic() < deadline
        time.sleep(0.02)
    process.kill()
    with locked(path, 5):
        pass
    process.join(5)


def test_a_lock_whose_file_was_deleted_can_be_taken_again(tmp_path: pathlib.Path) -> None:
    path = tmp_path / ".lock"
    with locked(str(path), 1):
        path.unlink()
        with locked(str(path), 1):
            pass


def test_no_lock_file_is_created_or_written_without_create_and_trace(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "root" / ".lock"
    with locked(str(path), 1, create=False, trace=False):
        assert not path.parent.exists()
    with locked(str(path), 1):
        pass
    # This process would write the same text again within a second.
    path.write_text("former holder")
    with locked(str(path), 1, create=False, trace=False):
        assert path.read_text() == "former holder"
