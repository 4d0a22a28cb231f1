"""The keeper's command line, log and metrics."""

from __future__ import annotations

import pytest

from tests.unit.roles.shard_keeper.keeper_process import (
    assert_protected,
    count_requests,
    wait_for,
)


def test_a_dry_run_changes_nothing(world, keeper, node, tmp_path):
    keeper.start_watching("--dry-run")
    node.stop()
    keeper.wait_for_count("moves")
    world.hangs.add("meta1")
    keeper.wait_for_count("cures", "failed")
    assert (world.moves, world.revoked, world.cures) == ([], [], ()) and "dry run" in keeper.log
    assert {path.name for path in tmp_path.iterdir() if path.suffix != ".pyz"} == {"keeper.json", "log"}


def test_once_prints_the_state_and_changes_nothing(world, keeper, node):
    """The node that times out gives the keeper enough time to see the stale leader key twice."""
    node.http.hang, world.etcd_leader = True, "meta2"
    keeper.start("--once", member="name-meta2", timeout=3, silence=4)
    assert keeper.process.wait(30) == 0 and world.moves == world.revoked == []
    assert node.name + ": silent" in keeper.log and world.nodes["db2"].name + ": answers" in keeper.log and "leadership: well" in keeper.log


def test_the_keeper_starts_before_its_member_and_stops_on_sigterm(world, keeper):
    member = world.members["meta1"]
    member.stop()
    keeper.start()
    wait_for(lambda: keeper.state == "idle" and "refused" in keeper.page())
    member.api.start()
    member.etcd.start()
    wait_for(lambda: keeper.state == "watch")
    assert keeper.stop() == 0 and keeper.log.endswith("stopped\n") and "Traceback" not in keeper.log


def test_each_state_is_logged_once(world, keeper):
    world.clusters[0]["TopologyType"] = "dynamic"
    keeper.start(timeout=5, silence=6)
    wait_for(lambda: count_requests(world, "meta1", "/api/v1/clusters") > 10)
    assert keeper.log.count("dynamic") == 1


def test_metrics_are_served_and_written_to_a_file(keeper, node, tmp_path):
    keeper.start_watching()
    assert keeper.metrics.items() >= {'state{state="watch"}': 1, 'node_silence_seconds{node="%s"}' % node.name: 0, 'moves_total{result="done"}': 0}.items()
    first_line = keeper.page("/metrics").splitlines()[0]
    keeper.stop()
    assert (tmp_path / "shard_keeper.prom").read_text().startswith(first_line) and not list(tmp_path.glob("*.new"))


def test_a_used_port_and_an_unwritable_file_do_not_stop_the_protection(world, keeper, tmp_path):
    port = world.nodes["db2"].grpc_port
    keeper.start(port=port, metrics_file=str(tmp_path / "missing" / "x.prom"))
    wait_for(lambda: "watch: " in keeper.log)
    assert_protected(world)
    assert "127.0.0.1:%d" % port in keeper.log and keeper.log.count("x.prom") == 1


@pytest.mark.parametrize("changes", [{}, {"member": "m9"}, {"topology_type": "fluid"}, {"pause": 0}, {"silence": 0.3}, {"colour": "red"}], ids=str)
def test_check_names_an_invalid_setting(keeper, changes):
    keeper.start("--check", **changes)
    assert keeper.process.wait(20) == (2 if changes else 0)
    assert all(name in keeper.log.rpartition("used:")[2] for name in changes) and len(keeper.log.splitlines()) == len(changes)
