"""Restarts: the readiness conditions, and the timely protection of the shards of a static data node that stays down."""

from __future__ import annotations

import time

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health import moved_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import restart, waits
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify

from tests.support.brokers import free_port


def readiness_wait(world, kind, host, **options):
    return waits.until_ready({"kind": kind, "topology": world.topology.to_dict(), "host": host, **options})


def protection(world, **options):
    return {"topology": world.topology.to_dict(), "host": "db1", **options}


def protected_shard_wait(world, host="db1", expect=(0, 3, 6)):
    """Return the wait for a data node's shards after its restart, with shard protection."""
    spec = {"kind": "node_shards", "topology": world.topology.to_dict(), "host": host, "expect": expect}
    return waits.until_ready(spec, protection(world, silent_after=4, host=host))


@pytest.mark.parametrize(("kind", "host", "message"), [("member", "db1", "no HoraeMeta member"), ("node", "meta1", "no data node")])
def test_a_host_of_the_wrong_kind_is_refused(world, kind, host, message):
    with pytest.raises(ValueError, match=message):
        readiness_wait(world, kind, host)


def test_a_member_is_ready_when_it_votes_in_sync(world):
    member = world.members["meta3"]
    wait = readiness_wait(world, "member", "meta3")
    assert wait.poll(0) is None
    member.healthy = False
    assert "meta3" in wait.poll(0)
    member.healthy, member.learner = True, True
    assert "learner" in wait.poll(0)
    member.learner, member.applied = False, 5
    assert "995 log entries behind the leader meta1" in wait.poll(0)
    member.applied, member.names = 1000, "meta2"
    assert wait.poll(0) is not None


def test_a_member_does_not_wait_for_a_stopped_member(world):
    wait = readiness_wait(world, "member", "meta3")
    world.members["meta2"].stop()
    assert wait.poll(0) is None


def test_a_node_may_start_when_the_leader_is_reachable(world):
    """HoraeDB exits at once if it starts before HoraeMeta's first election is over, or if its proxy can't reach HoraeMeta."""
    proxied = {**world.topology.to_dict(), "meta_endpoint": "proxy"}

    def poll_leader(port):
        return waits.until_ready({"kind": "leader", "topology": {**proxied, "proxy_port": port}}).poll(0)

    open_port = world.topology.members[0].client_port
    assert poll_leader(open_port) is None
    assert poll_leader(free_port()).startswith("the proxy beside it reaches no HoraeMeta: ")
    for member in world.members.values():
        member.stop()
    assert "none of them answers" in poll_leader(open_port)


def test_a_node_is_ready_when_both_ports_serve(world):
    wait = readiness_wait(world, "node", "db1")
    world.view = []  # The shard map is irrelevant here
    assert wait.poll(0) is None
    world.nodes["db1"].grpc.close()
    assert "isn't serving" in wait.poll(0)


def test_a_node_that_is_cut_off_from_the_members_is_reported(world):
    """Otherwise an operator looks for a fault in HoraeDB when the cause is a firewall."""
    world.nodes["db1"].grpc.close()
    proxied = {**world.topology.to_dict(), "meta_endpoint": "proxy"}
    for port, cut_off in ((free_port(), True), (world.topology.members[0].client_port, False)):
        wait = waits.until_ready({"kind": "node", "topology": {**proxied, "proxy_port": port}, "host": "db1"})
        assert ("reaches no HoraeMeta: http://127.0.0.1:%d/health" % port in wait.poll(0)) is cut_off


def test_the_shard_wait_requires_the_expected_shards_ready_and_mapped(world):
    wait = readiness_wait(world, "node_shards", "db1", expect=[0, 3, 6])
    assert wait.poll(0) is None
    world.nodes["db1"].shards[3] = "Opening"
    assert "3: Opening" in wait.poll(1)
    world.nodes["db1"].shards[3] = "Ready"
    world.view = world.view[:-2]
    assert "instead of 0, 3, 6" in wait.poll(2)


def test_an_empty_list_of_expected_shards_requires_a_node_without_shards(world):
    wait = readiness_wait(world, "node_shards", "db1", expect=[])
    assert "0, 3, 6" in wait.poll(0)
    world.nodes["db1"].shards.clear()
    world.view = [(shard, name) for shard, name in world.view if name != world.nodes["db1"].name]
    assert wait.poll(1) is None


@pytest.mark.parametrize("build", [restart.for_restart, restart.until_protected])
@pytest.mark.parametrize(
    ("spec", "message"),
    [({}, "topology|host"), ({"topology": {"cluster": "c"}, "host": "db1"}, "members"), ({"host": "meta1"}, "no data node in the topology")],
)
def test_an_invalid_protection_option_gets_a_clear_error(world, build, spec, message):
    spec = {**({"topology": world.topology.to_dict()} if "host" in spec and "topology" not in spec else {}), **spec}
    with pytest.raises(ValueError, match="the protection is wrong: .*(%s)" % message):
        build(spec)


def test_a_wait_without_protection_never_moves_the_leadership(world):
    wait = readiness_wait(world, "node_shards", "db1", expect=[0, 3, 6])
    world.nodes["db1"].http.stop()
    for elapsed in (0, 4, 8, 30):
        assert "doesn't answer" in wait.poll(elapsed)
    assert world.moves == []


def test_protection_moves_the_leadership_once_and_only_after_its_delay(world):
    wait = protected_shard_wait(world)
    world.nodes["db1"].http.stop()
    for elapsed in (0, 1, 3.9):
        assert "doesn't answer" in wait.poll(elapsed)
    assert world.moves == []
    assert "aren't protected yet" in wait.poll(4.1)
    assert world.moves == [("meta1", "meta2")]
    for elapsed in (4.6, 5, 9, 30):
        assert "protected" not in wait.poll(elapsed)
    assert len(world.moves) == 1


def test_protection_is_retried_until_the_move_is_observed(world):
    wait = protected_shard_wait(world)
    world.nodes["db1"].http.stop()
    world.move_answers = [(500, {"status": "error", "error": "election"}), (200, {"status": "success", "data": "ok"})]
    for elapsed in (4, 4.5, 5, 5.5, 6):
        missing = wait.poll(elapsed)
    assert "protected" not in missing
    assert world.moves == [("meta1", "meta2")] * 3
    assert world.leader == "meta2"


def test_protection_uses_the_new_leader_after_the_leader_died(world):
    wait = protected_shard_wait(world)
    world.nodes["db1"].http.stop()
    world.members["meta1"].stop()
    world.members["meta2"].healthy = world.members["meta3"].healthy = False
    assert "aren't protected yet" in wait.poll(4)  # There is no leader
    world.leader = "meta2"
    world.members["meta2"].healthy = world.members["meta3"].healthy = True
    wait.poll(6)
    assert world.moves == [("meta2", "meta3")]


def test_protection_waits_one_scheduler_tick_for_a_node_that_responds(world):
    """A move would make the node wait for the new leader's first tick. But after 8 s without heartbeats its shards would be forgotten."""
    wait = protected_shard_wait(world)
    world.nodes["db1"].shards = {}
    for elapsed in (4, 5, 5.9):
        assert "not Ready" in wait.poll(elapsed)
    assert world.moves == []
    wait.poll(6)
    assert world.moves == [("meta1", "meta2")]


def test_a_node_that_returns_in_time_causes_no_leadership_move(world):
    wait = protected_shard_wait(world)
    assert wait.poll(4.5) is None
    assert world.moves == []


@pytest.mark.parametrize("options", [{"topology_type": "dynamic"}, {"members": 1}])
def test_protection_needs_a_static_cluster_and_a_successor(make_world, options):
    world = make_world(**options)
    wait = protected_shard_wait(world)
    world.nodes["db1"].http.stop()
    assert "protected" not in wait.poll(9)
    assert world.moves == []


def test_temporary_owners_of_a_slow_nodes_shards_stay_recorded_until_restarted(make_world):
    """After a slow restart, the other data nodes can lose rows until they are restarted too. The report must end after that."""
    world = make_world(topology_type="dynamic")
    observation = observe(world.topology)
    verify.write_record(world.topology, observation, verify.assignment_of(world.topology, observation), 1.0)
    shards = observation.node("db1").shards
    wait = protected_shard_wait(world, expect=list(shards))
    view, world.nodes["db1"].shards = world.view, {}
    # No restart is needed as long as no other node has the shards.
    wait.poll(40)
    assert moved_shards.former_owners(world.topology, observe(world.topology)) == ()
    world.view = [(shard, world.nodes["db2"].name) for shard, _name in view]
    wait.poll(41)
    world.view = view
    others = tuple(node.host for node in world.topology.nodes if node.host != "db1")
    assert moved_shards.former_owners(world.topology, observe(world.topology)) == others
    world.nodes["db1"].shards = dict(shards)
    assert wait.poll(12) is None
    other_wait = protected_shard_wait(world, host=others[0], expect=list(observe(world.topology).node(others[0]).shards))
    assert other_wait.poll(3) is None
    assert moved_shards.former_owners(world.topology, observe(world.topology)) == others[1:]


def test_a_restart_does_not_move_the_leadership(world):
    """Every election can end in a hung leader. The option in_step asked for this move in earlier releases."""
    restart.for_restart(protection(world, silent_after=4, in_step=True)).before_restart(time)
    assert world.moves == []
