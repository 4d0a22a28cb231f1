"""The state rerun restarts the current generation."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any, List

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service import run as service_run
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused, from_options

from tests.unit.helpers.daemon_fakes import FakeHost, converge, options


def test_rerun_restarts_the_current_generation_and_keeps_changes_pending(host: FakeHost) -> None:
    """A repair must neither wait for a failed upgrade nor activate it."""
    converge(host, options())
    generation = from_options(options()).generation
    pending = options("b = 2\n")
    converge(host, pending)
    before = host.systemd.serial
    result = service_run.run(host, dict(pending, state="rerun"))
    assert result["changed"] and result["restarted"] and host.systemd.serial != before
    assert result["running"] == generation and host.systemd.running == generation
    assert converge(host, pending)["stale"], "the staged generation stays pending"


def test_rerun_waits_for_min_age_first_and_measures_silence_from_the_restart(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A data node that is stopped while its shard locks are renewed late panics when it starts, so the protection chooses the moment.

    A later wait for min_age would miss that moment. It could also count as silence, which moves the leadership.
    """
    protection_times: List[float] = []
    poll_times: List[float] = []
    converge(host, options())
    began = host.systemd.started

    def before_restart(clock: Any) -> None:
        protection_times.append(clock.monotonic())
        clock.sleep(5)

    monkeypatch.setattr(service_run, "_before_restart", lambda _options: before_restart)
    monkeypatch.setattr(service_run, "_until_ready", lambda _options: SimpleNamespace(poll=poll_times.append))
    service_run.run(host, options(state="rerun", min_age=30.0))
    assert protection_times == [began + 30] and host.systemd.started == began + 35
    assert poll_times[0] < 1


def test_rerun_stops_nothing_if_the_controller_ends_during_the_wait(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """A run that was killed while waiting for the right moment must not restart the daemon during the next run."""
    controller_ended: List[bool] = []
    converge(host, options())
    pid = host.systemd.pid
    monkeypatch.setattr(FakeHost, "orphaned", lambda _self: bool(controller_ended))
    monkeypatch.setattr(service_run, "_before_restart", lambda _options: lambda _clock: controller_ended.append(True))
    with pytest.raises(Refused, match="requested the restart has ended"):
        service_run.run(host, options(state="rerun"))
    assert host.systemd.pid == pid


def test_rerun_in_check_mode_only_reports_the_restart(host: FakeHost) -> None:
    converge(host, options())
    before = host.systemd.serial
    assert service_run.run(host, options(state="rerun"), check_mode=True)["steps"][-1] == "restart tiny.service as it runs"
    assert host.systemd.serial == before


def test_rerun_refuses_a_service_that_was_never_deployed(host: FakeHost) -> None:
    with pytest.raises(Refused, match=r"tiny\.service isn't deployed on this host"):
        service_run.run(host, options(state="rerun"))


def test_a_daemon_that_is_not_ready_after_rerun_keeps_running(host: FakeHost, monkeypatch: pytest.MonkeyPatch) -> None:
    converge(host, options())
    monkeypatch.setattr(service_run, "_until_ready", lambda _options: SimpleNamespace(poll=lambda _elapsed: "it has no shards"))
    with pytest.raises(Refused, match=r"current version.*it has no shards.*ready_timeout.*systemd"):
        service_run.run(host, options(state="rerun"))
    assert host.systemd.pid
