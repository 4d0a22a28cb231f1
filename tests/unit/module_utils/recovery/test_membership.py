"""The conditions for removing a member from etcd and for adding a new member."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, EtcdMember
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import MemberStatus, Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import membership
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.membership import Joined, Membership, MembershipRefused

from tests.unit.helpers.cluster_world import World


def make_observation(world: World, voting: int, learner: str = "", has_leader: bool = True, silent: bool = False) -> Observation:
    """Return an observation in which the first `voting` members are healthy. With `silent`, the learner doesn't respond."""
    members = world.topology.members
    states = tuple(
        MemberStatus(
            member.host, reachable=n < voting, etcd_healthy=n < voting, learner=member.host == learner and not silent, leader="meta1", etcd_leader="meta1"
        )
        for n, member in enumerate(members)
    )
    etcd_members = tuple(EtcdMember(n + 1, member.name, member.host == learner, (member.peer_url,), (member.client_url,)) for n, member in enumerate(members))
    return Observation(members=states, nodes=(), leader="meta1" if has_leader else None, etcd_members=etcd_members if has_leader else None)


@pytest.fixture(autouse=True)
def short_waits(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(membership, "MOMENT", 0.3)
    monkeypatch.setattr(membership, "INTERVAL", 0.1)


def test_a_join_waits_for_a_newly_promoted_member_to_become_healthy(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    """If two members rejoin, the second must not be refused because the first isn't healthy yet."""
    observations = iter([make_observation(world, 1), make_observation(world, 1), *3 * [make_observation(world, 2)]])
    monkeypatch.setattr(membership, "settled", lambda *_: next(observations))
    assert Membership(world.topology, "meta3", 1).joined() is Joined.NOT_YET


@pytest.mark.parametrize("has_leader", [False, True])
def test_a_rejoin_is_refused_if_the_other_members_have_no_quorum(world: World, monkeypatch: pytest.MonkeyPatch, has_leader: bool) -> None:
    """A member must not be removed while the other members can't commit the change."""
    monkeypatch.setattr(membership, "settled", lambda *_: make_observation(world, 1, has_leader=has_leader))
    with pytest.raises(MembershipRefused, match="1 of 2 .*quorum"):
        Membership(world.topology, "meta3", 1).joined()


@pytest.mark.parametrize(
    ("voting", "learner", "silent", "joined"),
    [(2, "", False, Joined.NOT_YET), (2, "meta3", False, Joined.LEARNER), (2, "meta3", True, Joined.NOT_YET), (3, "", False, Joined.VOTING)],
)
def test_the_join_state_follows_the_role_and_health_of_the_member(
    world: World, monkeypatch: pytest.MonkeyPatch, voting: int, learner: str, silent: bool, joined: Joined
) -> None:
    """A second run must not remove a member that the first run added, or a working member. A learner that has lost its data must not be waited for."""
    monkeypatch.setattr(membership, "settled", lambda *_: make_observation(world, voting, learner, silent=silent))
    assert Membership(world.topology, "meta3", 1).joined() is joined


@pytest.mark.parametrize(("member_count", "voting", "refused"), [(3, 2, True), (3, 3, False), (1, 1, False)])
def test_no_member_is_added_while_another_member_is_dead(world: World, monkeypatch: pytest.MonkeyPatch, member_count: int, voting: int, refused: bool) -> None:
    """If a fourth member joined three of which one is dead, the following rolling restart would cost the quorum."""
    observation = make_observation(world, voting)
    observation = replace(observation, members=observation.members[:member_count], etcd_members=(observation.etcd_members or ())[:member_count])
    monkeypatch.setattr(membership, "settled", lambda *_: observation)
    new = replace(world.topology.members[0], host="meta4", name="meta4", peer_url="http://192.0.2.4:2380", client_url="http://192.0.2.4:2379")
    joining = Membership(replace(world.topology, members=(*world.topology.members[:member_count], new)), "meta4", 1)
    if refused:
        with pytest.raises(MembershipRefused, match="meta4 there would be 4 members"):
            joining.joined()
    else:
        assert joining.joined() is Joined.NOT_YET


@pytest.mark.parametrize(("has_leader", "message"), [(True, "meta3.* back into the group horaemeta"), (False, "cluster.restore")])
def test_members_removed_from_the_inventory_together_are_not_reported_as_dead(
    world: World, monkeypatch: pytest.MonkeyPatch, has_leader: bool, message: str
) -> None:
    """An operator who shrinks a healthy cluster from three members to one in a single run must not be sent to cluster.restore."""
    observation = replace(make_observation(world, 1, has_leader=has_leader), etcd_members=make_observation(world, 3).etcd_members)
    monkeypatch.setattr(membership, "settled", lambda *_: replace(observation, members=observation.members[:1]))
    with pytest.raises(MembershipRefused, match=message):
        membership.remove(replace(world.topology, members=world.topology.members[:1]), "name-meta2", 1)


@pytest.mark.parametrize("is_running", [True, False])
def test_a_new_peer_address_is_registered_for_the_right_member(world: World, monkeypatch: pytest.MonkeyPatch, is_running: bool) -> None:
    """The member must be identified correctly whether it is running or stopped."""
    updates = []
    monkeypatch.setattr(Etcd, "update_member", lambda _etcd, *change: updates.append(change))
    moved = tuple(replace(member, peer_url="http://192.0.2.99:2380") if member.host == "meta2" else member for member in world.topology.members)
    membership = Membership(replace(world.topology, members=moved), "meta2", 1)
    if not is_running:
        world.members["meta2"].stop()
    assert not membership.has_current_address()
    membership.update_address()
    assert updates == [(world.members["meta2"].id, "http://192.0.2.99:2380")]
