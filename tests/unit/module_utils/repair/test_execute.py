"""Executing and interrupting the repair of a static cluster."""

from __future__ import annotations

import contextlib
import itertools
from dataclasses import replace
from unittest.mock import Mock

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api import http
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import execute
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import NotRestored

from tests.unit.module_utils.repair.repair_helpers import DB1_SHARDS, restore


@pytest.mark.parametrize("hosts", [("db1",), ("db2", "db3"), ("db1", "db2", "db3")])
def test_lost_shards_are_restored_with_one_version_and_one_election(world, hosts):
    lost = world.forget(*hosts)
    restored = restore(world)
    assert world.is_intact and sorted(restored.shards) == sorted(lost) and restored.notes == ()
    assert sorted(world.transfers) == [(shard, "", world.home[shard]) for shard in lost]
    assert (world.stored.version, world.moves, world.topology_types) == (3, [("meta1", "meta2")], [])


def test_nothing_is_changed_if_no_shard_is_lost(world):
    assert restore(world).shards == {}
    assert (world.stored.version, world.moves, world.transfers) == (1, [], [])


def test_shards_that_their_node_still_serves_are_only_mapped(world):
    world.forget("db1", "db2", "db3", serving=True)
    restore(world)
    assert world.is_intact and world.transfers == []


def test_a_stopped_member_does_not_prevent_the_repair(world):
    world.forget("db1")
    world.members["meta2"].stop()
    restore(world)
    assert world.is_intact and world.leader == "meta3"


def test_a_change_of_leader_is_awaited(world, monkeypatch):
    world.forget("db1")
    world.etcd_leader = "meta2"
    observe = execute.observe

    def observe_and_finish_the_change(*arguments):
        observation = observe(*arguments)
        if world.etcd_leader:
            assert observation.leader is None
            world.etcd_leader = ""
            world.elect("meta2")
        return observation

    monkeypatch.setattr(execute, "observe", observe_and_finish_the_change)
    plan = execute.Repair(world.topology).plan()[1]
    assert (plan.refusals, plan.lost) == ((), DB1_SHARDS)


def test_members_that_keep_disagreeing_prevent_the_repair(world):
    world.forget("db1")
    world.etcd_leader = "meta2"
    with pytest.raises(NotRestored, match="no leader that all members agree on"):
        restore(world)
    assert (world.stored.version, world.moves) == (2, [])


def test_no_leader_is_awaited_without_a_quorum(world, monkeypatch):
    world.members["meta1"].stop()
    world.members["meta2"].stop()
    world.members["meta3"].healthy = False
    observe = Mock(wraps=execute.observe)
    monkeypatch.setattr(execute, "observe", observe)
    observation, plan = execute.Repair(world.topology).plan()
    assert observation.leader is None and plan.refusals
    assert observe.call_count == 1


def test_a_single_member_is_elected_again(make_world):
    world = make_world(members=1)
    world.write_record()
    world.set_leader_key("meta1", 77)
    world.forget("db1")
    restore(world)
    assert world.is_intact and world.revoked == [77]


def test_a_leader_that_does_not_load_the_map_fails_the_repair(make_world):
    world = make_world(members=1)
    world.write_record()
    world.forget("db1", serving=True)
    with pytest.raises(NotRestored, match="shards 0, 3, 6 are missing in the shard map of the leader meta1"):
        restore(world, timeout=0.3)


def test_shards_that_only_the_stored_map_lacks_are_written_too(world):
    """A former leader that was cut off has removed them. The next leader would lack them."""
    world.forget("db1")
    world.store(replace(world.stored, version=3, entries=()))
    restore(world)
    assert world.is_intact


@pytest.mark.parametrize(
    ("change", "suffix", "message"),
    [({}, b"\x38\x01", "another format"), ({"state": 1}, b"", "first assignment"), ({"entries": ((0, "192.0.2.99:1"),)}, b"", "shard 0 on 192.0.2.99:1")],
)
def test_an_unexpected_stored_map_is_not_changed(world, change, suffix, message):
    world.forget("db1")
    world.store(replace(world.stored, **change), suffix)
    before = dict(world.kv)
    with pytest.raises(NotRestored, match=message):
        restore(world)
    assert world.kv == before and world.moves == world.transfers == []


def test_a_version_that_the_leader_writes_meanwhile_is_not_overwritten(world, monkeypatch):
    world.forget("db1")
    transaction = world.transaction
    monkeypatch.setattr(world, "transaction", lambda body: (world.forget("db2"), transaction(body))[1])
    with pytest.raises(NotRestored, match="changed in the meantime"):
        restore(world)
    assert dict(world.stored.entries).keys() == {2, 5}


@pytest.mark.parametrize("ignored_transfers", [1, 17])
def test_a_request_that_reports_success_without_effect_is_repeated(world, ignored_transfers):
    lost = world.forget("db1", "db2")
    world.ignored_transfers = ignored_transfers
    restore(world)
    assert world.is_intact and len(world.transfers) == len(lost) + ignored_transfers


def test_a_shard_that_never_opens_fails_the_repair(world):
    world.forget("db1")
    world.ignored_transfers = 1000
    with pytest.raises(NotRestored, match=r"after \d+ s: shard 0 isn't open on db1"):
        restore(world, timeout=0.3)


def test_a_shard_in_opening_is_left_to_the_reconciliation_of_tables(world):
    world.forget("db1")
    world.opens_as = "Opening"
    assert restore(world).shards == DB1_SHARDS
    assert len(world.transfers) == 3 and dict(world.view) == world.home


class Killed(BaseException):
    """Simulates a kill: no code of the process runs afterwards."""


@pytest.mark.parametrize("has_election", [False, True])
def test_a_repair_killed_anywhere_is_completed_by_the_next_one(world, monkeypatch, has_election):
    call = http.Client.call
    for killed_at in itertools.count(1):
        world.forget("db1")
        changes = itertools.count(1)

        def call_until_killed(self, method, url, *args, killed_at=killed_at, changes=changes):
            """Die before or after a request that changes something."""
            is_change = url.endswith(("/v3/kv/txn", "/transferLeader", "/moveLeader"))
            if is_change and next(changes) >= killed_at:
                raise Killed
            answer = call(self, method, url, *args)
            if is_change and next(changes) >= killed_at:
                raise Killed
            return answer

        with monkeypatch.context() as patch, contextlib.suppress(Killed):
            patch.setattr(http.Client, "call", call_until_killed)
            restore(world)
            break
        if has_election:
            world.elect("meta3")
        restore(world)
        # If the killed run has mapped the shards, HoraeMeta's scheduler opens the rest.
        assert dict(world.view) == dict(world.stored.entries) == world.home and len(world.view) == 8, "killed at %d" % killed_at
    # One write, one move and three requests, with two moments each.
    assert killed_at == 11
