"""A hung leader: detection, handover, kill, and the checks for readiness."""

from __future__ import annotations

import json

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks, read
from ansible_collections.horaedb.cluster.plugins.module_utils.health.member import ELECTION
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import LeaderProbe, Observation, State
from ansible_collections.horaedb.cluster.plugins.module_utils.health.stalls import Stalls
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import hung, hung_member, transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.hung import Cure
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.hung_member import HungMember
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.transfer import TransferRefused, TransferRequest
from ansible_collections.horaedb.cluster.plugins.module_utils.records import cures
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify

from tests.unit.helpers.clock import Clock
from tests.unit.helpers.cluster_world import SWALLOWED, ok


@pytest.fixture(autouse=True)
def short_timeouts(monkeypatch):
    """Use timeouts that are long enough for a loaded machine and short enough for a test."""
    monkeypatch.setattr(read, "ROUTED_TIMEOUT", 0.4)
    monkeypatch.setattr(hung, "KEEPERS", 0.0)


def observe(world, **options):
    return read.observe(world.topology, **options)


def member_states(world):
    return {member.host: member.state for member in observe(world, nodes=()).members}


def test_only_the_hung_leader_counts_as_hung(world):
    """A follower forwards requests to the hung leader and looks just as dead. It must not be killed."""
    world.hangs = {"meta1"}
    assert member_states(world) == {"meta1": State.HUNG, "meta2": State.WELL, "meta3": State.WELL}


def test_a_hung_former_leader_is_still_detected(world):
    """It reports itself as the leader permanently and blocks its clients, even if there is a healthy leader."""
    world.hangs, world.leader = {"meta2"}, "meta1"
    observation = observe(world)
    assert (observation.hung, observation.leader, observation.member("meta1").answers) == (("meta2",), "meta1", True)


@pytest.mark.parametrize(
    ("inject_fault", "state"),
    [
        (lambda world: setattr(world.members["meta1"].api, "hang", True), State.DOWN),
        (lambda world: world.members["meta1"].api.stop(), State.DOWN),
        (lambda world: setattr(world.members["meta1"], "healthy", False), State.NO_QUORUM),
        (lambda world: setattr(world.members["meta1"], "learner", True), State.LEARNER),
        (lambda world: world.broken.update({"/api/v1/clusters": (500, {"status": "error", "error": "busy"})}), State.WELL),
    ],
)
def test_other_member_failures_are_not_reported_as_a_hang(world, inject_fault, state):
    world.hangs = {"meta1"} if state is State.NO_QUORUM else set()
    inject_fault(world)
    assert member_states(world)["meta1"] is state


def test_a_leader_that_answers_only_the_second_request_is_slow(world):
    requests = []
    original = world.members["meta1"].forwards_to

    def forwards_to():
        requests.append(1)
        world.hangs = {"meta1"} if len(requests) == 1 else set()
        return original()

    world.members["meta1"].forwards_to = forwards_to
    observation = transfer.observe_members(world.topology)
    assert observation.member("meta1").state is State.SLOW
    assert not checks.member_problems(world.topology, observation)


def test_a_leader_deposed_during_the_request_does_not_count_as_hung(world):
    """A member that was only slow to hand over to the next leader must not be killed."""
    requests = []

    def forwards_to():
        requests.append(1)
        if len(requests) == read.ROUTED_ASKED:
            world.broken["/debug/leader"] = ok(world.topology.member("meta2").client_url)
        return "meta1"

    world.hangs = {"meta1"}
    world.members["meta1"].forwards_to = forwards_to
    observation = observe(world, members=["meta1"], nodes=(), cluster=False)
    assert len(requests) == read.ROUTED_ASKED and not observation.hung


@pytest.mark.parametrize(
    ("reply", "message"),
    [
        ((500, {"status": "error", "error": "busy"}), "hasn't answered a request"),
        # After a restart, a single member is still named as the leader from its previous process. A data node that starts then exits.
        (ok([]), "meta1 is the leader, but has no cluster yet"),
        (ok(None), "meta1 is the leader, but has no cluster yet"),
    ],
)
def test_a_leader_that_returns_no_clusters_is_not_ready(world, reply, message):
    world.broken["/api/v1/clusters"] = reply
    assert message in "; ".join(map(str, checks.member_problems(world.topology, observe(world, nodes=()))))


def test_the_hung_state_survives_a_json_round_trip(world):
    world.hangs = {"meta1"}
    observation = observe(world)
    decoded = Observation.from_dict(json.loads(json.dumps(observation.to_dict())))
    assert decoded.hung == ("meta1",)
    assert decoded.member("meta1").routed is LeaderProbe.SILENT
    assert decoded.is_running


@pytest.mark.parametrize("reported_leader", ["meta2", ""])
def test_leading_only_etcd_counts_as_hung_after_the_election_time(world, reported_leader):
    """Otherwise the deadlock of a member that stepped down goes undetected: there is no leader, yet all members look healthy."""
    world.leader, world.etcd_leader, clock = reported_leader, "meta3", Clock()
    stalls = Stalls(clock)
    for at, hangs in ((0, ()), (6, ()), (10, ()), (10.5, ("meta3",)), (20, ("meta3",))):
        clock.now = at
        assert stalls.note(transfer.observe_members(world.topology)).hung == hangs
    world.leader, world.etcd_leader = "meta3", ""
    assert stalls.note(transfer.observe_members(world.topology)).hung == ()


@pytest.mark.parametrize("reported_leader", ["meta2", ""])
def test_a_leader_is_not_hung_because_a_follower_reports_another_leader(world, reported_leader):
    """A member whose host has a new address can't read the leader key. A healthy leader must not be deposed and killed for that."""
    world.members["meta3"].names, clock = reported_leader, Clock()
    cure = Cure(world.topology, clock=clock)
    for clock.now in (0, 6, 10.5, 20, 60):
        observation = cure.mark_hung(observe(world, nodes=()))
        assert (observation.hung, cure.act(observation)) == ((), None)
    assert world.moves == []


def test_repeated_elections_of_different_members_are_not_a_stall(world):
    clock = Clock()
    stalls = Stalls(clock)
    world.leader = "meta1"
    for at, etcd_leader in ((0, "meta2"), (8, "meta3"), (16, "meta2"), (24, "meta3")):
        clock.now, world.etcd_leader = at, etcd_leader
        assert stalls.note(transfer.observe_members(world.topology)).hung == ()


def test_the_health_check_reports_the_hung_member_and_the_kill_command(world):
    world.hangs = {"meta1"}
    problems = [str(problem) for problem in checks.problems(world.topology, observe(world))]
    assert any("meta1" in problem and "systemctl kill --signal=SIGKILL horaemeta" in problem for problem in problems)
    assert not any(problem.startswith(("member meta2", "member meta3")) for problem in problems)


@pytest.mark.parametrize("state", ["away", "moved"])
def test_a_hung_leader_hands_over_its_leadership(world, state):
    world.hangs = {"meta1"}
    moved = TransferRequest(world.topology, state, "meta1" if state == "away" else None, 2.0).execute(20.0)
    assert moved.after == "meta2"
    assert world.moves == [("meta1", "meta2")]


def test_a_move_continues_to_the_next_member_if_the_successor_hangs(world):
    """A move must not end with a leader that never responded, or with the original leader."""
    world.hangs_when_elected = 1
    assert TransferRequest(world.topology, "away", "meta1", 2.0).execute(20.0).after == "meta3"
    assert world.moves == [("meta1", "meta2"), ("meta2", "meta3")]


def test_a_move_reports_the_hung_members_if_no_successor_is_left(world):
    """Only a kill on their own hosts brings them back, so the playbook would wait in vain."""
    world.hangs_when_elected = 2
    with pytest.raises(TransferRefused) as refused:
        TransferRequest(world.topology, "away", "meta1", 2.0).execute(20.0)
    assert set(refused.value.hung) == {"meta2", "meta3"}
    assert world.leader == "meta1"


def test_a_member_that_cannot_read_the_leader_key_is_the_last_choice(world):
    """A member whose host has a new address can't lead, so it is no replacement for a hung leader."""
    world.hangs, world.members["meta2"].names = {"meta1"}, ""
    assert TransferRequest(world.topology, "away", "meta1", 2.0).execute(20.0).after == "meta3"
    assert world.moves == [("meta1", "meta3")]


def test_a_hung_leader_without_a_successor_is_reported(world):
    world.hangs = {"meta1", "meta2", "meta3"}
    with pytest.raises(TransferRefused) as refused:
        TransferRequest(world.topology, "away", "meta2", 2.0).execute(20.0)
    assert "meta1" in refused.value.hung


def test_a_leadership_handed_back_by_hung_members_counts_as_moved(world):
    """A re-elected leader has received no heartbeats, so an absent node needn't wait for another leader."""
    world.hangs_when_elected = 2
    assert TransferRequest(world.topology, "moved", None, 2.0).execute(20.0).after == "meta1"
    assert world.moves[0] == ("meta1", "meta2") and world.moves[-1][1] == "meta1"


def test_a_leader_key_of_a_member_that_does_not_lead_is_released(world):
    """Otherwise all members wait for the key's lease: 10 s, and another 10 s after each change of etcd's leader."""
    world.leader, world.etcd_leader = "meta1", "meta2"
    world.set_leader_key("meta1")
    cure = Cure(world.topology, 2.0)
    assert "named meta1" in cure.act(cure.mark_hung(transfer.observe_members(world.topology)))
    assert world.revoked == [77]
    assert cure.act(cure.mark_hung(transfer.observe_members(world.topology))) is None


@pytest.mark.parametrize(("etcd_leader", "key_holder"), [("meta2", "meta2"), ("meta1", "meta3")], ids=["it names etcd's leader", "the cluster is healthy"])
def test_a_harmless_leader_key_is_kept(world, etcd_leader, key_holder):
    world.etcd_leader = etcd_leader
    world.set_leader_key(key_holder)
    cure = Cure(world.topology, 2.0)
    assert cure.act(cure.mark_hung(observe(world))) is None
    assert (world.moves, world.revoked) == ([], [])


def test_a_leader_that_cannot_reach_its_advertised_address_hands_over_through_etcd(world):
    """etcd can elect a member whose host has a new address. That member can't lead, and never answers HoraeMeta's move request."""
    world.leader, world.etcd_leader, world.members["meta1"].names, clock = "meta2", "meta1", "", Clock()
    world.broken["/api/v1/etcd/moveLeader"] = SWALLOWED
    cure = Cure(world.topology, 0.5, clock)
    for clock.now in (0, 10.5):
        observation = cure.mark_hung(transfer.observe_members(world.topology))
        cure.act(observation)
    assert (observation.hung, world.moves) == (("meta1",), [("meta1", "meta2")])


def test_the_readiness_check_moves_the_leadership_and_reports_the_hung_member(world):
    world.hangs = {"meta1"}
    with pytest.raises(verify.Failed) as failed:
        verify.wait_until_ready(verify.Conditions(world.topology, request_timeout=2.0), 20.0, 1, 0.05)
    assert failed.value.hung == ["meta1"]
    assert world.moves == [("meta1", "meta2")]


def test_the_readiness_check_waits_for_a_keeper_to_end_the_hang(world, monkeypatch):
    monkeypatch.setattr(verify, "keeper_delay", lambda *_: 60.0)
    world.hangs, original = {"meta1"}, world.move

    def move_and_be_killed(requested_from, name):
        world.hangs.discard("meta1")
        return original(requested_from, name)

    world.move = move_and_be_killed
    assert verify.wait_until_ready(verify.Conditions(world.topology, request_timeout=2.0), 20.0, 1, 0.05).observation.leader == "meta2"


def test_check_mode_does_not_move_the_leadership_of_a_hung_leader(world):
    world.hangs = {"meta1"}
    with pytest.raises(verify.Failed):
        verify.wait_until_ready(verify.Conditions(world.topology, request_timeout=2.0, dry=True), 1.0, 1, 0.05)
    assert world.moves == []


class FakeUnit:
    """The member's process: a kill ends the hang."""

    def __init__(self, world, host, hooks=()):
        self.world, self.host, self.hooks = world, host, list(hooks)
        self.runs = 1
        self.kills = 0

    def invocation(self):
        if self.hooks:
            self.hooks.pop(0)(self)
        return str(self.runs)

    def kill(self):
        self.kills += 1
        self.runs += 1
        self.world.hangs.discard(self.host)


def end_hang(world, host="meta1", **options):
    unit = FakeUnit(world, host, **options)
    member = HungMember(world.topology, host, unit, 2.0)
    member.end(20.0)
    return member, unit


def test_a_hung_member_is_killed_after_it_has_handed_over(world):
    world.hangs = {"meta1"}
    member, unit = end_hang(world)
    assert (unit.kills, world.moves, world.leader) == (1, [("meta1", "meta2")], "meta2")
    [cure] = world.cures
    assert cure.member == "name-meta1" and "reports itself" in cure.reason


def test_a_hung_successor_also_hands_over_and_is_reported(world):
    world.hangs, world.hangs_when_elected = {"meta1"}, 1
    member, unit = end_hang(world)
    assert world.moves[:2] == [("meta1", "meta2"), ("meta2", "meta3")]
    assert (unit.kills, member.others, world.leader) == (1, ("meta2",), "meta3")


def test_a_member_that_does_not_hang_is_left_alone(world):
    member, unit = end_hang(world)
    assert (unit.kills, member.steps, world.moves) == (0, [], [])


def test_a_follower_of_a_hung_leader_is_never_killed(world):
    world.hangs = {"meta1"}
    _member, unit = end_hang(world, "meta3")
    assert unit.kills == 0


def test_a_member_that_the_keeper_already_restarted_is_not_killed(world):
    """The process that has just replaced the hung process must not be killed."""
    world.hangs, world.leader = {"meta1"}, "meta2"

    def restart_by_keeper(unit):
        unit.runs += 1
        world.hangs.discard("meta1")

    _member, unit = end_hang(world, hooks=[lambda _unit: None, restart_by_keeper])
    assert unit.kills == 0


def test_a_single_member_is_killed_without_a_successor(make_world):
    world = make_world(members=1)
    world.hangs = {"meta1"}
    _member, unit = end_hang(world)
    assert (unit.kills, world.moves) == (1, [])


@pytest.mark.parametrize("member_returns", [True, False])
def test_a_kill_waits_a_limited_time_for_a_member_the_quorum_needs(world, monkeypatch, member_returns):
    """The kill must not cost etcd its quorum if a restarting member is about to return. It must not wait forever for a dead member either."""
    monkeypatch.setattr(hung_member, "SPARED", 60.0 if member_returns else 1.0)
    world.hangs, world.leader = {"meta1"}, "meta2"
    world.members["meta3"].healthy = False
    kill_counts = []
    hooks = 5 * [lambda unit: kill_counts.append(unit.kills)] + [lambda _unit: setattr(world.members["meta3"], "healthy", member_returns)]
    _member, unit = end_hang(world, hooks=hooks)
    assert unit.kills == 1
    assert not member_returns or kill_counts == 5 * [0]


def test_one_member_is_killed_first_if_all_hang(world):
    """Otherwise each member would wait for another member to take over."""
    world.hangs = {"meta1", "meta2", "meta3"}
    unit = FakeUnit(world, "meta1")
    member = HungMember(world.topology, "meta1", unit, 2.0)
    member._poll(0.0)
    assert (unit.kills, world.hangs) == (1, {"meta2", "meta3"})


def test_a_hung_leader_is_not_killed_while_the_others_are_unhealthy(world):
    world.hangs = {"meta1"}
    for host in ("meta2", "meta3"):
        world.members[host].healthy = False
    unit = FakeUnit(world, "meta1")
    assert "no other member can take over" in HungMember(world.topology, "meta1", unit, 2.0)._poll(0.0)
    assert unit.kills == 0


def test_a_member_that_was_cured_too_often_is_left_to_the_operator(world):
    world.hangs, world.leader = {"meta1"}, "meta2"
    world.add_cures(*cures.MOST * ["meta1"])
    with pytest.raises(TransferRefused, match="6 times"):
        end_hang(world)
    assert world.hangs == {"meta1"}, "the member must not be killed"


@pytest.mark.parametrize(("later_cures", "age"), [(["meta2", "meta1"], 1), ([], 700)], ids=["another member in between", "old"])
def test_only_recent_consecutive_cures_count(world, later_cures, age):
    world.hangs, world.leader = {"meta1"}, "meta2"
    world.add_cures(*cures.MOST * ["meta1"], *later_cures, age=age)
    assert end_hang(world)[1].kills == 1


def test_only_the_last_cures_are_kept():
    keys = [cures.key("c", number, "m") for number in range(100, 160)]
    assert cures.too_many(keys) == keys[:10]
    assert cures.too_many(keys[:50]) == []


def test_the_stall_timeout_is_longer_than_the_settling_time():
    """A stall counts as much as the first sign of a hang, so it must last longer than any observed election."""
    assert ELECTION > transfer.SETTLED
