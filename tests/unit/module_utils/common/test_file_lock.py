"""File locks. The module's lock is tested in tests/unit/module_utils/service/test_lock.py."""

from __future__ import annotations

import os
import pathlib
import threading

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.common.file_lock import Busy, locked


def test_the_busy_error_contains_the_text_of_the_holder(tmp_path: pathlib.Path) -> None:
    path = str(tmp_path / "folder" / "lock")
    with locked(path) as descriptor:
        os.pwrite(descriptor, b"me", 0)
        with pytest.raises(Busy, match="^me$"), locked(path, timeout=0.3):
            raise AssertionError
    with locked(path, timeout=0):
        pass


def test_without_a_timeout_the_caller_waits_for_the_lock(tmp_path: pathlib.Path) -> None:
    path, order = str(tmp_path / "lock"), []

    def wait() -> None:
        with locked(path):
            order.append("second")

    with locked(path):
        waiter = threading.Thread(target=wait)
        waiter.start()
        waiter.join(0.3)
        order.append("first")
    waiter.join(5)
    assert order == ["first", "second"]


def test_a_waiter_locks_a_new_file_if_the_holder_deleted_it(tmp_path: pathlib.Path) -> None:
    path, is_current_file = tmp_path / "folder" / "lock", []

    def wait() -> None:
        with locked(str(path)) as descriptor:
            is_current_file.append(os.path.samestat(os.fstat(descriptor), path.stat()))

    with locked(str(path)):
        waiter = threading.Thread(target=wait)
        waiter.start()
        waiter.join(0.3)
        path.unlink()
        path.parent.rmdir()
    waiter.join(5)
    assert is_current_file == [True]


def test_files_are_only_created_on_request(tmp_path: pathlib.Path) -> None:
    with pytest.raises(FileNotFoundError), locked(str(tmp_path / "lock"), os.O_RDONLY):
        raise AssertionError
    assert os.listdir(tmp_path) == []


def test_the_lock_file_and_its_directory_get_the_requested_modes(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "folder" / "lock"
    before = os.umask(0)
    try:
        with locked(str(path), mode=0o640, folder=0o750):
            assert (path.stat().st_mode & 0o777, path.parent.stat().st_mode & 0o777) == (0o640, 0o750)
    finally:
        os.umask(before)


def test_a_folder_that_cannot_be_created_is_an_error() -> None:
    with pytest.raises(FileNotFoundError), locked("/proc/missing/lock"):
        raise AssertionError


def test_a_folder_that_is_deleted_after_its_creation_is_created_again(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    path, makedirs = tmp_path / "folder" / "lock", os.makedirs
    monkeypatch.setattr(os, "makedirs", lambda *_arguments, **_options: monkeypatch.setattr(os, "makedirs", makedirs))
    with locked(str(path)):
        assert path.exists()
