"""The leadership goes only to members that can take it, and counts as moved only when all members report the new leader."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.transfer import TransferRefused, TransferRequest

from tests.unit.helpers.clock import Clock

ELECTION_ERROR = (500, {"status": "error", "error": "(#500)move leader", "msg": "etcdserver: leader changed"})
FALSE_SUCCESS = (200, {"status": "success", "data": "ok"})
FOREIGN = [{"ID": "77", "name": "a"}, {"ID": "78", "name": "b"}]
FAULTS = {
    "down": lambda member: member.stop(),
    "unhealthy": lambda member: setattr(member, "healthy", False),
    "learner": lambda member: setattr(member, "learner", True),
    "lagging": lambda member: setattr(member, "applied", 10),
}


def execute(world, state, host=None, timeout=3.0):
    return TransferRequest(world.topology, state, host, 0.5).execute(timeout)


@pytest.fixture
def no_settling_time(monkeypatch):
    """Skip the settling time, because no failure in the fake cluster ends by itself."""
    monkeypatch.setattr(transfer, "SETTLED", 0.0)


@pytest.mark.parametrize(("host", "leader", "moves"), [("meta1", "meta2", [("meta1", "meta2")]), ("meta2", "meta1", [])])
def test_away_moves_the_leadership_only_if_the_host_leads(world, host, leader, moves):
    moved = execute(world, "away", host)
    assert (moved.before, moved.after, world.leader) == ("meta1", leader, leader)
    assert world.moves == moves


def test_at_moves_the_leadership_to_the_host_once(world):
    assert execute(world, "at", "meta3").after == "meta3"
    assert execute(world, "at", "meta3").before == "meta3"
    assert world.moves == [("meta1", "meta3")]


def test_moved_changes_the_leader_every_time(world):
    assert execute(world, "moved").after == "meta2"
    assert execute(world, "moved").after == "meta1"


@pytest.mark.parametrize("answers", [[ELECTION_ERROR], [ELECTION_ERROR, ELECTION_ERROR, ELECTION_ERROR], [FALSE_SUCCESS], [FALSE_SUCCESS, ELECTION_ERROR]])
def test_a_move_is_repeated_until_the_new_leader_is_observed(world, answers):
    """A move request may fail during an election, or report success without effect."""
    world.move_answers = list(answers)
    assert execute(world, "away", "meta1").after == "meta2"
    assert len(world.moves) == len(answers) + 1


def test_a_timeout_reports_the_last_answer(world):
    world.move_answers = [ELECTION_ERROR] * 50
    with pytest.raises(TransferRefused, match=r"after 1 s: meta1 couldn't hand its leadership to meta2: .*leader changed"):
        execute(world, "away", "meta1", timeout=1.0)


@pytest.mark.parametrize("fault", FAULTS)
def test_only_a_member_in_sync_may_take_over(world, fault):
    world.clusters = [dict(world.clusters[0], Name="another")]
    FAULTS[fault](world.members["meta2"])
    assert execute(world, "moved").after == "meta3"


def test_a_move_fails_while_a_follower_still_reports_the_old_leader(world):
    """The old leader must not be stopped while another member still forwards requests to it."""
    world.members["meta3"].names = "meta1"
    with pytest.raises(TransferRefused):
        execute(world, "away", "meta1", timeout=1.0)
    assert world.leader == "meta2"


def test_a_member_that_cannot_read_the_leader_key_is_skipped_as_successor(world):
    """A member whose host has a new address can't lead. It must not block the restart of the other members either."""
    world.members["meta2"].names = ""
    assert execute(world, "away", "meta1").after == "meta3"
    assert world.moves == [("meta1", "meta3")]


def test_the_leader_is_looked_up_for_every_attempt(world):
    """Another member won an election between two attempts, so the next request must not go to the old leader."""
    original = world.move

    def elect_during_first_move(requested_from, name):
        if not world.moves:
            world.moves.append((requested_from, "nobody"))
            world.leader = "meta3"
            return ELECTION_ERROR
        return original(requested_from, name)

    world.move = elect_during_first_move
    assert execute(world, "at", "meta2").after == "meta2"
    assert [requested_from for requested_from, _target in world.moves] == ["meta1", "meta3"]


@pytest.mark.parametrize("leader", ["meta1", "meta3"])
@pytest.mark.usefixtures("no_settling_time")
def test_a_stop_that_would_cost_the_quorum_is_refused(world, leader):
    """With meta2 down, the quorum needs both other members, whichever of them leads."""
    world.leader = leader
    world.members["meta2"].stop()
    with pytest.raises(TransferRefused, match=r"stopping the member on meta1 would leave 1 .* of 3, and the quorum is 2: get meta2 healthy first"):
        execute(world, "away", "meta1")
    with pytest.raises(TransferRefused, match="quorum"):
        TransferRequest(world.topology, "away", "meta1", 5).predict()
    assert world.moves == []


@pytest.mark.parametrize(
    ("members", "change", "message"),
    [
        pytest.param(3, lambda world: FAULTS["learner"](world.members["meta3"]), "would leave 1 healthy voting members of 2", id="a learner"),
        pytest.param(3, lambda world: world.foreign_members.extend(FOREIGN), "2 healthy voting members of 5, and the quorum is 3", id="not in the inventory"),
        pytest.param(2, lambda world: FAULTS["unhealthy"](world.members["meta1"]), "get meta1 healthy first", id="the only healthy member of two"),
    ],
)
@pytest.mark.usefixtures("no_settling_time")
def test_the_quorum_counts_the_voters_in_etcd(make_world, members, change, message):
    world = make_world(members=members)
    change(world)
    with pytest.raises(TransferRefused, match=message):
        execute(world, "away", "meta2")


@pytest.mark.usefixtures("no_settling_time")
def test_either_of_two_members_may_be_stopped_while_both_are_healthy(make_world):
    """Otherwise a cluster with two members could never be changed."""
    assert execute(make_world(members=2), "away", "meta1").after == "meta2"


@pytest.mark.usefixtures("no_settling_time")
def test_a_member_that_is_already_down_may_be_stopped(world):
    world.members["meta3"].stop()
    assert execute(world, "away", "meta3").after == "meta1"


def test_a_refusal_waits_until_an_election_would_be_over(world, monkeypatch):
    """Members briefly have no quorum during an election, which is no reason to refuse."""
    monkeypatch.setattr(transfer, "SETTLED", 2.0)
    world.members["meta2"].healthy = False
    polls = []
    original = transfer.observe_members

    def recover_at_third_poll(*arguments):
        polls.append(1)
        if len(polls) == 3:
            world.members["meta2"].healthy = True
        return original(*arguments)

    monkeypatch.setattr(transfer, "observe_members", recover_at_third_poll)
    assert execute(world, "away", "meta3", timeout=5.0).after == "meta1"
    assert len(polls) == 3


@pytest.mark.usefixtures("no_settling_time")
def test_a_stop_is_allowed_if_the_quorum_is_already_lost(world):
    for member in world.members.values():
        member.healthy = False
    moved = execute(world, "away", "meta1")
    assert moved.after is None
    assert "no member is healthy" in moved.reason


def test_a_single_member_has_no_successor(make_world):
    world = make_world(members=1)
    moved = execute(world, "away", "meta1")
    assert (moved.before, moved.after) == ("meta1", "meta1")
    assert "only member" in moved.reason
    with pytest.raises(TransferRefused, match="Restart it instead"):
        execute(world, "moved")


def test_an_unknown_host_is_refused_by_name(world):
    with pytest.raises(ValueError, match="host db1 has no HoraeMeta member; the members are on meta1, meta2, meta3"):
        TransferRequest(world.topology, "away", "db1")


@pytest.mark.parametrize(
    ("state", "host", "after"), [("away", "meta1", "meta2"), ("away", "meta2", "meta1"), ("at", "meta3", "meta3"), ("moved", None, "meta2")]
)
def test_a_prediction_moves_nothing(world, state, host, after):
    assert TransferRequest(world.topology, state, host).predict().after == after
    assert world.moves == []


def test_the_prediction_for_fresh_hosts_has_no_leader(world):
    world.stop()
    assert TransferRequest(world.topology, "away", "meta1").predict().after is None


def test_a_member_that_is_killed_late_in_a_move_is_waited_for(world, monkeypatch):
    """After a hang, a move must not be refused just because the killed member hasn't returned yet."""
    monkeypatch.setattr(transfer, "SETTLED", 8.0)
    move = transfer.Move(world.topology, lambda host, _before: host != "meta1", 2.0, stopping="meta1")
    world.members["meta3"].healthy = False
    assert "the quorum is 2" in move.poll(9.0)
    assert "the quorum is 2" in move.poll(16.9)
    with pytest.raises(transfer.TransferRefused):
        move.poll(17.1)
    world.members["meta3"].healthy = True
    move.poll(18.0)
    world.members["meta3"].healthy = False
    assert "the quorum is 2" in move.poll(19.0)


def test_a_hang_extends_the_wait_for_the_next_member(world, monkeypatch):
    """After two hangs in a row, the quorum is missing for longer than one killed member is down. An upgrade must not fail then."""
    monkeypatch.setattr(transfer, "SETTLED", 8.0)
    move = transfer.Move(world.topology, lambda host, _before: host != "meta1", 2.0, stopping="meta1")
    world.members["meta3"].healthy = False
    world.leader, world.hangs = "meta2", {"meta2"}
    monkeypatch.setattr(transfer.Cure, "act", lambda *_arguments: None)
    assert "the quorum is 2" in move.poll(0.0)
    for elapsed in (1.0, 9.0, 17.0):
        assert "the quorum is 2" in move.poll(elapsed)
    world.hangs = set()
    # A killed member returns later than a stopped member.
    assert "the quorum is 2" in move.poll(18.0)
    assert "the quorum is 2" in move.poll(37.9)
    with pytest.raises(transfer.TransferRefused):
        move.poll(38.1)


def test_the_move_timeout_is_long_enough_for_two_hangs(world, monkeypatch):
    """Each hang costs the quorum for about 16 s. A rolling restart must not fail at the second hang in a row."""
    monkeypatch.setattr(transfer.Move, "poll", lambda _move, elapsed: "there is no quorum" if elapsed < 45 else None)
    assert TransferRequest(world.topology, "away", "meta1").execute(transfer.TIMEOUT, Clock()).elapsed >= 45


def test_a_leader_elected_during_the_move_keeps_the_leadership(world, monkeypatch):
    """Another handover would cause another election."""
    polls, cure_results = [], ["the leader key named meta2, which doesn't lead, and was released", None]
    observe_members = transfer.observe_members
    monkeypatch.setattr(
        transfer, "observe_members", lambda *arguments: polls.append(1) or replace(observe_members(*arguments), leader=None if len(polls) == 1 else "meta1")
    )
    monkeypatch.setattr(transfer.Cure, "act", lambda *_arguments: cure_results.pop(0))
    move = transfer.Move(world.topology, transfer.anybody_else, 0.5)
    assert move.poll(0.0) is not None and move.poll(1.0) is None
    assert world.moves == []


def test_a_failed_handover_does_not_count_as_a_new_election(world):
    """Otherwise a member that was only slow remains the leader, still knows the stopped data node, and forgets that node's shards."""
    original = world.move
    world.hangs.add("meta1")

    def refuse_once(_requested_from, _name):
        world.hangs.clear()
        world.move = original
        return ELECTION_ERROR

    world.move = refuse_once
    moved = execute(world, "moved", timeout=15.0)
    assert (moved.before, world.leader != "meta1") == ("meta1", True)
