"""The keeper over HTTP with the fake cluster: the installed program as a process, and single actions in this process."""

from __future__ import annotations

import json
import os
import re
import socket
import subprocess
import sys
import time
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api import metadata
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client, Unreachable
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.handover import SPARED
from ansible_collections.horaedb.cluster.plugins.module_utils.records import cures, operation_lock
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.keeper_config import keeper_config

from tests.support.brokers import free_port
from tests.unit.helpers.cluster_world import SWALLOWED, Server, ok
from tests.unit.helpers.keeper_world import leader_watch, reading, service

MOVE = ("meta1", "meta2")
REFUSED = (500, {"status": "error", "error": "(#500)move leader"})
LEASE = 77
SHORT_TIMES = {"silence": 0.5, "silence_locked": 60, "unmapped": 1, "pause": 0.5, "interval": 0.1, "timeout": 0.4}

single_member = pytest.mark.parametrize("world", [1], indirect=True)
three_members = pytest.mark.parametrize("world", [3], indirect=True)


def wait_for(condition):
    end = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.02)


def unused_url():
    return "http://127.0.0.1:%d" % free_port()


class Keeper:
    """The keeper of meta1, with the files that the role installs."""

    def __init__(self, world, folder):
        self.world, self.folder, self.process = world, folder, None
        self.kill_file, self.restart_file, self.addresses_file = folder / "kill", folder / "restart", folder / "node_addresses.json"
        installed = keeper_config(world.topology, "meta1", {**SHORT_TIMES, "port": free_port(), "user": "k", "state_dir": str(folder), "log_dir": str(folder)})
        self.config = {**installed["config"], **SHORT_TIMES, "kill_file": str(self.kill_file), "restart_file": str(self.restart_file)}
        for file in installed["configs"]:
            (folder / file["name"]).write_text(file["content"])

    def start(self, *options, **changes):
        (self.folder / "keeper.json").write_text(json.dumps({**self.config, **changes}))
        # -E and -S leave only the standard library and the keeper's files.
        command = [sys.executable, "-BES", "shard_keeper.py", "--config", "keeper.json", *options]
        with open(self.folder / "log", "wb") as log:
            self.process = subprocess.Popen(command, cwd=self.folder, stdout=log, stderr=log, env={**os.environ, "http_proxy": unused_url()})

    def start_watching(self, *options, **changes):
        self.start(*options, **changes)
        wait_for(lambda: self.state == "watch" and self.page().count(": answers\n") == len(self.world.nodes))

    def stop(self):
        self.process.terminate()
        return self.process.wait(20)

    def page(self, path="/"):
        try:
            return Client(5).get("http://127.0.0.1:%d%s" % (self.config["port"], path)).body.decode()
        except Unreachable:
            return ""

    @property
    def state(self):
        return self.page().partition(":")[0]

    @property
    def log(self):
        return (self.folder / "log").read_text()

    @property
    def metrics(self):
        samples = [line.rsplit(" ", 1) for line in self.page("/metrics").splitlines() if not line.startswith("#")]
        return {name.split("horaedb_shard_keeper_")[1]: float(value) for name, value in samples}

    def wait_for_count(self, action, result="done"):
        wait_for(lambda: self.metrics.get('%s_total{result="%s"}' % (action, result)))

    def wait_for_kill(self):
        """Act as root's unit."""
        wait_for(self.kill_file.exists)
        self.kill_file.unlink()
        self.world.hangs.discard("meta1")

    @property
    def settings(self):
        """Settings for calls in this process, with time limits for a busy machine."""
        return service.Settings.read(json.dumps({**self.config, "timeout": 5, "silence": 6}))

    def cure(self, target="name-meta2", since=0.0):
        return service.cure(self.settings, leader_watch.Order(leader_watch.CURE, "it hangs", target, since=since))


@pytest.fixture
def world(make_world, request):
    world = make_world(members=getattr(request, "param", 2), nodes=2)
    world.clusters[0]["ID"] = 1
    world.set_leader_key("meta1", LEASE)
    return world


@pytest.fixture
def keeper(world, tmp_path):
    keeper = Keeper(world, tmp_path)
    yield keeper
    if keeper.process:
        keeper.process.kill()
        keeper.process.wait(20)
        print(keeper.log)


@pytest.fixture
def node(world):
    return world.nodes["db1"]


@pytest.fixture(params=["unused", "used by another program"])
def new_url(request):
    server = Server(lambda *_request: (404, b"404 page not found"))
    yield unused_url() if request.param == "unused" else server.url
    server.stop()


def count_requests(world, host, path):
    return sum((call.host, call.path) == (host, path) for call in world.calls)


def assert_protected(world):
    assert world.moves == []
    world.nodes["db1"].stop()
    wait_for(lambda: world.moves == [MOVE])


# ---- Shards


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
    with socket.create_server(("127.0.0.1", 0), backlog=64) as silent:
        keeper.config["nodes"].update({"node%d" % number: "http://127.0.0.1:%d" % silent.getsockname()[1] for number in range(20)})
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
    world.move_answers = 2 * [REFUSED]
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


# ---- The service


def test_a_dry_run_changes_nothing(world, keeper, node, tmp_path):
    keeper.start_watching("--dry-run")
    node.stop()
    keeper.wait_for_count("moves")
    world.hangs.add("meta1")
    keeper.wait_for_count("cures", "failed")
    assert (world.moves, world.revoked, world.cures) == ([], [], ()) and "dry run" in keeper.log
    assert {path.name for path in tmp_path.iterdir() if path.suffix != ".py"} == {"keeper.json", "log"}


def test_once_prints_the_state_and_changes_nothing(world, keeper, node):
    """The node that times out gives the keeper enough time to see the stale leader key twice."""
    node.http.hang, world.etcd_leader = True, "meta2"
    keeper.start("--once", member="name-meta2", timeout=3, silence=4)
    assert keeper.process.wait(30) == 0 and world.moves == world.revoked == []
    assert node.name + ": silent" in keeper.log and world.nodes["db2"].name + ": answers" in keeper.log and "leadership: well" in keeper.log


def test_the_keeper_starts_before_its_member_and_stops_on_sigterm(world, keeper):
    member = world.members["meta1"]
    member.stop()
    keeper.start()
    wait_for(lambda: keeper.state == "idle" and "refused" in keeper.page())
    member.api.start()
    member.etcd.start()
    wait_for(lambda: keeper.state == "watch")
    assert keeper.stop() == 0 and keeper.log.endswith("stopped\n") and "Traceback" not in keeper.log


def test_each_state_is_logged_once(world, keeper):
    world.clusters[0]["TopologyType"] = "dynamic"
    keeper.start(timeout=5, silence=6)
    wait_for(lambda: count_requests(world, "meta1", "/api/v1/clusters") > 10)
    assert keeper.log.count("dynamic") == 1


def test_metrics_are_served_and_written_to_a_file(keeper, node, tmp_path):
    keeper.start_watching()
    assert keeper.metrics.items() >= {'state{state="watch"}': 1, 'node_silence_seconds{node="%s"}' % node.name: 0, 'moves_total{result="done"}': 0}.items()
    first_line = keeper.page("/metrics").splitlines()[0]
    keeper.stop()
    assert (tmp_path / "shard_keeper.prom").read_text().startswith(first_line) and not list(tmp_path.glob("*.new"))


def test_a_used_port_and_an_unwritable_file_do_not_stop_the_protection(world, keeper, tmp_path):
    port = world.nodes["db2"].grpc_port
    keeper.start(port=port, metrics_file=str(tmp_path / "missing" / "x.prom"))
    wait_for(lambda: "watch: " in keeper.log)
    assert_protected(world)
    assert "127.0.0.1:%d" % port in keeper.log and keeper.log.count("x.prom") == 1


@pytest.mark.parametrize("changes", [{}, {"member": "m9"}, {"topology_type": "fluid"}, {"pause": 0}, {"silence": 0.3}, {"colour": "red"}], ids=str)
def test_check_names_an_invalid_setting(keeper, changes):
    keeper.start("--check", **changes)
    assert keeper.process.wait(20) == (2 if changes else 0)
    assert all(name in keeper.log.rpartition("used:")[2] for name in changes) and len(keeper.log.splitlines()) == len(changes)


# ---- The leadership


@pytest.mark.parametrize(
    ("fail", "reason", "seconds"),
    [
        (lambda world: world.hangs.add("meta1"), "/api/v1/clusters", 0.8),
        (lambda world: world.put("/horaedb/v1/cluster/%020d/cluster_view/latest_version" % 1, "%020d" % 2), "shard map", 5),
    ],
)
def test_a_hung_leader_hands_over_and_is_killed(world, keeper, fail, reason, seconds):
    keeper.start_watching()
    fail(world)
    keeper.wait_for_kill()
    assert (world.moves, world.revoked) == ([MOVE], [LEASE])
    wait_for(lambda: world.cures[0].seconds)
    [cure] = world.cures
    assert cure.member == "name-meta1" and reason in cure.why and cure.why in keeper.log and seconds <= cure.seconds < 60
    assert cures.count_recent([key for key in world.kv if "/cures/" in key], cure.member, 120) == 1
    assert (keeper.metrics['cures_total{result="done"}'], keeper.metrics["hung"]) == (1, 0) and not keeper.kill_file.exists()


def test_a_leader_that_is_cut_off_is_killed_without_a_quorum(world, keeper):
    keeper.start_watching()
    world.members["meta1"].healthy, world.members["meta1"].broken_etcd = False, {"/health": SWALLOWED}
    keeper.wait_for_count("fences")
    assert keeper.kill_file.exists() and (world.moves, world.revoked, world.cures) == ([], [], ())


def test_a_follower_of_a_hung_leader_is_not_killed(world, keeper):
    world.hangs.add("meta1")
    keeper.start(member="name-meta2")
    wait_for(lambda: keeper.state == "standby" and count_requests(world, "meta2", "/debug/leader") > 20)
    assert not count_requests(world, "meta2", "/api/v1/clusters") and not world.cures and not keeper.kill_file.exists()


def test_a_member_that_needs_an_operator_is_polled_less_often(world, keeper):
    """Each poll leaves a connection in the hung member."""
    world.add_cures(*3 * ["meta1"])
    world.hangs, world.move_answers = {"meta1"}, [REFUSED]
    keeper.start()
    wait_for(lambda: keeper.metrics.get("left"))
    requests = count_requests(world, "meta1", "/api/v1/clusters")
    time.sleep(3)
    assert count_requests(world, "meta1", "/api/v1/clusters") == requests and keeper.log.count("systemctl kill") == 1
    assert not keeper.kill_file.exists() and world.moves == [MOVE] and len(world.cures) == 3


@pytest.mark.parametrize(
    ("world", "history", "target", "killed"),
    [
        (2, 2 * ["meta1"], "", True),
        (2, 3 * ["meta1"], "", False),
        (2, 3 * ["meta1"], "name-meta2", True),
        (2, 3 * ["meta1"] + ["meta2"], "", True),
        (1, 5 * ["meta1"], "", True),
        (1, 6 * ["meta1"], "", False),
    ],
    indirect=["world"],
)
def test_consecutive_kills_are_limited_unless_another_member_takes_over(world, keeper, history, target, killed):
    world.add_cures(*history)
    world.hangs.add("meta1")
    assert bool(keeper.cure(target).left) != killed
    assert keeper.kill_file.exists() == killed and len(world.cures) == len(history) + killed


def test_a_hung_former_leader_is_always_killed_without_a_move(world, keeper):
    world.add_cures(*3 * ["meta1"])
    world.hangs, world.leader = {"meta1"}, "meta2"
    keeper.start()
    keeper.wait_for_kill()
    wait_for(lambda: world.cures[3].seconds)
    assert world.moves == world.revoked == []


def test_cures_before_a_healthy_leadership_do_not_count(world, keeper):
    world.add_cures(*3 * ["meta1"], age=60)
    keeper.start_watching()
    world.hangs, world.move_answers = {"meta1"}, 9 * [REFUSED]
    keeper.wait_for_kill()


def test_no_kill_without_a_record(world, keeper):
    world.members["meta1"].broken_etcd["/v3/kv/txn"] = (503, {})
    assert "HTTP 503" in keeper.cure().failure and not keeper.kill_file.exists()


@three_members
@pytest.mark.parametrize(("event", "killed"), [("meta3 returns", True), ("the time is up", True), ("meta1 restarts", False)])
def test_the_kill_waits_while_etcd_needs_the_member(world, keeper, monkeypatch, event, killed):
    world.hangs, world.members["meta3"].healthy = {"meta1"}, False
    sleeps = []

    def sleep(seconds):
        assert world.moves == [MOVE] and not keeper.kill_file.exists()
        sleeps.append(seconds)
        if len(sleeps) == 3:
            world.members["meta3"].healthy = event == "meta3 returns"
            world.hangs = set() if event == "meta1 restarts" else {"meta1"}

    monkeypatch.setattr("leader_cure.time", SimpleNamespace(**{**vars(time), "sleep": sleep, "monotonic": lambda: sum(sleeps)}))
    assert bool(keeper.cure(since=SPARED - 0.95).failure) != killed
    assert len(sleeps) == (10 if event == "the time is up" else 3) and keeper.kill_file.exists() == bool(world.cures) == killed


def test_a_member_that_follows_again_is_not_killed(world, keeper):
    world.leader = "meta2"
    assert keeper.cure("").failure and not world.cures and not keeper.kill_file.exists()


def test_a_hung_member_hands_over_again_if_the_kill_unit_does_not_run(world, keeper):
    keeper.start_watching()
    world.hangs.add("meta1")
    wait_for(keeper.kill_file.exists)
    world.leader = "meta1"
    wait_for(lambda: world.moves == 2 * [MOVE] and "horaedb-shard-keeper-kill.path" in keeper.log)
    assert len(world.cures) == 1


def test_a_hung_leader_is_killed_even_if_the_move_fails(world, keeper):
    world.move_answers = [REFUSED]
    outcome = keeper.cure()
    assert not outcome.failure and "HTTP 500" in outcome.remark and keeper.kill_file.exists()
    assert [(cure.member, cure.why, cure.seconds) for cure in world.cures] == [("name-meta1", "it hangs", 0)]


@single_member
def test_a_single_member_is_killed_and_its_key_revoked(world, keeper):
    world.hangs.add("meta1")
    keeper.start()
    keeper.wait_for_kill()
    assert (world.moves, world.revoked) == ([], [LEASE]) and not keeper.restart_file.exists()


@pytest.mark.parametrize("topology_type", ["static", "dynamic"])
def test_the_next_keeper_revokes_the_key_of_a_dead_leader(world, keeper, topology_type):
    world.clusters[0]["TopologyType"], world.etcd_leader = topology_type, "meta2"
    keeper.start(member="name-meta2", topology_type=topology_type)
    keeper.wait_for_count("revokes")
    world.leader = "meta2"
    wait_for(lambda: keeper.state == "watch")
    assert (world.moves, world.revoked) == ([], [LEASE])


@three_members
def test_a_member_that_reports_itself_as_leader_is_no_successor(world, keeper):
    world.hangs.add("meta2")
    keeper.start_watching()
    world.hangs.add("meta1")
    keeper.wait_for_kill()
    assert world.moves == [("meta1", "meta3")]


@pytest.mark.parametrize("age", [3600, -3600], ids=["old", "clock set back"])
def test_the_oldest_cure_records_are_deleted_and_foreign_keys_ignored(world, keeper, age):
    world.add_cures(*4 * ["first"], *(cures.KEPT - 1) * ["meta1"], age=age)
    for number, value in enumerate(["{}", "[]", '{"member": "m1"}', "no"]):
        world.put(cures.key("defaultCluster", number, "foreign"), value)
    assert keeper.cure("").record[1] in world.cures
    assert [cure.member for cure in world.cures] == cures.KEPT * ["name-meta1"]


RECORDS = [
    ("HoraeMeta's own", b"\n\x05meta1\x10\xf0\xd7\xde\xcb\xf7\xb3\xf7\xee\xb1\x01\x1a\x18http://192.0.2.11:2379", 12816643791573724144),
    ("another order", b"\x1a\x01u\x10\x05\n\x01n", 5),
    ("a large varint", b"\x10\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", 2**64 - 1),
]


@pytest.mark.parametrize(("record", "expected"), [case[1:] for case in RECORDS], ids=[case[0] for case in RECORDS])
def test_the_member_id_is_parsed_from_a_leader_key(record: bytes, expected: int) -> None:
    """The record is a protobuf message."""
    assert metadata.leader_id(record) == expected


@pytest.mark.parametrize("record", [b"", b"\n\x05meta1", b"\n\x50short", b"\x10", b"\xff"])
def test_a_leader_key_without_a_member_is_refused(record: bytes) -> None:
    """Otherwise an unreadable record would yield member 0, which never leads, and the key of a running leader would be revoked."""
    with pytest.raises(ValueError):
        metadata.leader_id(record)
