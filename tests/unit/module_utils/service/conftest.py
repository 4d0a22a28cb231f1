"""Fake hosts for the tests of the service transaction."""

from __future__ import annotations

import pathlib
from typing import Callable, List

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service import run as service_run

from tests.unit.helpers.daemon_fakes import FakeHost, FakeWait


@pytest.fixture
def created_hosts(monkeypatch: pytest.MonkeyPatch) -> List[FakeHost]:
    """Direct the readiness probe to the most recently created host."""
    hosts: List[FakeHost] = []
    # These tests write thousands of small files, which needn't survive a power cut.
    monkeypatch.setattr("os.fsync", lambda _descriptor: None)
    monkeypatch.setattr(service_run, "_until_ready", lambda options: FakeWait(hosts[-1]) if options.get("ready") else None)
    return hosts


@pytest.fixture
def new_host(tmp_path: pathlib.Path, created_hosts: List[FakeHost]) -> Callable[[], FakeHost]:
    def make() -> FakeHost:
        created_hosts.append(FakeHost(tmp_path / str(len(created_hosts))))
        return created_hosts[-1]

    return make


@pytest.fixture
def host(new_host: Callable[[], FakeHost]) -> FakeHost:
    return new_host()
