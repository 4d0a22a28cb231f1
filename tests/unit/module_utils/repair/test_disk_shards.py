"""The shards on a data node's disk, and the assignment that is proposed from them."""

from __future__ import annotations

import os
import pathlib
from collections.abc import Callable

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import disk_shards

from tests.unit.helpers.repair_world import RepairWorld
from tests.unit.module_utils.repair.repair_helpers import DISKS


def test_shards_are_detected_from_the_files_of_the_simulator(tmp_path: pathlib.Path) -> None:
    """Empty directories, empty files and names that aren't shard numbers don't count."""
    for path in ("wal/0/1.log", "manifest/3/2.json", "wal/4/empty", "wal/x1/9.log", "wal/007/9.log"):
        (tmp_path / path).parent.mkdir(parents=True)
        (tmp_path / path).write_text("" if path.endswith("empty") else "x")
    (tmp_path / "wal/5").mkdir()
    (tmp_path / "wal/6").write_text("a file")
    assert disk_shards.on_disk(str(tmp_path)) == {0: [str(tmp_path / "wal/0")], 3: [str(tmp_path / "manifest/3")]}


def test_empty_first_wal_segments_of_the_real_daemon_do_not_count(tmp_path: pathlib.Path) -> None:
    """A shard that was only opened has a full-length segment without records."""
    header, record = b"\0HoraeDBWAL", b"\0\x12\x34\x56\x78" + b"\0" * 12 + b"\x01"
    for shard, name, content in ((0, "seg_0", header + record), (1, "seg_0", header), (2, "seg_1", header)):
        (tmp_path / "wal" / str(shard)).mkdir(parents=True)
        (tmp_path / "wal" / str(shard) / name).write_bytes(content.ljust(100000, b"\0"))
    assert sorted(disk_shards.on_disk(str(tmp_path))) == [0, 2]


def test_an_unreadable_log_directory_is_an_error(tmp_path: pathlib.Path) -> None:
    """If one log has its own disk and that disk fails, the node must not look as if it had no data."""
    (tmp_path / "manifest").symlink_to("manifest")
    with pytest.raises(disk_shards.DiskUnreadable, match="manifest: Too many levels"):
        disk_shards.on_disk(str(tmp_path))


def test_a_shard_directory_that_vanishes_during_the_scan_is_an_error(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    """Data must not be given up because a node or a person moved something on the disk at that moment."""
    (tmp_path / "wal" / "3").mkdir(parents=True)
    listdir = os.listdir

    def remove_and_list(path: str) -> list[str]:
        if path.endswith("/3"):
            os.rmdir(path)
        return listdir(path)

    monkeypatch.setattr(os, "listdir", remove_and_list)
    with pytest.raises(disk_shards.DiskUnreadable, match="wal/3: No such file"):
        disk_shards.on_disk(str(tmp_path))


PROPOSAL_CASES: dict[str, tuple[Callable[[RepairWorld], object], dict[str, list[int]], bool, list[str]]] = {
    "each shard on one disk": (lambda _w: None, DISKS, True, ["shard 0: only db1"]),
    "no disk was inspected": (lambda _w: None, {}, False, ["shard 0: it has 1 tables"]),
    "one disk wasn't inspected": (lambda _w: None, {"db1": [0, 3, 6], "db2": [1, 4, 7]}, False, ["disks of db3"]),
    "one shard on two disks": (lambda _w: None, {**DISKS, "db2": [0, 1, 4, 7]}, False, ["shard 0: several hosts"]),
    "a mapped shard on another disk": (lambda _w: None, {**DISKS, "db1": [0, 1, 3, 6]}, False, ["shard 1 is mapped to db2", "were moved"]),
    "files of another cluster": (lambda _w: None, {**DISKS, "db1": [0, 3, 6, 9]}, False, ["files of shard 9", "only 8 shards"]),
    "a shard without tables": (lambda w: w.tables.update({3: 0}), {**DISKS, "db1": [0, 6]}, True, ["shard 3: it has no tables"]),
    "a node serves the lost shards": (
        lambda w: w.nodes["db1"].shards.update(dict.fromkeys((0, 3, 6), "Ready")),
        {},
        True,
        ["shard 0: data node db1 reports"],
    ),
    "two nodes serve one shard": (
        lambda w: [w.nodes[host].shards.update({0: "Ready"}) for host in ("db1", "db2")],
        DISKS,
        False,
        ["shard 0: several data nodes"],
    ),
}


@pytest.mark.parametrize("name", PROPOSAL_CASES)
def test_a_proposal_reports_its_certainty_and_its_reasons(world: RepairWorld, name: str) -> None:
    arrange, disks, sure, fragments = PROPOSAL_CASES[name]
    world.forget("db1")
    arrange(world)
    topology = world.topology
    observation = observe(topology, 1.0)
    assert set(disk_shards.tables(topology, observation, (3, 6), 1.0)) == {3, 6}, "excludes shard 0, which HoraeMeta always returns"
    table_counts = disk_shards.tables(topology, observation, (0, 3, 6), 1.0)
    proposal = disk_shards.propose(topology, observation, (0, 3, 6), disks, table_counts)
    assert proposal.sure == sure
    assert [fragment for fragment in fragments if not any(fragment in reason for reason in proposal.reasons)] == []
    if sure:
        assert {shard: host for shard, host in proposal.shards.items() if shard != 3} == {0: "db1", 6: "db1"}


def test_a_shard_without_files_or_table_count_makes_the_proposal_unsure(world: RepairWorld) -> None:
    """A shard must not go to an arbitrary node if it is unknown whether it has data."""
    world.forget("db1")
    proposal = disk_shards.propose(world.topology, observe(world.topology, 1.0), (0, 3, 6), {**DISKS, "db1": [0, 6]})
    assert not proposal.sure and 3 not in proposal.shards
