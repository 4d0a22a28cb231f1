"""A fake cluster and the keeper of its first member."""

from __future__ import annotations

import pytest

from tests.unit.roles.shard_keeper.keeper_process import (
    LEASE,
    Keeper,
)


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
