"""A fake cluster, the keeper of its first member, and a LeaderWatch."""

from __future__ import annotations

import pytest

from tests.unit.roles.shard_keeper.keeper_process import (
    LEASE,
    Keeper,
)
from tests.unit.roles.shard_keeper.leader_polls import new_watch


@pytest.fixture
def world(make_world, request):
    world = make_world(members=getattr(request, "param", 2), nodes=2)
    world.clusters[0]["ID"] = 1
    world.set_leader_key("meta1", LEASE)
    return world


@pytest.fixture
def keeper(world, tmp_path):
    keeper = Keeper(world, tmp_path)
    yield keeper
    if keeper.process:
        keeper.process.kill()
        keeper.process.wait(20)
        print(keeper.log)


@pytest.fixture
def node(world):
    return world.nodes["db1"]


@pytest.fixture
def watch():
    return new_watch()
