"""Waits follow a replay and a flush, and the final test leaves proven data nodes alone."""

import itertools
import threading

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api import horaedb
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import FLUSH_ATTEMPTS, FLUSHES, HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client, Unreachable
from ansible_collections.horaedb.cluster.plugins.module_utils.health import replay
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify


@pytest.mark.parametrize(("status", "step", "elapsed", "expected"), [("Opening", 1, 0, True), ("Opening", 0, 0, False), ("Ready", 1, 0, False), ("Opening", 1, 4000, False)])
@pytest.mark.parametrize("counter", [horaedb.REPLAYS, horaedb.OPENINGS])
def test_only_a_replay_that_advances_extends_a_wait(world, monkeypatch, counter, status, step, elapsed, expected):
    counts = itertools.count(1, step)
    monkeypatch.setattr(HoraeDB, "count", lambda _api, metric: next(counts) if metric == counter else 0)
    monkeypatch.setattr(replay, "INTERVAL", 0)
    monkeypatch.setattr(replay, "STEP", 0)
    world.nodes["db1"].shards[0] = status
    assert replay.is_advancing(world.topology.nodes, elapsed) is expected


@pytest.mark.parametrize(("manifests", "expected"), [(8, True), (0, False)])
def test_the_first_batch_is_awaited_after_the_manifests(world, monkeypatch, manifests, expected):
    batches = itertools.count()
    monkeypatch.setattr(HoraeDB, "count", lambda _api, metric: next(batches) if metric == horaedb.REPLAYS else manifests)
    monkeypatch.setattr(replay, "INTERVAL", 0)
    world.nodes["db1"].shards[0] = "Opening"
    assert replay.is_advancing(world.topology.nodes, 0) is expected


def test_a_wait_outlasts_its_timeout_during_a_replay(world, monkeypatch):
    shards = world.nodes["db1"].shards
    shards[min(shards)] = "Opening"
    monkeypatch.setattr(replay, "is_advancing", lambda *_arguments: not shards.update({min(shards): "Ready"}))
    assert verify.wait_until_ready(verify.Conditions(world.topology), 0, 1, 0).notes == ()


def test_a_flush_ends_when_it_stalls(world, monkeypatch):
    counts, ended = [3, 3, 2, 1], threading.Event()
    monkeypatch.setattr(horaedb, "STALLED", 0.01)
    monkeypatch.setattr(horaedb.Daemon, "call", lambda *_arguments: ended.wait(30))
    monkeypatch.setattr(HoraeDB, "count", lambda *_arguments: counts.pop())
    with pytest.raises(Unreachable):
        HoraeDB(world.topology.nodes[0].http, Client()).flush()
    ended.set()
    assert not counts


@pytest.mark.parametrize(("attempts", "flushes", "flush_all"), [(0, 0, False), (3, 2, False), (3, 3, True)])
def test_only_a_proven_node_is_not_flushed(world, attempts, flushes, flush_all):
    node, text = world.nodes["db1"], FLUSH_ATTEMPTS + " %d\n" + FLUSHES + " %d\n"
    node.flush, node.metrics = {"failed": ["t"]}, text % (3, 3)
    verify.write_and_read(world.topology, 5, 0, flush_all=False)
    node.metrics = text % (attempts, flushes)
    with pytest.raises(verify.Failed):
        verify.write_and_read(world.topology, 5, 0, flush_all=flush_all)
