"""Interpreting the output of the shell inspection. tests/hosts checks on real hosts that the command itself detects everything."""

from __future__ import annotations

import pathlib

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service import inspect
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import from_options
from ansible_collections.horaedb.cluster.plugins.plugin_utils.service import shell_inspection

from tests.unit.helpers.daemon_fakes import FakeHost, converge, options


@pytest.mark.parametrize(("config", "is_unchanged"), [("a = 1\n", True), ("a = 2\n", False)])
def test_a_changed_configuration_is_left_to_the_module(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path, config: str, is_unchanged: bool) -> None:
    """Otherwise the daemon keeps its old configuration while the run reports no change."""
    host, desired_options = FakeHost(tmp_path), options(config, ready=None)
    monkeypatch.setattr("os.fsync", lambda _descriptor: None)
    converge(host, options(ready=None))
    host_state = inspect.read_facts(host, from_options(desired_options))
    monkeypatch.setattr(inspect, "read_facts", lambda _host, _desired: host_state)
    monkeypatch.setattr(shell_inspection.service_run, "outcome", lambda *_: {"changed": False})
    assert (shell_inspection.unchanged(from_options(desired_options), desired_options, "over") is not None) is is_unchanged


def test_a_host_still_busy_from_an_interrupted_run_raises_not_inspected() -> None:
    with pytest.raises(shell_inspection.NotInspected):
        shell_inspection._InspectedHost(from_options(options()), "busy\nover")
