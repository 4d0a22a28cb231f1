"""The keeper's decisions about shards, with a fake clock."""

from __future__ import annotations

from typing import Any, Callable

import pytest

from tests.unit.helpers.keeper_world import NODES, other, own, service, settings, spread

T = 1000.0


def new_keeper(now: float = T, others: tuple[str, ...] = ("m2", "m3"), settle: float = 2.0, **changes: Any) -> Any:
    """One that has seen all nodes alive, and its member leading for a while; db1 is refused from then on."""
    keeper = service.Keeper(settings(members=len(others) + 1, **changes), now - 60, settle)
    keeper.own(own(now - 60, etcd_leader=2, term=1))
    keeper.own(own(now - 30))
    keeper.step(now - 30)
    poll(keeper, now, others)
    return keeper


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


def silent_for(keeper: Any, seconds: float, start: float = T, **changes: Any) -> Any:
    """db1 is silent for so long, round by round; the last decision."""
    decision = None
    steps = round(seconds / 0.5)
    for number in range(1, steps + 1):
        decision = poll(keeper, start + number * 0.5, silent=("db1",), **changes)
    return decision


def test_silence_is_acted_on_when_it_lasts() -> None:
    """Breaks when the threshold isn't the configured one."""
    keeper = new_keeper()
    assert silent_for(keeper, 2.0).do == service.WATCH
    decision = poll(keeper, T + 2.5, silent=("db1",))
    assert (decision.do, decision.target) == (service.MOVE, "m2")
    assert decision.about == "silent db1" and "connection refused" in decision.why


def test_an_answer_ends_the_silence() -> None:
    """Breaks when silences add up."""
    keeper = new_keeper()
    silent_for(keeper, 2.0)
    poll(keeper, T + 2.5)
    assert silent_for(keeper, 2.0, T + 2.5).do == service.WATCH


def test_a_node_that_is_not_mapped_may_be_silent() -> None:
    """Breaks when a node that holds nothing, or was never deployed, costs moves."""
    keeper = new_keeper()
    view = {shard: names for shard, names in spread().items() if "db1" not in names}
    assert silent_for(keeper, 10, view=view).do == service.WATCH


def test_a_mapped_stranger_is_named() -> None:
    """Breaks when an unwatched node isn't reported."""
    decision = poll(new_keeper(), T + 1, view={**spread(), 7: ("192.0.2.99:8831",)})
    assert decision.do == service.WATCH and "192.0.2.99:8831" in decision.why


def test_a_question_without_an_outcome_is_no_silence() -> None:
    """Breaks when a resolver that hangs on this host makes all nodes look silent."""
    keeper = new_keeper()
    keeper.own(own(T + 60))
    assert keeper.step(T + 60).do == service.WATCH and keeper.silence("db1", T + 60) == 0


def test_a_node_that_was_silent_before_this_leadership_is_safe() -> None:
    """Breaks when a new leader's keeper passes the leadership on: the ping-pong."""
    keeper = service.Keeper(settings(), T - 60)
    for number in range(10):
        poll(keeper, T + number * 0.5, silent=("db1",), etcd_leader=2, term=1)
    decision = silent_for(keeper, 60, T + 5, term=2)
    assert decision.do == service.WATCH and decision.about == "safe db1"


def test_a_node_that_this_leader_heard_is_not() -> None:
    """Breaks when a node that was safe once counts as safe permanently."""
    keeper = service.Keeper(settings(), T - 60)
    for number in range(10):
        poll(keeper, T + number * 0.5, silent=("db1",), etcd_leader=2, term=1)
    silent_for(keeper, 20, T + 5, term=2)
    poll(keeper, T + 26, term=2)
    assert silent_for(keeper, 2.5, T + 26, term=2).do == service.MOVE


def test_a_leader_that_was_unreachable_can_still_expire_nodes() -> None:
    """Breaks when silence of the own member is taken for the end of its leadership."""
    keeper = new_keeper()
    for number in range(1, 8):
        keeper.own(None, "nothing within 2 s")
        keeper.failed("db1", T + number * 0.5, "connection refused")
        assert keeper.step(T + number * 0.5).do == service.IDLE
    assert poll(keeper, T + 4, silent=("db1",)).do == service.MOVE


def test_a_second_term_of_the_only_member_is_another_leadership() -> None:
    """Breaks when a leadership is identified by the leader's name. A restarted single member has forgotten all nodes."""
    keeper = new_keeper(others=())
    silent_for(keeper, 1.0, others=())
    assert silent_for(keeper, 10, T + 1, others=(), term=3).do == service.WATCH


def test_a_leader_that_was_elected_again_at_once_may_not_have_noticed() -> None:
    """Breaks when a new term of the same leader counts as forgetting: HoraeMeta may have led on, and would drop the node."""
    keeper = new_keeper()
    silent_for(keeper, 1.0)
    poll(keeper, T + 1.5, silent=("db1",), etcd_leader=0)
    assert silent_for(keeper, 5.5, T + 1.5, term=3).do == service.MOVE


def test_a_leader_that_followed_another_in_between_has_forgotten() -> None:
    """Breaks when what a leader knew two leaderships ago still counts: the ping-pong of two members."""
    keeper = new_keeper()
    silent_for(keeper, 1.0)
    poll(keeper, T + 1.5, silent=("db1",), etcd_leader=2, term=3)
    assert silent_for(keeper, 30, T + 1.5, term=4).do == service.WATCH


IDLE_CASES: list[tuple[str, dict[str, Any], str]] = [
    ("quorum lost", {"healthy": False}, "quorum"),
    ("no leader", {"etcd_leader": 0}, "quorum"),
    ("disagree", {"leader_url": "http://192.0.2.12:2379"}, "disagree"),
    ("not yet", {"leader_url": ""}, "disagree"),
    ("no cluster", {"topology_type": None}, "cluster"),
    ("repair", {"topology_type": "dynamic"}, "type"),
]


@pytest.mark.parametrize(("changes", "about"), [case[1:] for case in IDLE_CASES], ids=[case[0] for case in IDLE_CASES])
def test_it_is_idle_and_reports_the_reason(changes: dict[str, Any], about: str) -> None:
    """Breaks when a move could start the dynamic scheduler in a repair, or be requested from a follower."""
    keeper = new_keeper()
    decision = silent_for(keeper, 5, **changes)
    assert decision.do == service.IDLE and decision.about == about


def test_a_member_that_does_not_lead_only_stands_by() -> None:
    """Breaks when two keepers act at the same time."""
    decision = silent_for(new_keeper(), 5, etcd_leader=2, leader_url="http://192.0.2.12:2379")
    assert decision.do == service.STANDBY


def test_an_old_word_of_the_own_member_is_not_acted_on() -> None:
    """Breaks when a hanging member is taken for a leading one."""
    keeper = new_keeper()
    for number in range(1, 10):
        keeper.failed("db1", T + number, "connection refused")
        decision = keeper.step(T + number)
    assert decision.do == service.IDLE and decision.about == "own"


UNFIT: list[tuple[str, Callable[[str, float], Any]]] = [
    ("silent", lambda _name, _at: None),
    ("stale", lambda name, at: other(name, at - 2.5)),
    ("hung", lambda name, at: other(name, at, hung=True)),
    ("not voting", lambda name, at: other(name, at, voting=False)),
    ("behind", lambda name, at: other(name, at, applied=800)),
    ("follows another leader", lambda name, at: other(name, at, etcd_leader=3)),
]


@pytest.mark.parametrize("state", [case[1] for case in UNFIT], ids=[case[0] for case in UNFIT])
def test_an_unsuitable_member_is_no_successor(state: Callable[[str, float], Any]) -> None:
    """Breaks when the leadership is offered to a member that died with the node, votes for nothing or lags behind."""
    keeper = new_keeper()
    silent_for(keeper, 2.0)
    at = T + 2.5
    keeper.failed("db1", at, "connection refused")
    keeper.own(own(at))
    keeper.other("m2", state("m2", at))
    keeper.other("m3", state("m3", at))
    decision = keeper.step(at)
    assert decision.do == service.IDLE and decision.about == "no target silent db1"
    keeper.other("m3", other("m3", at))
    decision = keeper.step(at + 0.1)
    assert (decision.do, decision.target) == (service.MOVE, "m3")


def test_a_member_that_reports_no_leader_is_the_last_choice() -> None:
    """Breaks when a member whose host got another address is given the leadership: it can't lead."""
    keeper, at = new_keeper(), T + 2.5
    silent_for(keeper, 2.0)
    keeper.failed("db1", at, "connection refused")
    keeper.own(own(at))
    keeper.other("m2", other("m2", at, reports_leader=False))
    keeper.other("m3", other("m3", at))
    assert keeper.step(at).target == "m3"
    keeper.other("m3", None)
    assert keeper.step(at + 0.1).target == "m2"


def test_a_failed_move_is_tried_again_at_once_with_another_member_and_then_less_often() -> None:
    """Breaks when a dead candidate is tried repeatedly, or when the log fills a disk."""
    keeper = new_keeper()
    silent_for(keeper, 2.0)
    tried = []
    for number in range(60):
        at = T + 2.5 + number * 0.5
        decision = poll(keeper, at, silent=("db1",))
        if decision.do == service.MOVE:
            tried.append((at - T - 2.5, decision.target))
            keeper.done(at, "timed out")
    assert [target for _at, target in tried][:4] == ["m2", "m3", "m2", "m3"]
    times = [at for at, _target in tried]
    assert times[:4] == [0.0, 0.5, 1.5, 3.5] and times[4] - times[3] == 4.0 and times[-1] - times[-2] == 5.0
    assert keeper.counts["move_failed"] == len(tried)


def test_a_move_without_effect_is_repeated() -> None:
    """Breaks when an answer counts as a move."""
    keeper = new_keeper()
    silent_for(keeper, 2.5)
    keeper.done(T + 2.5, "")
    assert poll(keeper, T + 3, silent=("db1",)).do == service.WATCH
    assert silent_for(keeper, 1.5, T + 3).do == service.MOVE


def test_a_leadership_lasts_5_seconds_at_least() -> None:
    """Breaks when two keepers could throw the leadership to and fro."""
    keeper = service.Keeper(settings(), T - 60)
    poll(keeper, T, etcd_leader=2, term=1)
    poll(keeper, T + 0.5, term=2)
    assert silent_for(keeper, 4.5, T + 0.5, term=2).do == service.WATCH
    assert poll(keeper, T + 5.5, silent=("db1",), term=2).do == service.MOVE


def test_the_lock_raises_the_threshold_and_its_end_lowers_it() -> None:
    """Breaks when a planned restart costs a move, or when a dead controller's lock costs shards."""
    keeper = new_keeper()
    assert silent_for(keeper, 5.5, locked=True).do == service.WATCH
    assert poll(keeper, T + 6, silent=("db1",), locked=True).do == service.MOVE
    keeper = new_keeper()
    assert silent_for(keeper, 4, locked=True).do == service.WATCH
    assert poll(keeper, T + 4.5, silent=("db1",), locked=False).do == service.MOVE


def test_a_process_that_was_stopped_itself_does_not_blame_the_nodes() -> None:
    """Breaks when a suspended host moves the leadership first thing in the morning."""
    keeper = new_keeper()
    later = T + 3600
    keeper.failed("db1", later, "nothing within 1 s")
    keeper.own(own(later))
    keeper.other("m2", other("m2", later))
    assert keeper.step(later).do == service.WATCH
    assert poll(keeper, later + 0.5).do == service.WATCH
    assert silent_for(keeper, 2.5, later + 0.5).do == service.MOVE


def test_an_act_that_takes_long_is_not_taken_for_sleep() -> None:
    """Breaks when each attempt that times out resets the silence of the nodes."""
    keeper = new_keeper()
    silent_for(keeper, 2.5)
    keeper.done(T + 5.5, "timed out")
    assert poll(keeper, T + 6, silent=("db1",)).do == service.MOVE
    assert keeper.silence("db1", T + 6) == 6


def test_the_only_member_is_restarted_and_not_while_the_last_restart_goes_on() -> None:
    """Breaks when a single member gets a request to hand over, or is restarted in a loop."""
    keeper = new_keeper(others=())
    assert silent_for(keeper, 5.5, others=()).do == service.WATCH
    assert poll(keeper, T + 6, others=(), silent=("db1",)).do == service.RESTART
    keeper.done(T + 6, "")
    assert silent_for(keeper, 4.5, T + 6, others=()).do == service.WATCH
    assert keeper.counts["restart_done"] == 1


def test_a_node_that_has_cost_a_move_gets_more_time_for_ten_minutes() -> None:
    """Breaks when a flapping node causes an election each time, or when a node that was back only briefly gets too much time."""
    keeper = new_keeper()
    assert silent_for(keeper, 2.5).do == service.MOVE
    for start, patient in ((T + 10, True), (T + 30, True), (T + 700, False)):
        for number in range(15):
            assert poll(keeper, start + number * 0.5).do == service.WATCH
        assert silent_for(keeper, 2.5, start + 7).do == (service.WATCH if patient else service.MOVE)
    poll(keeper, T + 710)
    assert silent_for(keeper, 2.5, T + 710).do == service.MOVE


def dynamic(now: float = T) -> Any:
    return new_keeper(now, topology_type="dynamic")


def without(*shards: int) -> dict[str, Any]:
    return {"topology_type": "dynamic", "view": {s: names for s, names in spread().items() if s not in shards}}


def rounds(keeper: Any, seconds: float, start: float, **changes: Any) -> list[str]:
    return [poll(keeper, start + number * 0.5, **changes).do for number in range(1, round(seconds / 0.5) + 1)]


def test_a_silent_node_is_none_of_its_business_in_dynamic_topology() -> None:
    """Breaks when a failover, which is the scheduler's, costs a move too."""
    keeper = dynamic()
    poll(keeper, T + 0.5, **without())
    assert silent_for(keeper, 30, T + 1, **without()).do == service.WATCH


def test_shards_that_fell_out_of_the_map_while_their_node_serves_them() -> None:
    """Breaks when a lost map stays lost, or when a failover in progress is taken for one."""
    keeper = dynamic()
    poll(keeper, T + 0.5, **without())
    done = rounds(keeper, 12, T + 0.5, **without(0, 3))
    assert done.index(service.MOVE) == 20 and set(done[:20]) == {service.WATCH}
    assert keeper.decision.about == "missing %s" % [("db1", 0), ("db1", 3)]


def test_a_map_that_comes_back_by_itself_is_left_alone() -> None:
    """Breaks when absences add up."""
    keeper = dynamic()
    poll(keeper, T + 0.5, **without())
    assert service.MOVE not in rounds(keeper, 9, T + 0.5, **without(0))
    poll(keeper, T + 10, **without())
    assert service.MOVE not in rounds(keeper, 9, T + 10, **without(0))


def test_a_shard_that_this_leader_never_mapped_is_not_worth_another_move() -> None:
    """Breaks when the leadership moves endlessly for a map that a move can't fix."""
    keeper = service.Keeper(settings(topology_type="dynamic"), T - 60)
    poll(keeper, T, etcd_leader=2, term=1, topology_type="dynamic")
    assert service.MOVE not in rounds(keeper, 120, T, **without(0, 3))


def test_a_playbook_at_work_judges_the_map_itself() -> None:
    """Breaks when a restart in dynamic topology is crossed by a move."""
    keeper = dynamic()
    poll(keeper, T + 0.5, **without())
    assert service.MOVE not in rounds(keeper, 60, T + 0.5, locked=True, **without(0))


def test_a_single_member_of_a_dynamic_cluster_is_never_restarted() -> None:
    """Breaks when more than a move is done for a map."""
    keeper = new_keeper(others=(), topology_type="dynamic")
    poll(keeper, T + 0.5, (), **without())
    done = rounds(keeper, 30, T + 0.5, others=(), **without(0))
    assert set(done) == {service.WATCH, service.IDLE}
