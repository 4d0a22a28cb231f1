"""The keeper's decisions about shards, with a fake clock."""

from __future__ import annotations

from typing import Any, Callable

import pytest

from tests.unit.helpers.keeper_world import NODES, decisions, other, own, service, settings, spread

START = 1000.0


def new_keeper(others: tuple[str, ...] = ("m2", "m3"), **changes: Any) -> Any:
    """Return a keeper that has seen all nodes alive, and whose member has been the leader for a while."""
    keeper = service.Keeper(settings(members=len(others) + 1, **changes), START - 60)
    keeper.own(own(START - 60, etcd_leader=2, term=1))
    keeper.own(own(START - 30))
    keeper.step(START - 30)
    poll(keeper, START, others)
    return keeper


@pytest.fixture
def keeper() -> Any:
    return new_keeper()


def poll(keeper: Any, now: float, others: tuple[str, ...] = ("m2", "m3"), silent: tuple[str, ...] = (), **changes: Any) -> Any:
    """Poll all daemons once and return the decision."""
    for node in NODES:
        if node in silent:
            keeper.failed(node, now, "connection refused")
        else:
            keeper.answered(node, now, frozenset(s for s, names in spread().items() if node in names))
    keeper.own(own(now, **changes))
    for name in others:
        keeper.other(name, other(name, now))
    return keeper.step(now)


def poll_actions(keeper: Any, seconds: float, start: float, **changes: Any) -> list[str]:
    """Poll twice a second for `seconds`, and return the actions."""
    return [poll(keeper, start + number * 0.5, **changes).action for number in range(1, round(seconds / 0.5) + 1)]


def poll_with_db1_silent(keeper: Any, seconds: float, start: float = START, **changes: Any) -> Any:
    """Poll for `seconds` while db1 is silent, and return the last decision."""
    poll_actions(keeper, seconds, start, silent=("db1",), **changes)
    return keeper.decision


def test_a_node_silent_beyond_the_threshold_causes_a_move(keeper: Any) -> None:
    assert poll_with_db1_silent(keeper, 2.0).action == decisions.WATCH
    decision = poll(keeper, START + 2.5, silent=("db1",))
    assert (decision.action, decision.target) == (decisions.MOVE, "m2")
    assert decision.identity == "silent db1" and "connection refused" in decision.reason


def test_an_answer_resets_the_silence(keeper: Any) -> None:
    poll_with_db1_silent(keeper, 2.0)
    poll(keeper, START + 2.5)
    assert poll_with_db1_silent(keeper, 2.0, START + 2.5).action == decisions.WATCH


def test_a_silent_node_without_shards_causes_no_move(keeper: Any) -> None:
    view = {shard: names for shard, names in spread().items() if "db1" not in names}
    assert poll_with_db1_silent(keeper, 10, view=view).action == decisions.WATCH


def test_an_unknown_node_in_the_shard_map_is_reported() -> None:
    decision = poll(new_keeper(), START + 1, view={**spread(), 7: ("192.0.2.99:8831",)})
    assert decision.action == decisions.WATCH and "192.0.2.99:8831" in decision.reason


def test_a_poll_without_a_result_does_not_count_as_silence(keeper: Any) -> None:
    """Otherwise a hanging resolver on the keeper's host makes all nodes look silent."""
    keeper.own(own(START + 60))
    assert keeper.step(START + 60).action == decisions.WATCH and keeper.silence("db1", START + 60) == 0


def test_a_node_that_was_silent_before_this_leadership_is_safe() -> None:
    """Otherwise each new leader's keeper would pass the leadership on again."""
    keeper = service.Keeper(settings(), START - 60)
    poll_with_db1_silent(keeper, 5, START - 0.5, etcd_leader=2, term=1)
    decision = poll_with_db1_silent(keeper, 60, START + 5, term=2)
    assert decision.action == decisions.WATCH and decision.identity == "safe db1"


def test_a_safe_node_is_protected_again_after_it_answers() -> None:
    keeper = service.Keeper(settings(), START - 60)
    poll_with_db1_silent(keeper, 5, START - 0.5, etcd_leader=2, term=1)
    poll_with_db1_silent(keeper, 20, START + 5, term=2)
    poll(keeper, START + 26, term=2)
    assert poll_with_db1_silent(keeper, 2.5, START + 26, term=2).action == decisions.MOVE


def test_a_leader_that_was_unreachable_can_still_expire_nodes(keeper: Any) -> None:
    """A member that doesn't answer its keeper may still be the leader."""
    for number in range(1, 8):
        keeper.own(None, "nothing within 2 s")
        keeper.failed("db1", START + number * 0.5, "connection refused")
        assert keeper.step(START + number * 0.5).action == decisions.IDLE
    assert poll(keeper, START + 4, silent=("db1",)).action == decisions.MOVE


def test_a_new_term_of_a_single_member_is_a_new_leadership() -> None:
    """A restarted single member has forgotten all nodes, so the leader's name can't identify a leadership."""
    keeper = new_keeper(others=())
    poll_with_db1_silent(keeper, 1.0, others=())
    assert poll_with_db1_silent(keeper, 10, START + 1, others=(), term=3).action == decisions.WATCH


def test_an_immediately_reelected_leader_can_still_expire_nodes(keeper: Any) -> None:
    """HoraeMeta may have stayed leader during etcd's election, and would then drop the node."""
    poll_with_db1_silent(keeper, 1.0)
    poll(keeper, START + 1.5, silent=("db1",), etcd_leader=0)
    assert poll_with_db1_silent(keeper, 5.5, START + 1.5, term=3).action == decisions.MOVE


def test_a_leader_that_was_a_follower_in_between_has_forgotten_nodes(keeper: Any) -> None:
    """Otherwise two members would pass the leadership back and forth."""
    poll_with_db1_silent(keeper, 1.0)
    poll(keeper, START + 1.5, silent=("db1",), etcd_leader=2, term=3)
    assert poll_with_db1_silent(keeper, 30, START + 1.5, term=4).action == decisions.WATCH


IDLE_CASES: list[tuple[str, dict[str, Any], str]] = [
    ("quorum lost", {"healthy": False}, "quorum"),
    ("no leader", {"etcd_leader": 0}, "quorum"),
    ("another leader reported", {"leader_url": "http://192.0.2.12:2379"}, "disagree"),
    ("no leader reported", {"leader_url": ""}, "disagree"),
    ("no cluster", {"topology_type": None}, "cluster"),
    ("dynamic during a repair", {"topology_type": "dynamic"}, "type"),
]


@pytest.mark.parametrize(("changes", "topic"), [case[1:] for case in IDLE_CASES], ids=[case[0] for case in IDLE_CASES])
def test_the_keeper_is_idle_and_reports_the_reason(keeper: Any, changes: dict[str, Any], topic: str) -> None:
    """A move during a repair could start the dynamic scheduler, and a move must not be requested from a follower."""
    decision = poll_with_db1_silent(keeper, 5, **changes)
    assert decision.action == decisions.IDLE and decision.identity == topic


def test_the_keeper_of_a_follower_stands_by() -> None:
    """Two keepers must not act at the same time."""
    decision = poll_with_db1_silent(new_keeper(), 5, etcd_leader=2, leader_url="http://192.0.2.12:2379")
    assert decision.action == decisions.STANDBY


def test_the_keeper_is_idle_if_its_members_state_is_stale(keeper: Any) -> None:
    """Otherwise a hanging member would be taken for a working leader."""
    for number in range(1, 10):
        keeper.failed("db1", START + number, "connection refused")
        decision = keeper.step(START + number)
    assert decision.action == decisions.IDLE and decision.identity == "own"


UNSUITABLE_MEMBERS: list[tuple[str, Callable[[str, float], Any]]] = [
    ("silent", lambda _name, _at: None),
    ("stale", lambda name, at: other(name, at - 2.5)),
    ("hung", lambda name, at: other(name, at, hung=True)),
    ("not voting", lambda name, at: other(name, at, voting=False)),
    ("behind", lambda name, at: other(name, at, applied=800)),
    ("follows another leader", lambda name, at: other(name, at, etcd_leader=3)),
]


@pytest.mark.parametrize("member_state", [case[1] for case in UNSUITABLE_MEMBERS], ids=[case[0] for case in UNSUITABLE_MEMBERS])
def test_an_unsuitable_member_is_not_chosen_as_successor(keeper: Any, member_state: Callable[[str, float], Any]) -> None:
    poll_with_db1_silent(keeper, 2.0)
    at = START + 2.5
    keeper.failed("db1", at, "connection refused")
    keeper.own(own(at))
    keeper.other("m2", member_state("m2", at))
    keeper.other("m3", member_state("m3", at))
    decision = keeper.step(at)
    assert decision.action == decisions.IDLE and decision.identity == "no target silent db1"
    keeper.other("m3", other("m3", at))
    decision = keeper.step(at + 0.1)
    assert (decision.action, decision.target) == (decisions.MOVE, "m3")


def test_a_member_that_reports_no_leader_is_the_last_choice() -> None:
    """A member whose host got a new address can't lead."""
    keeper, at = new_keeper(), START + 2.5
    poll_with_db1_silent(keeper, 2.0)
    keeper.failed("db1", at, "connection refused")
    keeper.own(own(at))
    keeper.other("m2", other("m2", at, reports_leader=False))
    keeper.other("m3", other("m3", at))
    assert keeper.step(at).target == "m3"
    keeper.other("m3", None)
    assert keeper.step(at + 0.1).target == "m2"


def test_a_failed_move_is_retried_with_another_member_and_backoff(keeper: Any) -> None:
    """A dead candidate must not be chosen every time, and the retries must not fill the disk with log lines."""
    poll_with_db1_silent(keeper, 2.0)
    attempts = []
    for number in range(60):
        at = START + 2.5 + number * 0.5
        decision = poll(keeper, at, silent=("db1",))
        if decision.action == decisions.MOVE:
            attempts.append((at - START - 2.5, decision.target))
            keeper.done(at, "timed out")
    assert [target for _at, target in attempts][:4] == ["m2", "m3", "m2", "m3"]
    times = [at for at, _target in attempts]
    assert times[:4] == [0.0, 0.5, 1.5, 3.5] and times[4] - times[3] == 4.0 and times[-1] - times[-2] == 5.0
    assert keeper.counts["move_failed"] == len(attempts)


def test_a_move_without_effect_is_repeated(keeper: Any) -> None:
    """A successful response doesn't prove that the leadership moved."""
    poll_with_db1_silent(keeper, 2.5)
    keeper.done(START + 2.5, "")
    assert poll(keeper, START + 3, silent=("db1",)).action == decisions.WATCH
    assert poll_with_db1_silent(keeper, 1.5, START + 3).action == decisions.MOVE


def test_a_leadership_lasts_at_least_5_seconds() -> None:
    """Otherwise two keepers could pass the leadership back and forth."""
    keeper = service.Keeper(settings(), START - 60)
    poll(keeper, START, etcd_leader=2, term=1)
    poll(keeper, START + 0.5, term=2)
    assert poll_with_db1_silent(keeper, 4.5, START + 0.5, term=2).action == decisions.WATCH
    assert poll(keeper, START + 5.5, silent=("db1",), term=2).action == decisions.MOVE


def test_the_silence_threshold_is_higher_only_while_the_lock_is_held() -> None:
    """A planned restart must not cause a move, and the lock of a dead controller must not cost shards."""
    keeper = new_keeper()
    assert poll_with_db1_silent(keeper, 5.5, locked=True).action == decisions.WATCH
    assert poll(keeper, START + 6, silent=("db1",), locked=True).action == decisions.MOVE
    keeper = new_keeper()
    assert poll_with_db1_silent(keeper, 4, locked=True).action == decisions.WATCH
    assert poll(keeper, START + 4.5, silent=("db1",), locked=False).action == decisions.MOVE


def test_time_in_suspension_does_not_count_as_silence(keeper: Any) -> None:
    """Otherwise a suspended host would move the leadership as soon as it resumes."""
    later = START + 3600
    keeper.failed("db1", later, "nothing within 1 s")
    keeper.own(own(later))
    keeper.other("m2", other("m2", later))
    assert keeper.step(later).action == decisions.WATCH
    assert poll(keeper, later + 0.5).action == decisions.WATCH
    assert poll_with_db1_silent(keeper, 2.5, later + 0.5).action == decisions.MOVE


def test_a_slow_action_is_not_mistaken_for_suspension(keeper: Any) -> None:
    """Otherwise each attempt that times out would reset the silence of the nodes."""
    poll_with_db1_silent(keeper, 2.5)
    keeper.done(START + 5.5, "timed out")
    assert poll(keeper, START + 6, silent=("db1",)).action == decisions.MOVE
    assert keeper.silence("db1", START + 6) == 6


def test_a_single_member_is_restarted_but_not_again_during_the_restart() -> None:
    keeper = new_keeper(others=())
    assert poll_with_db1_silent(keeper, 5.5, others=()).action == decisions.WATCH
    assert poll(keeper, START + 6, others=(), silent=("db1",)).action == decisions.RESTART
    keeper.done(START + 6, "")
    assert poll_with_db1_silent(keeper, 4.5, START + 6, others=()).action == decisions.WATCH
    assert keeper.counts["restart_done"] == 1


def test_a_node_that_caused_a_move_gets_more_time_for_ten_minutes(keeper: Any) -> None:
    """A flapping node must not cause an election each time. A node that was back only briefly gets no extra time."""
    assert poll_with_db1_silent(keeper, 2.5).action == decisions.MOVE
    for start, gets_more_time in ((START + 10, True), (START + 30, True), (START + 700, False)):
        for number in range(15):
            assert poll(keeper, start + number * 0.5).action == decisions.WATCH
        assert poll_with_db1_silent(keeper, 2.5, start + 7).action == (decisions.WATCH if gets_more_time else decisions.MOVE)
    poll(keeper, START + 710)
    assert poll_with_db1_silent(keeper, 2.5, START + 710).action == decisions.MOVE


@pytest.fixture
def dynamic_keeper() -> Any:
    """The keeper of a dynamic cluster whose leader has had a complete shard map."""
    keeper = new_keeper(topology_type="dynamic")
    poll(keeper, START + 0.5, **map_without())
    return keeper


def map_without(*shards: int) -> dict[str, Any]:
    return {"topology_type": "dynamic", "view": {s: names for s, names in spread().items() if s not in shards}}


def test_a_silent_node_causes_no_move_in_a_dynamic_cluster(dynamic_keeper: Any) -> None:
    """The scheduler handles the failover."""
    assert poll_with_db1_silent(dynamic_keeper, 30, START + 1, **map_without()).action == decisions.WATCH


def test_served_shards_missing_from_the_map_cause_a_delayed_move(dynamic_keeper: Any) -> None:
    """The delay keeps a failover in progress from being mistaken for a lost shard map."""
    actions = poll_actions(dynamic_keeper, 12, START + 0.5, **map_without(0, 3))
    assert actions.index(decisions.MOVE) == 20 and set(actions[:20]) == {decisions.WATCH}
    assert dynamic_keeper.decision.identity == "missing %s" % [("db1", 0), ("db1", 3)]


def test_short_gaps_in_the_shard_map_do_not_add_up(dynamic_keeper: Any) -> None:
    assert decisions.MOVE not in poll_actions(dynamic_keeper, 9, START + 0.5, **map_without(0))
    poll(dynamic_keeper, START + 10, **map_without())
    assert decisions.MOVE not in poll_actions(dynamic_keeper, 9, START + 10, **map_without(0))


def test_a_shard_that_this_leader_never_mapped_causes_no_move() -> None:
    """Otherwise the leadership would move endlessly for a map that a move can't fix."""
    keeper = service.Keeper(settings(topology_type="dynamic"), START - 60)
    poll(keeper, START, etcd_leader=2, term=1, topology_type="dynamic")
    assert decisions.MOVE not in poll_actions(keeper, 120, START, **map_without(0, 3))


def test_missing_shards_cause_no_move_while_the_lock_is_held(dynamic_keeper: Any) -> None:
    """A move must not interfere with a playbook's restart in a dynamic cluster."""
    assert decisions.MOVE not in poll_actions(dynamic_keeper, 60, START + 0.5, locked=True, **map_without(0))


def test_a_single_member_of_a_dynamic_cluster_is_never_restarted() -> None:
    keeper = new_keeper(others=(), topology_type="dynamic")
    poll(keeper, START + 0.5, (), **map_without())
    actions = poll_actions(keeper, 30, START + 0.5, others=(), **map_without(0))
    assert set(actions) == {decisions.WATCH, decisions.IDLE}
