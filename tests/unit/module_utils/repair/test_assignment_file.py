"""The operator's assignment file replaces or overrides the record."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import plan as repair_plan

from tests.unit.helpers.repair_world import RepairWorld
from tests.unit.module_utils.repair.repair_helpers import DB1_SHARDS, KEY, plan


@pytest.mark.parametrize("keys", [{}, {KEY: ("{", 7)}], ids=["missing", "unreadable"])
def test_an_assignment_file_replaces_a_missing_or_unreadable_record(world: RepairWorld, keys: dict[str, Any]) -> None:
    world.kv = dict(keys)
    world.forget("db1")
    shards = repair_plan.parse_assignment(world.topology, {"0": "db1", "3": "192.0.2.21:%d" % world.nodes["db1"].grpc_port, "6": "db1"})
    assert plan(world, shards).lost == DB1_SHARDS and plan(world, shards).refusals == ()


def test_the_json_of_the_record_is_accepted_as_an_assignment_file(world: RepairWorld) -> None:
    """A record that was saved from etcd or from a snapshot must be usable unchanged."""
    assert repair_plan.parse_assignment(world.topology, json.loads(world.kv[KEY][0])) == world.home


def test_an_assignment_file_overrides_the_record(world: RepairWorld) -> None:
    """Otherwise a wrong record couldn't be corrected."""
    world.write_record(shards={**world.home, 0: world.nodes["db2"].name})
    world.forget("db1")
    assert plan(world).lost[0] == "db2"
    assert plan(world, {0: world.nodes["db1"].name}).lost == DB1_SHARDS


def test_an_assignment_file_cannot_take_a_ready_shard_from_its_node(world: RepairWorld) -> None:
    world.forget("db1", serving=True)
    assert "data node db1" in plan(world, {0: world.nodes["db2"].name}).refusals[0]


@pytest.mark.parametrize(
    ("file_content", "message"),
    [
        ({"8": "db1"}, "shard 8"),
        ({"one": "db1"}, "shard one"),
        ({"0": "db9"}, "shard 0 to db9"),
        ({"version": 1, "shards": 3}, "has no shards"),
    ],
)
def test_an_invalid_assignment_file_is_refused(world: RepairWorld, file_content: dict[str, Any], message: str) -> None:
    """HoraeMeta reports success for any request, so a mistake in the file must not reach it."""
    with pytest.raises(ValueError, match="the assignment") as refused:
        repair_plan.parse_assignment(world.topology, file_content)
    assert message in str(refused.value)
