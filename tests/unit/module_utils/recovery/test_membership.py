"""Who may be taken out of the members, and with what a new one is started."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd, EtcdMember
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import MemberSeen, Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import membership
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.membership import Joined, Membership, MembershipRefused

from tests.unit.helpers.cluster_world import World


def seen(world: World, voting: int, learner: str = "", lead: bool = True, silent: bool = False) -> Observation:
    """`voting`: how many members are healthy, the first ones. silent: the learner doesn't answer."""
    members = world.topology.members
    states = tuple(
        MemberSeen(one.host, reachable=n < voting, etcd_healthy=n < voting, learner=one.host == learner and not silent, leader="meta1", etcd_leader="meta1") for n, one in enumerate(members)
    )
    listed = tuple(EtcdMember(n + 1, one.name, one.host == learner, (one.peer_url,), (one.client_url,)) for n, one in enumerate(members))
    return Observation(members=states, nodes=(), leader="meta1" if lead else None, etcd_members=listed if lead else None)


@pytest.fixture(autouse=True)
def soon(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(membership, "MOMENT", 0.3)
    monkeypatch.setattr(membership, "INTERVAL", 0.1)


def test_who_got_its_vote_just_now_is_waited_for(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    """Breaks when the second of two members that join anew is refused, because the first one isn't healthy yet."""
    looks = iter([seen(world, 1), seen(world, 1), *3 * [seen(world, 2)]])
    monkeypatch.setattr(membership, "settled", lambda *_: next(looks))
    assert Membership(world.topology, "meta3", 1).joined() is Joined.NOT_YET


@pytest.mark.parametrize("lead", [False, True])
def test_what_would_cost_the_quorum_is_refused(world: World, monkeypatch: pytest.MonkeyPatch, lead: bool) -> None:
    """Breaks when a member is taken out while the others couldn't decide on it."""
    monkeypatch.setattr(membership, "settled", lambda *_: seen(world, 1, lead=lead))
    with pytest.raises(MembershipRefused, match="1 of 2 .*quorum"):
        Membership(world.topology, "meta3", 1).joined()


@pytest.mark.parametrize(
    ("voting", "learner", "silent", "joined"),
    [(2, "", False, Joined.NOT_YET), (2, "meta3", False, Joined.LEARNER), (2, "meta3", True, Joined.NOT_YET), (3, "", False, Joined.VOTING)],
)
def test_who_has_joined_is_not_taken_out_again(
    world: World, monkeypatch: pytest.MonkeyPatch, voting: int, learner: str, silent: bool, joined: Joined
) -> None:
    """Breaks when the second run takes out what the first one has added, or a member that works; or when a learner that has lost its data is waited for."""
    monkeypatch.setattr(membership, "settled", lambda *_: seen(world, voting, learner, silent=silent))
    assert Membership(world.topology, "meta3", 1).joined() is joined


@pytest.mark.parametrize(("listed", "voting", "refused"), [(3, 2, True), (3, 3, False), (1, 1, False)])
def test_no_member_is_added_beside_a_dead_one(world: World, monkeypatch: pytest.MonkeyPatch, listed: int, voting: int, refused: bool) -> None:
    """Breaks when a fourth member joins three of which one is dead, and the roll that follows would cost the quorum."""
    known = seen(world, voting)
    known = replace(known, members=known.members[:listed], etcd_members=(known.etcd_members or ())[:listed])
    monkeypatch.setattr(membership, "settled", lambda *_: known)
    new = replace(world.topology.members[0], host="meta4", name="meta4", peer_url="http://192.0.2.4:2380", client_url="http://192.0.2.4:2379")
    joining = Membership(replace(world.topology, members=(*world.topology.members[:listed], new)), "meta4", 1)
    if refused:
        with pytest.raises(MembershipRefused, match="meta4 there would be 4 members"):
            joining.joined()
    else:
        assert joining.joined() is Joined.NOT_YET


@pytest.mark.parametrize(("lead", "says"), [(True, "meta3.* back into the group horaemeta"), (False, "cluster.restore")])
def test_members_that_left_the_inventory_together_are_not_called_dead(world: World, monkeypatch: pytest.MonkeyPatch, lead: bool, says: str) -> None:
    """Breaks when whoever goes from three members to one in a single run is sent to cluster.restore, with a cluster that is well."""
    known = replace(seen(world, 1, lead=lead), etcd_members=seen(world, 3).etcd_members)
    monkeypatch.setattr(membership, "settled", lambda *_: replace(known, members=known.members[:1]))
    with pytest.raises(MembershipRefused, match=says):
        membership.remove(replace(world.topology, members=world.topology.members[:1]), "name-meta2", 1)


@pytest.mark.parametrize("runs", [True, False])
def test_the_others_are_told_a_new_address_of_the_member_that_it_is(world: World, monkeypatch: pytest.MonkeyPatch, runs: bool) -> None:
    """Breaks when another member gets the address, or when a stopped one is told for somebody else."""
    told = []
    monkeypatch.setattr(Etcd, "update_member", lambda _etcd, *change: told.append(change))
    moved = tuple(replace(member, peer_url="http://192.0.2.99:2380") if member.host == "meta2" else member for member in world.topology.members)
    membership = Membership(replace(world.topology, members=moved), "meta2", 1)
    if not runs:
        world.members["meta2"].stop()
    assert not membership.has_current_address()
    membership.update_address()
    assert told == [(world.members["meta2"].id, "http://192.0.2.99:2380")]
