"""The module meta_leader."""

from __future__ import annotations

from ansible_collections.horaedb.cluster.plugins.module_utils.health import read as health_read
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import transfer
from ansible_collections.horaedb.cluster.plugins.modules import meta_leader


def test_leader_moves_the_leadership_once_and_reports_the_change(run_module, world):
    result = run_module(meta_leader, world.topology, state="away", host="meta1")
    assert (result["changed"], result["previous"], result["leader"]) == (True, "meta1", "meta2")
    assert result["diff"] == {"before": "leader: meta1\n", "after": "leader: meta2\n"}
    again = run_module(meta_leader, world.topology, state="away", host="meta1")
    assert (again["changed"], again["leader"]) == (False, "meta2")


def test_leader_in_check_mode_moves_nothing(run_module, world):
    result = run_module(meta_leader, world.topology, check=True, state="at", host="meta3")
    assert (result["changed"], result["leader"], world.leader) == (True, "meta3", "meta1")
    topology = world.topology
    world.stop()
    assert run_module(meta_leader, topology, check=True, state="away", host="meta1")["changed"] is False


def test_leader_refuses_with_a_clear_error(run_module, world, monkeypatch):
    monkeypatch.setattr(transfer, "SETTLED", 0.0)
    topology = world.topology
    world.members["meta2"].stop()
    assert "the quorum is 2" in run_module(meta_leader, topology, state="away", host="meta1")["msg"]
    assert "missing: host" in run_module(meta_leader, topology, state="away")["msg"]
    assert "no HoraeMeta member" in run_module(meta_leader, topology, state="at", host="db1")["msg"]


def test_a_hung_member_is_killed_through_its_systemd_unit(run_module, world, monkeypatch, tmp_path):
    """systemctl sends SIGKILL and then starts the unit, because the unit may have been stopped in the meantime."""
    monkeypatch.setattr(health_read, "ROUTED_TIMEOUT", 0.4)
    program, call_log = tmp_path / "systemctl", tmp_path / "calls"
    program.write_text('#!/bin/sh\n[ "$1" = show ] && echo 1 || echo "$@" >> %s\n' % call_log)
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    world.hangs, world.leader = {"meta2"}, "meta1"
    assert run_module(meta_leader, world.topology, check=True, state="cured", host="meta2")["killed"] == 1
    assert not call_log.exists()
    result = run_module(meta_leader, world.topology, state="cured", host="meta2", timeout=6)
    assert result["failed"], "the fake systemctl kills no process"
    assert "HoraeMeta on meta2 was killed" in result["msg"]
    assert call_log.read_text().splitlines()[:2] == ["kill --signal=SIGKILL horaemeta.service", "start --no-block horaemeta.service"]
    world.hangs = set()
    again = run_module(meta_leader, world.topology, state="cured", host="meta2")
    assert (again["changed"], again["killed"], again["hung"]) == (False, 0, [])
    assert "missing: host" in run_module(meta_leader, world.topology, state="cured")["msg"]
    assert "no HoraeMeta member" in run_module(meta_leader, world.topology, state="cured", host="db1")["msg"]
