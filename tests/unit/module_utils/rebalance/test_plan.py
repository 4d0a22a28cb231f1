"""The choice of the shards to move."""

import random

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.heartbeats import delay_until_gap
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.plan import RESERVE, MoveFailed, plan

GIB = 1 << 30


def moves(disks, free=None, **request):
    """disks: host -> the GiB of its shards, which are numbered in this order."""
    shards = dict(enumerate((host, size * GIB) for host, sizes in disks.items() for size in sizes))
    owners, sizes = ({shard: pair[index] for shard, pair in shards.items()} for index in (0, 1))
    return [(move.shard, move.target) for move in plan(owners, sizes, {host: (free or {}).get(host, 1000) * GIB for host in disks}, **request)]


@pytest.mark.parametrize(
    ("disks", "options", "expected"),
    [
        ({"a": [0, 0, 0], "b": [0, 0]}, {}, []),
        ({"a": [0, 0, 0], "b": [0, 0, 0], "c": []}, {}, [(0, "c"), (3, "c")]),
        ({"a": [1, 1, 1, 3], "b": []}, {}, [(3, "b")]),
        ({"a": [9], "b": [3, 3, 3]}, {}, []),
        ({"a": [100, 0], "b": [50]}, {}, []),
        ({"a": [100, 0], "b": []}, {}, [(1, "b")]),
        ({"a": [1, 1, 1, 3], "b": []}, {"free": {"b": 2}}, [(0, "b")]),
        ({"a": [1, 1, 1, 3], "b": []}, {"named": "1:b, 2:a"}, [(1, "b")]),
        ({"a": [5], "b": [2]}, {"named": "0:b,1:a", "free": {"b": 4}}, [(1, "a"), (0, "b")]),
        ({"a": [1, 5], "b": [4], "c": [1]}, {"leaving": ["a"]}, [(0, "b"), (1, "c")]),
        ({"a": [5], "b": [4], "c": [1]}, {"leaving": ["a"], "free": {"c": 5}}, [(0, "b")]),
    ],
)
def test_moves(disks, options, expected):
    assert moves(disks, **options) == expected


@pytest.mark.parametrize("named", ["0", "2:b", "0:nobody", "0:b,0:b", "-1:b", "1:a", "0:b,"])
def test_a_wrong_named_move_is_refused(named):
    with pytest.raises(MoveFailed, match="horaedb_shard_moves"):
        moves({"a": [1], "b": [1]}, named=named, leaving=["a"])


@pytest.mark.parametrize("options", [{"named": "0:b"}, {"leaving": ["a"]}])
def test_a_target_without_space_is_refused(options):
    with pytest.raises(MoveFailed, match="b would only have 5.0 GiB free"):
        moves({"a": [5], "b": []}, free={"b": 5}, **options)


def test_a_plan_never_raises_the_largest_load_and_leaves_nothing_for_a_second_run():
    chance = random.Random(1)
    for _case in range(200):
        free = dict.fromkeys("abcde"[: chance.randint(2, 5)], 10000 * GIB)
        sizes = {shard: chance.randint(0, 50) * GIB for shard in range(12)}
        before = {shard: chance.choice(list(free)[:-1]) for shard in sizes}
        planned = plan(before, sizes, free)
        after = {**before, **{move.shard: move.target for move in planned}}
        largest = [max(sum(sizes[shard] for shard in sizes if owners[shard] == host) for host in free) for owners in (before, after)]
        assert largest[1] <= largest[0] and set(after.values()) == set(free) and all(move.free >= RESERVE for move in planned)
        assert plan(after, sizes, free) == []


@pytest.mark.parametrize(("arrivals", "delay"), [([], 0), ([1.0], 0), ([0.1], 0.2), ([0.1, 0.3], 0.4), ([step / 5 for step in range(10)], 0)])
def test_an_election_only_waits_for_near_heartbeats(arrivals, delay):
    assert delay_until_gap(arrivals, 2.0, 10.0) == pytest.approx(delay)
