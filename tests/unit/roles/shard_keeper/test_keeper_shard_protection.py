"""The running keeper moves the leadership to protect the shards of a silent data node."""

from __future__ import annotations

import json
import re
import socket
import time
from unittest.mock import Mock

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.records import operation_lock

from tests.unit.helpers.cluster_world import Server, ok
from tests.unit.helpers.keeper_world import reading, service
from tests.unit.roles.shard_keeper.keeper_process import (
    MOVE,
    MOVE_REFUSED,
    assert_protected,
    count_requests,
    single_member,
    unused_url,
    wait_for,
)


@pytest.fixture(params=["unused", "used by another program"])
def new_url(request):
    server = Server(lambda *_request: (404, b"404 page not found"))
    yield unused_url() if request.param == "unused" else server.url
    server.stop()


@pytest.mark.parametrize("fail", [Server.stop, lambda server: setattr(server, "hang", True)], ids=["refuses", "times out"])
def test_a_silent_node_causes_one_move(world, keeper, node, fail):
    keeper.start_watching()
    fail(node.http)
    wait_for(lambda: keeper.state == "standby")
    assert world.moves == [MOVE] and "move: " + node.name in keeper.log and "move: done" in keeper.log


@pytest.mark.parametrize("name", ["name-meta1", "renamed"])
def test_members_are_polled_at_their_former_ports(world, keeper, new_url, name):
    """The keeper gets the new ports before the members are restarted."""
    keeper.start_watching()
    keeper.stop()
    for member in keeper.config["members"]:
        member.update(api=unused_url(), etcd=unused_url(), client_url=member["client_url"].replace(":2379", ":2389"))
    keeper.config["members"][0].update(name=name, api=new_url)
    keeper.start_watching(member=name)
    assert keeper.metrics["hung"] == 0 and not world.cures
    assert_protected(world)


def test_a_node_is_polled_at_its_former_port(world, keeper, node, new_url):
    keeper.start_watching()
    keeper.stop()
    keeper.config["nodes"][node.name] = new_url
    keeper.start_watching()
    assert_protected(world)


@pytest.mark.parametrize("text", ["", "[1]", "{", '{"%(node)s": "%(url)s", "removed": "%(url)s"}'])
def test_an_invalid_or_outdated_address_file_is_replaced(keeper, node, text):
    keeper.addresses_file.write_text(text % {"node": node.name, "url": unused_url()})
    keeper.start_watching()
    keeper.stop()
    assert json.loads(keeper.addresses_file.read_text()).items() >= keeper.config["nodes"].items()


def test_a_leader_with_an_unknown_address_is_recognized(world, keeper):
    """A leader must not be killed because it moved to another address before or after its keeper."""
    world.broken["/debug/leader"] = ok("http://192.0.2.99:2379")
    assert reading.read_own(keeper.settings).names(keeper.settings.member)


def test_heartbeats_are_read_only_on_request(world, keeper, node):
    world.put("/horaedb/v1/cluster/%020d/node/%s" % (1, node.name), "")
    assert reading.read_own(keeper.settings).heartbeats == {}
    assert reading.read_own(keeper.settings, heartbeats=True).heartbeats == {node.name: world.revision}


def test_a_node_with_heartbeats_but_no_http_is_protected_by_a_new_leader(world, keeper, node):
    world.leader = "meta2"
    node.stop()
    keeper.start(silence_locked=3)
    wait_for(lambda: re.search(r"silent for [1-9]", keeper.page()))
    world.leader = "meta1"
    wait_for(lambda: world.put("/horaedb/v1/cluster/%020d/node/%s" % (1, node.name), "") or count_requests(world, "meta1", "/api/v1/getNodeShards") > 15)
    assert_protected(world)


def test_nodes_that_time_out_delay_no_other_node(world, keeper):
    with socket.create_server(("127.0.0.1", 0), backlog=64) as silent_server:
        keeper.config["nodes"].update({"node%d" % number: "http://127.0.0.1:%d" % silent_server.getsockname()[1] for number in range(20)})
        keeper.start_watching()
        start = time.monotonic()
        assert_protected(world)
        assert time.monotonic() - start < 5


def test_a_resolver_failure_is_not_a_silent_node(keeper, node, monkeypatch, capsys):
    monkeypatch.setattr(socket, "getaddrinfo", Mock(side_effect=socket.gaierror))
    watch = service.Watch(keeper.settings)
    watch.once()
    assert node.name + " can't be polled" in capsys.readouterr().out and "silent" not in watch.status()


def test_any_http_answer_proves_that_a_node_is_alive(keeper, node):
    node.http.answer = lambda *_request: (500, "no")
    keeper.start_watching()


@pytest.mark.parametrize(("changes", "voting"), [({}, True), ({"alarmed": True}, False), ({"learner": True}, False)])
def test_only_a_healthy_member_with_a_vote_is_a_candidate(world, keeper, changes, voting):
    vars(world.members["meta2"]).update(changes)
    assert reading.read_other(keeper.settings, keeper.settings.others[0]).candidate.voting is voting


def test_a_renamed_member_is_addressed_by_its_name_in_etcd(world, keeper):
    world.members["meta2"].etcd_name = "former"
    service.move_leadership(keeper.settings, "name-meta2")
    assert world.moves == [("meta1", "former")]


def test_a_refused_move_is_repeated(world, keeper, node):
    world.move_answers = 2 * [MOVE_REFUSED]
    keeper.start_watching()
    node.stop()
    wait_for(lambda: world.leader == "meta2")
    assert keeper.metrics['moves_total{result="failed"}'] >= 2 and "HTTP 500" in keeper.log


@pytest.mark.parametrize(("leader", "topology_type", "moves"), [("meta1", "static", [MOVE]), ("meta2", "static", []), ("meta1", "dynamic", [])])
def test_leader_and_topology_are_read_again_before_a_move(world, keeper, leader, topology_type, moves):
    """A move during a repair would start the dynamic scheduler."""
    world.leader, world.clusters[0]["TopologyType"] = leader, topology_type
    failure = service.act(keeper.settings, service.Decision(service.MOVE, "", "", "name-meta2"))
    assert world.moves == moves and bool(failure) != bool(moves)


def test_the_operation_lock_delays_a_move(world, keeper, node):
    world.put(operation_lock.key("defaultCluster"), "{}")
    keeper.start_watching()
    node.stop()
    wait_for(lambda: re.search(r"silent for [1-9]", keeper.page()))
    assert world.moves == []
    del world.kv[operation_lock.key("defaultCluster")]
    wait_for(lambda: world.moves)


@single_member
def test_a_single_member_is_restarted_and_a_pending_request_is_reported(world, keeper, node):
    keeper.start_watching(silence_locked=0.5)
    node.stop()
    wait_for(lambda: "horaedb-shard-keeper-restart.path" in keeper.log)
    assert keeper.restart_file.exists() and world.moves == []
