"""Moves and recoveries wait for the end of HoraeMeta's first assignment."""

from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.leader import Leader
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.plan import MoveFailed


def test_no_shard_is_unmapped_while_the_scheduler_would_assign_it_again(world):
    stable = world.stored
    world.store(replace(stable, state=1))
    with pytest.raises(MoveFailed):
        Leader(world.topology, 0.2).unmap([0])
    assert 0 in dict(world.view)
    world.store(stable)
    Leader(world.topology, 20).unmap([0])
    assert 0 not in dict(world.view)
