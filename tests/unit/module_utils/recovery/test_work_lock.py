"""A killed run leaves its module running on the host, and a rerun has to wait for it."""

from __future__ import annotations

import os
import pathlib

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.work_lock import DataBusy, locked


def test_a_held_work_lock_times_out_and_reports_the_process_id(tmp_path: pathlib.Path) -> None:
    """Two processes must not copy the same data at once, and the operator needs to know which process to wait for."""
    path = str(tmp_path / "lock")
    with locked(path), pytest.raises(DataBusy, match="process %d " % os.getpid()), locked(path, timeout=0.3):
        pass
    with locked(path, timeout=0):
        pass
