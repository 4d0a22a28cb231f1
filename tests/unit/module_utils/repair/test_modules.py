"""The modules shard_assignment and shard_evidence."""

from __future__ import annotations

from functools import partial

import pytest
from ansible_collections.horaedb.cluster.plugins.modules import shard_assignment, shard_evidence

from tests.unit.module_utils.repair.repair_helpers import DISKS
from tests.unit.modules.module_calls import call_module


@pytest.fixture
def run_module(capsys, world):
    return partial(call_module, capsys, shard_assignment, topology=world.topology.to_dict(), request_timeout=1.0)


def test_the_default_state_reports_the_plan_and_changes_nothing(world, run_module):
    """It succeeds even if a repair would be refused."""
    world.forget("db1", serving=True)
    world.members["meta2"].learner = world.members["meta3"].learner = True
    result = run_module()
    assert result["lost"] == {"0": "db1", "3": "db1", "6": "db1"} and result["restart"] == []
    assert result["kept"]["db2"] == [1, 4, 7] and result["pending"] and not result["changed"]
    assert "meta3" in result["refusals"][0] and result["proposal"] is None
    assert any("refused: meta1 leads, and no other member" in line for line in result["plan"])
    assert {call.method for call in world.calls} <= {"GET", "POST"} and world.transfers == world.topology_types == world.moves == []


@pytest.mark.parametrize("check_mode", [True, False])
def test_state_restored_repairs_once_and_shows_a_diff(world, run_module, check_mode):
    """Check mode must change nothing and report the same result as a real run."""
    world.forget("db1")
    before = list(world.view)
    result = run_module(check_mode, state="restored")
    assert result["changed"] and result["restored"] == {"0": "db1", "3": "db1", "6": "db1"}
    assert "shard 0" not in result["diff"]["before"] and "shard 0: 192.0.2.21" in result["diff"]["after"]
    assert result["diff"]["after"].startswith("topology type: static\nshard 0")
    assert world.view == before if check_mode else world.is_intact
    assert check_mode == (world.stored.version == 2)
    if not check_mode:
        second_result = run_module(state="restored")
        assert (second_result["changed"], second_result["restored"]) == (False, {})


@pytest.mark.parametrize("check_mode", [True, False])
def test_state_static_only_resets_the_topology_type(world, run_module, check_mode):
    """The topology type can be reset without a repair."""
    world.forget("db1")
    assert not run_module(check_mode, state="static")["changed"]
    world.entry["TopologyType"] = "dynamic"
    result = run_module(check_mode, state="static")
    assert result["changed"] and result["dynamic_left"]
    assert result["diff"]["before"].startswith("topology type: dynamic") and result["diff"]["after"].startswith("topology type: static")
    assert world.entry["TopologyType"] == ("dynamic" if check_mode else "static")
    assert world.transfers == []


def test_refusals_and_invalid_options_fail_the_module_with_a_message(world, run_module):
    world.forget("db1")
    world.delete_record()
    for check_mode in (True, False):
        assert "-e horaedb_assignment_file" in run_module(check_mode, state="restored")["msg"]
    assert "shard 8" in run_module(shards={"8": "db1"})["msg"]
    assert "option evidence" in run_module(evidence={"db1": "all"})["msg"]


def test_evidence_is_used_only_when_it_is_sure_and_accepted(world, run_module):
    world.delete_record()
    world.forget("db1")
    world.delete_history()
    for options in ({"evidence": DISKS}, {"evidence": {"db1": [0, 3, 6]}, "from_evidence": True}):
        assert run_module(state="restored", **options)["failed"]
    assert world.stored.version == 2
    result = run_module(state="planned", evidence=DISKS)
    assert result["unplaced"] == [0, 3, 6] and result["proposal"]["sure"] and "proposal (sure):" in result["plan"]
    assert run_module(state="restored", evidence=DISKS, from_evidence=True)["restored"] == {"0": "db1", "3": "db1", "6": "db1"}
    assert world.is_intact


def test_the_history_replaces_the_record_if_the_disks_confirm_it(world, run_module):
    world.delete_record()
    world.forget("db1")
    assert run_module(state="restored", evidence=DISKS)["restored"] == {"0": "db1", "3": "db1", "6": "db1"}
    assert world.is_intact


@pytest.mark.parametrize(
    ("disks", "proposed"),
    [({"db1": [0, 3, 6]}, "db1"), ({**DISKS, "db1": [3, 6]}, "db1"), ({**DISKS, "db3": [0, 2, 5]}, "db1"), ({**DISKS, "db1": [3, 6], "db3": [0, 2, 5]}, "db3")],
    ids=["unchecked disks", "no files", "files on two hosts", "files on another host"],
)
def test_the_history_alone_restores_nothing(world, run_module, disks, proposed):
    world.delete_record()
    world.forget("db1")
    assert run_module(state="restored", evidence=disks)["failed"] and world.stored.version == 2
    proposal = run_module(evidence=disks)["proposal"]
    assert proposal["shards"]["0"] == proposed and "shard 0: the history of the shard map has it last on db1" in proposal["why"]


@pytest.mark.parametrize("check_mode", [True, False])
def test_an_assignment_file_that_contradicts_the_disks_is_refused(world, run_module, check_mode):
    """A wrong horaedb_assignment_file would open a shard on a node without its tables, and HoraeMeta would then forget them."""
    world.delete_record()
    world.forget("db1")
    wrong_options = {"shards": {"0": "db2", "3": "db1", "6": "db1"}, "evidence": DISKS}
    assert "shard 0 are on db1" in "".join(run_module(**wrong_options)["refusals"])
    refused = run_module(check_mode, state="restored", **wrong_options)
    assert refused["failed"] and "shard 0 are on db1" in refused["msg"] and world.transfers == []
    # Neither an uninspected disk nor files on two disks contradict the file.
    for evidence in ({"db1": [0, 3, 6]}, {"db1": [0, 3, 6], "db2": [0]}):
        assert run_module(shards=wrong_options["shards"], evidence=evidence)["refusals"] == []


def test_shard_evidence_lists_the_shards_on_disk_or_reports_the_error(world, capsys, tmp_path):
    """It must read the host's WAL directory, and must not treat an unreadable directory as empty."""
    (tmp_path / "wal" / "3").mkdir(parents=True)
    (tmp_path / "wal" / "3" / "1.log").write_text("x")
    topology = world.topology.to_dict()
    for node in topology["nodes"]:
        node["wal_dir"] = str(tmp_path)
    topology["nodes"][1]["wal"] = "Kafka"
    assert call_module(capsys, shard_evidence, topology=topology, host="db1")["shards"] == [3]
    assert call_module(capsys, shard_evidence, paths=[str(tmp_path)])["found"] == {"3": [str(tmp_path / "wal" / "3")]}
    assert "db2 has the type Kafka" in call_module(capsys, shard_evidence, topology=topology, host="db2")["msg"]
    assert "no data node" in call_module(capsys, shard_evidence, topology=topology, host="meta1")["msg"]
    missing = call_module(capsys, shard_evidence, paths=["%s/none" % tmp_path])
    assert "no data directory %s/none" % tmp_path in missing["msg"] and missing["kind"] == "disk.empty"
    # An unreadable path must not count as empty: replace_disk.yml gives up the data that it doesn't find.
    (tmp_path / "file").write_text("")
    assert call_module(capsys, shard_evidence, paths=["%s/file" % tmp_path])["kind"] == "disk.unreadable"
