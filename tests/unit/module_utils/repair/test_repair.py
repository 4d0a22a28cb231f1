"""A forgotten shard returns to the node that has its data, or nothing changes. A static cluster is never left with the topology type dynamic."""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import pathlib
import signal
import threading
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from ansible.module_utils.testing import patch_module_args
from ansible_collections.horaedb.cluster.plugins.filter.cluster import FilterModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import http
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import disk_shards, dynamic_window, reopening
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import execute as repair_execute
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import plan as repair_plan
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.execute import NotRestored, Repair
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import Plan
from ansible_collections.horaedb.cluster.plugins.modules import shard_assignment, shard_evidence

from tests.unit.helpers.repair_world import RepairWorld

KEY = assignment.key("defaultCluster")
TRANSFER = "/api/v1/transferLeader"
UPDATE = "/api/v1/clusters/defaultCluster"
OF_DB1 = {0: "db1", 3: "db1", 6: "db1"}


@pytest.fixture
def worlds() -> Iterator[Callable[..., RepairWorld]]:
    created: list[RepairWorld] = []

    def make(**options: Any) -> RepairWorld:
        created.append(RepairWorld(**options))
        return created[-1]

    yield make
    for world in created:
        world.stop()


@pytest.fixture
def world(worlds: Callable[..., RepairWorld]) -> RepairWorld:
    """A static cluster with three members, three data nodes and an assignment record."""
    repair_world = worlds()
    repair_world.remember()
    return repair_world


@pytest.fixture(autouse=True)
def hurry(monkeypatch: pytest.MonkeyPatch) -> None:
    """Shorten the waits: the fake cluster reacts at once, while a real cluster takes seconds."""
    monkeypatch.setattr(repair_execute, "INTERVAL", 0.02)
    monkeypatch.setattr(repair_execute, "LOADING", 1.0)
    monkeypatch.setattr(reopening, "RETRY", 0.05)
    monkeypatch.setattr(dynamic_window, "INTERVAL", 0.01)
    monkeypatch.setattr(dynamic_window, "CLOSING", 2.0)


def plan(world: RepairWorld, given: dict[int, str] | None = None) -> Plan:
    topology = world.topology
    return repair_plan.plan(topology, observe(topology, 1.0), given)


def restore(world: RepairWorld, timeout: float = 5.0, **options: Any) -> repair_execute.Restored:
    return Repair(world.topology, timeout=timeout, request_timeout=1.0, **options).restore()


# Planning.


def test_a_healthy_cluster_needs_no_repair(world: RepairWorld) -> None:
    """site.yml requests a plan in every run."""
    planned = plan(world)
    assert not planned.pending and planned.refusals == () and len(planned.lines(world.topology)) == 1


def test_forgotten_shards_are_planned_for_their_recorded_node(world: RepairWorld) -> None:
    world.forget("db1")
    planned = plan(world)
    assert (planned.lost, planned.restart, planned.refusals) == (OF_DB1, (), ())
    assert planned.kept == {"db1": (), "db2": (1, 4, 7), "db3": (2, 5)}
    assert "shards 0, 3, 6 are forgotten" in planned.lines(world.topology)[0]


def test_a_node_that_still_serves_forgotten_shards_is_restarted_first(world: RepairWorld) -> None:
    """The shard map doesn't follow a node whose report doesn't change."""
    world.forget("db1", "db3", serving=True)
    planned = plan(world)
    assert planned.restart == ("db1", "db3")
    assert planned.lost == {0: "db1", 2: "db3", 3: "db1", 5: "db3", 6: "db1"}


def test_lost_shards_are_found_although_the_diagnosis_is_empty(world: RepairWorld) -> None:
    """/debug/diagnose reports nothing here, although all shards are lost."""
    world.forget("db1", "db2", "db3", serving=True)
    assert len(plan(world).lost) == 8


def rename(world: RepairWorld, shard: int, name: str) -> None:
    world.view = [(s, name if s == shard else n) for s, n in world.view]


def muted(world: RepairWorld, host: str) -> None:
    node = world.nodes[host]
    node.http.stop()
    node.grpc.close()


REFUSED: dict[str, tuple[Callable[[RepairWorld], object], list[str]]] = {
    "a member is down": (lambda w: w.members["meta3"].stop(), ["not all members are healthy", "meta3"]),
    "a member has no quorum": (lambda w: setattr(w.members["meta2"], "healthy", False), ["not all members are healthy", "meta2"]),
    "a member is a learner": (lambda w: setattr(w.members["meta2"], "learner", True), ["meta2", "a learner"]),
    "a member is behind": (lambda w: setattr(w.members["meta2"], "applied", 10), ["meta2", "behind the leader"]),
    "a member that nobody knows": (lambda w: w.foreign_members.append({"ID": "77", "name": "x"}), ["isn't a member in the inventory"]),
    "a member that follows another leader": (lambda w: setattr(w.members["meta3"], "names", "meta2"), ["meta3"]),
    "no member answers": (lambda w: [m.stop() for m in w.members.values()], ["no leader", "meta1"]),
    "no such cluster": (lambda w: w.clusters.clear(), ["HoraeMeta has no cluster defaultCluster"]),
    "the view can't be read": (lambda w: w.broken.update({"/api/v1/getNodeShards": (500, {})}), ["getNodeShards"]),
    "no record": (lambda w: w.kv.clear(), ["record", "doesn't exist", "-e horaedb_assignment_file"]),
    "a record that can't be read": (lambda w: w.kv.update({KEY: ("{", 7)}), ["record", "can't be read"]),
    "a record without one of them": (
        lambda w: w.remember(shards={s: n for s, n in w.home.items() if s != 3}),
        ["shard 3 is mapped to no data node", "doesn't contain it"],
    ),
    "its node is down": (lambda w: muted(w, "db1"), ["data node db1", "doesn't answer", "HoraeDB on db1 first"]),
    "its node has no gRPC port": (lambda w: w.nodes["db1"].grpc.close(), ["db1", "isn't serving"]),
    "its node doesn't tell its shards": (
        lambda w: setattr(w.nodes["db1"], "shards", {0: "x", "y": "z"}),
        ["data node db1", "doesn't report its shards"],
    ),
    "its node isn't in the inventory": (
        lambda w: w.remember(shards={**w.home, 0: "192.0.2.99:8831"}),
        ["192.0.2.99:8831", "group horaedb"],
    ),
    "another shard is mapped elsewhere": (
        lambda w: rename(w, 1, w.nodes["db3"].name),
        ["shard 1 is mapped to db3", "record has db2", KEY, "nodeShards", "restart HoraeDB there"],
    ),
    "another shard is mapped twice": (lambda w: w.view.append((1, w.nodes["db3"].name)), ["shard 1 is mapped 2 times"]),
    "another node has it": (
        lambda w: w.nodes["db2"].shards.update({0: "Ready"}),
        ["data node db2", "serves shard 0", "restart HoraeDB on db2"],
    ),
    "dynamic, and nothing tells that it was static": (
        lambda w: (w.entry.update(TopologyType="dynamic"), w.kv.clear()),
        ["dynamic, the inventory has static", "horaemeta_topology_type"],
    ),
    "dynamic by the record as well": (
        lambda w: (w.entry.update(TopologyType="dynamic"), w.remember(topology_type="dynamic")),
        ["dynamic, the inventory has static"],
    ),
}


@pytest.mark.parametrize("name", REFUSED)
def test_an_unsafe_repair_is_refused_and_changes_nothing(world: RepairWorld, name: str) -> None:
    """Every refusal must come before the topology type is changed."""
    arrange, words = REFUSED[name]
    world.forget("db1")
    arrange(world)
    refusals = " ".join(plan(world).refusals)
    assert [word for word in words if word not in refusals] == []
    with pytest.raises(NotRestored) as refused:
        restore(world)
    assert [word for word in words if word not in str(refused.value)] == []
    assert world.topology_types == [] and world.transfers == []


def test_a_stopped_member_causes_no_refusal_if_no_shard_is_lost(world: RepairWorld) -> None:
    """A repair with nothing to do must not fail for other problems. The health check after it reports them."""
    world.members["meta3"].stop()
    assert plan(world).refusals == ()


# The operator's assignment.


def test_an_assignment_file_replaces_a_missing_record(world: RepairWorld) -> None:
    world.kv.clear()
    world.forget("db1")
    shards = repair_plan.given(world.topology, {"0": "db1", "3": "192.0.2.21:%d" % world.nodes["db1"].grpc_port, "6": "db1"})
    assert plan(world, shards).lost == OF_DB1 and plan(world, shards).refusals == ()


def test_the_json_of_the_record_is_accepted_as_an_assignment_file(world: RepairWorld) -> None:
    """A record that was saved from etcd or from a snapshot must be usable unchanged."""
    assert repair_plan.given(world.topology, json.loads(world.kv[KEY][0])) == world.home


def test_an_assignment_file_overrides_the_record(world: RepairWorld) -> None:
    """Otherwise a wrong record couldn't be corrected."""
    world.remember(shards={**world.home, 0: world.nodes["db2"].name})
    world.forget("db1")
    assert plan(world).lost[0] == "db2"
    assert plan(world, {0: world.nodes["db1"].name}).lost == OF_DB1


def test_an_assignment_file_cannot_take_a_ready_shard_from_its_node(world: RepairWorld) -> None:
    world.forget("db1", serving=True)
    assert "data node db1" in plan(world, {0: world.nodes["db2"].name}).refusals[0]


@pytest.mark.parametrize(
    ("raw", "words"),
    [
        ({"8": "db1"}, "shard 8"),
        ({"one": "db1"}, "shard one"),
        ({"0": "db9"}, "shard 0 to db9"),
        ({"version": 1, "shards": 3}, "has no shards"),
    ],
)
def test_an_invalid_assignment_file_is_refused(world: RepairWorld, raw: dict[str, Any], words: str) -> None:
    """HoraeMeta reports success for any request, so a mistake in the file must not reach it."""
    with pytest.raises(ValueError, match="the assignment") as refused:
        repair_plan.given(world.topology, raw)
    assert words in str(refused.value)


# Execution.


@pytest.mark.parametrize("hosts", [("db1",), ("db2", "db3"), ("db1", "db2", "db3")])
def test_lost_shards_are_restored_to_their_nodes(world: RepairWorld, hosts: tuple[str, ...]) -> None:
    """The topology type is dynamic during the repair and static again afterwards."""
    lost = world.forget(*hosts)
    restored = restore(world)
    assert world.whole and sorted(restored.shards) == sorted(lost) and restored.notes == ()
    assert set(world.transfers) == {(shard, "", world.home[shard]) for shard in lost}
    assert world.topology_types[0] == "dynamic" and set(world.topology_types[1:]) == {"static"}
    assert world.moves == []


def test_nothing_is_changed_if_no_shard_is_lost(world: RepairWorld) -> None:
    assert restore(world).shards == {}
    assert (world.topology_types, world.transfers) == ([], [])


def test_a_repair_is_refused_until_the_required_nodes_are_restarted(world: RepairWorld) -> None:
    """The shard map would never follow a request for a shard that its node hasn't released."""
    world.forget("db1", "db2", "db3", serving=True)
    with pytest.raises(NotRestored, match="HoraeDB on db1, db2, db3 must be restarted"):
        restore(world)
    assert world.topology_types == []
    for host in plan(world).restart:
        world.restart(host)
    restore(world)
    assert world.whole


@pytest.mark.parametrize("lies", [1, 5, 17])
def test_a_transfer_that_reports_success_without_effect_is_retried(world: RepairWorld, lies: int) -> None:
    world.forget("db1", "db2")
    world.lies = lies
    restore(world)
    assert world.whole


def test_a_slowly_opening_shard_is_awaited_without_a_second_transfer(world: RepairWorld) -> None:
    """A shard with a long log opens slowly. That is neither a lost request nor a restored shard."""
    world.forget("db1")
    world.opens_as, world.opening_is_reported = "Opening", False
    polls = itertools.count()

    def later(_call: object) -> None:
        if world.transfers and next(polls) > 40:
            world.nodes["db1"].shards.update(dict.fromkeys(world.nodes["db1"].shards, "Ready"))

    world.before_answer = later
    restore(world)
    assert len(world.transfers) == 3


def test_a_repair_that_times_out_leaves_the_cluster_static(world: RepairWorld) -> None:
    world.forget("db1")
    world.lies = 1000
    with pytest.raises(NotRestored, match=r"after \d+ s: shard 0 .* db1"):
        restore(world, timeout=0.3)
    assert (world.entry["TopologyType"], world.scheduler) == ("static", "static")


def test_a_repair_without_progress_fails_early(world: RepairWorld, monkeypatch: pytest.MonkeyPatch) -> None:
    """The dynamic window must not stay open for the whole timeout if nothing happens in it."""
    monkeypatch.setattr(reopening, "SLACK", -29.7)  # of the lock's 30 s
    world.forget("db1")
    world.lies = 1000
    with pytest.raises(NotRestored, match="no progress"):
        restore(world, timeout=60)
    assert world.entry["TopologyType"] == "static"


def test_a_node_that_restarts_during_the_window_gets_its_shards_back(world: RepairWorld) -> None:
    """A node's first heartbeat during the window unmaps its shards, so the repair must watch more than the initially lost shards."""
    world.forget("db1")
    world.hooks[TRANSFER] = lambda: world.restart("db2")
    restore(world)
    assert world.whole


@pytest.mark.parametrize("told", [True, False])
@pytest.mark.parametrize("leader", ["meta2", "meta1"])
def test_a_leader_elected_during_the_window_is_deposed(world: RepairWorld, leader: str, told: bool) -> None:
    """It would run the dynamic scheduler permanently, even if the same member was re-elected."""
    world.forget("db1")
    world.lies = 1000
    world.scheduler_is_told = told
    world.hooks[TRANSFER] = lambda: world.elect(leader)
    with pytest.raises(NotRestored, match="leader changed") as failed:
        restore(world)
    assert "static scheduler" in str(failed.value)
    assert (world.entry["TopologyType"], world.scheduler) == ("static", "static")
    assert len(world.moves) == 1
    world.lies = 0
    restore(world)
    assert world.whole


def test_a_leader_elected_as_the_last_shard_opens_is_also_deposed(world: RepairWorld) -> None:
    """The leader must be watched even after all shards are back."""
    world.forget("db1")

    def elected() -> None:
        world.nodes["db1"].shards.update(dict.fromkeys(OF_DB1, "Ready"))
        world.heartbeats()
        world.elect("meta2")
        world.hooks[UPDATE] = lambda: None

    world.hooks[TRANSFER] = elected
    with pytest.raises(NotRestored):
        restore(world)
    assert world.scheduler == "static" and plan(world).refusals == ()


def test_a_dynamic_leader_without_a_successor_is_reported_to_the_operator(world: RepairWorld, monkeypatch: pytest.MonkeyPatch) -> None:
    """The dynamic scheduler must not keep running unnoticed."""
    monkeypatch.setattr(repair_execute.transfer, "TIMEOUT", 0.5)
    world.forget("db1")

    def alone() -> None:
        world.elect("meta2")
        world.members["meta1"].applied = world.members["meta3"].applied = 10

    world.hooks[TRANSFER] = alone
    with pytest.raises(NotRestored, match="static.*dynamic scheduler.*moved"):
        restore(world)
    assert world.entry["TopologyType"] == "static"


def test_a_single_member_restarted_during_the_window_needs_another_restart(worlds: Callable[..., RepairWorld]) -> None:
    """Only the operator can restart it, so the error includes the command."""
    world = worlds(members=1)
    world.remember()
    world.forget("db1")
    world.hooks[TRANSFER] = lambda: world.elect("meta1")
    with pytest.raises(NotRestored, match="systemctl restart horaemeta"):
        restore(world)
    assert world.entry["TopologyType"] == "static"


@pytest.mark.parametrize("how", ["refused", "ignored"])
def test_resetting_the_topology_type_is_retried_until_it_takes_effect(world: RepairWorld, how: str) -> None:
    """One failed or ignored request must not leave the cluster dynamic."""
    world.forget("db1")
    setattr(world, how, 3)
    restore(world)
    assert world.whole


def test_a_failure_to_reset_the_topology_type_is_reported(world: RepairWorld) -> None:
    world.forget("db1")
    world.refused = 10000
    with pytest.raises(NotRestored, match="dynamic.*horaedb.cluster.repair"):
        restore(world)
    world.refused = 0
    restore(world)
    assert world.whole


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT, signal.SIGHUP])
@pytest.mark.parametrize("path", [UPDATE, TRANSFER])
def test_a_signal_ends_the_window_but_the_topology_type_is_reset(world: RepairWorld, path: str, number: signal.Signals) -> None:
    """A stopped playbook must not leave the cluster dynamic."""
    world.forget("db1")
    world.lies = 1000
    before = signal.getsignal(number)

    def twice() -> None:
        # The second signal arrives during the reset, before the reset has taken effect.
        world.refused = 2
        world.hooks[UPDATE] = lambda: os.kill(os.getpid(), number)
        os.kill(os.getpid(), number)

    world.hooks[path] = twice
    with pytest.raises(NotRestored, match="stopped by %s" % number.name):
        restore(world)
    assert world.entry["TopologyType"] == "static"
    assert signal.getsignal(number) is before


class Killed(BaseException):
    """Simulates a kill: no code of the process runs afterwards."""


@pytest.mark.parametrize("happened", ["nothing", "another leader", "another leader in the window", "opened after the last look"])
def test_a_repair_killed_anywhere_is_completed_by_the_next_one(
    world: RepairWorld, monkeypatch: pytest.MonkeyPatch, happened: str
) -> None:
    """The next repair must detect the interruption, reset the topology type and stop the dynamic scheduler."""
    call = http.Client.call
    for killed_at in itertools.count(1):
        world.heal()
        world.forget("db1")
        changes = itertools.count(1)
        dead = False

        def dying(self: Any, method: str, url: str, *args: Any) -> Any:
            """Die before or after a request that changes something. All later requests fail too, so `finally` has no effect."""
            nonlocal dead
            changing = url.endswith((UPDATE, TRANSFER, "/moveLeader")) and method != "GET"
            dead = dead or (changing and next(changes) >= killed_at)  # noqa: B023
            answer = None if dead else call(self, method, url, *args)
            dead = dead or (changing and next(changes) >= killed_at)  # noqa: B023
            if dead:
                raise Killed
            return answer

        monkeypatch.setattr(http.Client, "call", dying)
        if happened == "another leader in the window":
            world.hooks[TRANSFER] = lambda: world.elect("meta2")
        with contextlib.suppress(Killed, NotRestored):
            restore(world)
        world.hooks.clear()
        monkeypatch.setattr(http.Client, "call", call)
        if not dead:
            break
        if happened == "another leader":
            world.elect("meta3")
        if happened == "opened after the last look":
            world.nodes["db1"].shards.update(dict.fromkeys(OF_DB1, "Ready"))
        next_repair = Repair(world.topology, timeout=5.0, request_timeout=1.0)
        next_repair.end_cut_off()
        for host in next_repair.plan()[1].restart:
            world.restart(host)
        next_repair.restore()
        assert world.whole, "killed at %d" % killed_at
    # Set dynamic, three transfers, set static: two kill points each.
    assert killed_at > 10


def test_an_interrupted_repair_is_reported_and_ended_before_any_refusal(world: RepairWorld) -> None:
    """The topology type must be reset even if another problem prevents the repair."""
    world.forget("db1")
    world.entry["TopologyType"] = "dynamic"
    muted(world, "db1")
    planned = plan(world)
    assert planned.dynamic_left and "interrupted" in planned.lines(world.topology)[0]
    with pytest.raises(NotRestored, match="HoraeDB on db1 first"):
        restore(world)
    assert (world.entry["TopologyType"], world.scheduler) == ("static", "static")


def test_a_dynamic_scheduler_left_by_an_interrupted_repair_is_stopped(world: RepairWorld) -> None:
    """The topology type can be static again while the leader still runs the dynamic scheduler."""
    world.scheduler = "dynamic"
    next_repair = Repair(world.topology, request_timeout=1.0)
    assert next_repair.plan()[1].dynamic_left and next_repair.end_cut_off()
    assert world.whole and world.moves == [("meta1", "meta2")]
    assert not next_repair.plan()[1].pending


def test_a_dynamic_scheduler_that_is_detected_late_fails_the_repair(world: RepairWorld, monkeypatch: pytest.MonkeyPatch) -> None:
    """If HoraeMeta was briefly unreachable, the repair must not succeed while shards keep moving away from their data."""
    world.scheduler = "dynamic"
    monkeypatch.setattr(Repair, "end_cut_off", lambda _repair: False)
    with pytest.raises(NotRestored, match="left the topology type dynamic"):
        restore(world)


def test_a_leader_with_an_unknown_scheduler_is_deposed_after_an_interrupted_repair(world: RepairWorld) -> None:
    """A leader that doesn't report its scheduler may be running the dynamic scheduler."""
    world.forget("db1")
    world.entry["TopologyType"] = "dynamic"
    world.elect("meta2")
    world.scheduler_is_told = False
    restore(world)
    assert world.whole


def test_an_interrupted_repair_without_a_record_completes_with_the_assignment_file(world: RepairWorld) -> None:
    """The file, like a record, shows that the cluster was static."""
    world.kv.clear()
    world.forget("db1")
    world.entry["TopologyType"] = "dynamic"
    restore(world, given=dict.fromkeys(OF_DB1, world.nodes["db1"].name))
    assert world.whole


@pytest.mark.parametrize(
    ("holder", "left", "words"),
    [
        ("db1", 8, "locked by the former process on db1"),
        ("db1", 0, "locked by the former process on db1"),
        ("db2", 25, "locked by 192.0.2.22"),
    ],
)
def test_a_shard_is_skipped_while_its_lock_cannot_be_taken(world: RepairWorld, holder: str, left: int, words: str) -> None:
    """A node panics if it takes back the lock of its former process shortly before the lock expires."""
    world.forget("db1")
    world.hold_lock(0, holder, left)
    with pytest.raises(NotRestored, match=words):
        restore(world, timeout=0.3)
    assert {shard for shard, _old, _new in world.transfers} == {3, 6}
    world.kv = {key: value for key, value in world.kv.items() if key == KEY}
    restore(world)
    assert world.whole


def test_planning_waits_until_the_leader_has_loaded_its_clusters(world: RepairWorld) -> None:
    """A leader lists no clusters until it has loaded them, for example after the reboot of the only member's host."""
    clusters = list(world.clusters)
    world.clusters.clear()
    timer = threading.Timer(0.5, lambda: world.clusters.extend(clusters))
    timer.start()
    _observation, planned = Repair(world.topology, request_timeout=1.0).plan()
    timer.join()
    assert planned.refusals == () and not planned.pending and "db1" in (planned.kept or {})


def test_a_lock_with_time_left_is_taken_back(world: RepairWorld) -> None:
    """Otherwise every repair would wait for the locks to expire."""
    world.forget("db1")
    world.hold_lock(0, "db1", 25)
    restore(world)
    assert world.whole


# Dynamic topology.


def test_a_lost_dynamic_shard_map_is_repaired_by_a_leadership_move(worlds: Callable[..., RepairWorld]) -> None:
    world = worlds(topology_type="dynamic")
    world.view = []
    planned = plan(world)
    assert len(planned.lost) == 8 and planned.restart == () and planned.refusals == ()
    assert "the leadership is moved" in planned.lines(world.topology)[0]
    restored = restore(world)
    assert "meta1 handed its leadership to meta2" in restored.notes[0]
    assert dict(world.view) == world.home and world.topology_types == [] and world.transfers == []


def test_shards_without_a_node_are_left_to_the_dynamic_scheduler(worlds: Callable[..., RepairWorld]) -> None:
    """A repair must not disturb a running failover."""
    world = worlds(topology_type="dynamic")
    world.forget("db1")
    assert not plan(world).pending


def test_a_lost_shard_map_is_refused_if_no_member_can_take_over(worlds: Callable[..., RepairWorld]) -> None:
    """With a single member, the refusal names the restart that has the same effect."""
    alone = worlds(topology_type="dynamic", members=1)
    alone.view = []
    assert "systemctl restart horaemeta" in plan(alone).refusals[0]
    lagging = worlds(topology_type="dynamic")
    lagging.view = []
    lagging.members["meta2"].applied = lagging.members["meta3"].applied = 1
    assert "no other member can take over" in plan(lagging).refusals[0]


def test_a_static_cluster_under_a_dynamic_inventory_is_refused(worlds: Callable[..., RepairWorld]) -> None:
    """The cluster's actual topology type takes precedence over the inventory's."""
    world = worlds(topology_type="dynamic")
    world.view = []
    world.entry["TopologyType"] = "static"
    assert "horaemeta_topology_type" in plan(world).refusals[0]


# The plays.


def test_a_repair_is_planned_on_one_host_and_only_if_needed() -> None:
    """A run without forgotten shards skips the repair. horaedb_repair: false disables it, except in repair.yml."""
    repair_hosts = FilterModule().filters()["repair_hosts"]
    hosts = ["meta1", "meta2", "db1", "db2"]
    lost = {host: {"preflight_result": {"topology": {"x": 1}, "lost": [0]}} for host in hosts[1:]}
    whole = {host: {"preflight_result": {"topology": {"x": 1}, "lost": []}} for host in hosts[1:]}
    forbidden = {host: {**values, "horaedb_repair": "false"} for host, values in lost.items()}
    assert [repair_hosts(hosts, vars_) for vars_ in ({}, whole, lost, forbidden)] == [[], [], ["meta2"], []]
    # If the cluster is down, it isn't known yet whether shards are lost.
    down = {"meta2": {"preflight_result": {"lost": [], "lives": False, "topology": {"topology_type": "static"}}}, "db1": {"preflight_result": {"lost": []}}}
    fresh, held = ({**down, "db1": {**down["db1"], "preflight_host": {"state": {"node_holds": holds}}}} for holds in (False, True))
    assert [repair_hosts(["meta2", "db1"], vars_) for vars_ in (fresh, held)] == [[], ["meta2"]]
    assert repair_hosts(hosts, whole, True) == repair_hosts(hosts, forbidden, "true") == ["meta2"]


# Evidence on the disks.


def test_shards_are_detected_from_the_files_of_the_simulator(tmp_path: pathlib.Path) -> None:
    """Empty directories, empty files and names that aren't shard numbers don't count."""
    for path in ("wal/0/1.log", "manifest/3/2.json", "wal/4/empty", "wal/x1/9.log", "wal/007/9.log"):
        (tmp_path / path).parent.mkdir(parents=True)
        (tmp_path / path).write_text("" if path.endswith("empty") else "x")
    (tmp_path / "wal/5").mkdir()
    (tmp_path / "wal/6").write_text("a file")
    assert disk_shards.on_disk(str(tmp_path)) == {0: [str(tmp_path / "wal/0")], 3: [str(tmp_path / "manifest/3")]}


def test_empty_first_wal_segments_of_the_real_daemon_do_not_count(tmp_path: pathlib.Path) -> None:
    """A shard that was only opened has a full-length segment without records."""
    header, record = b"\0HoraeDBWAL", b"\0\x12\x34\x56\x78" + b"\0" * 12 + b"\x01"
    for shard, name, content in ((0, "seg_0", header + record), (1, "seg_0", header), (2, "seg_1", header)):
        (tmp_path / "wal" / str(shard)).mkdir(parents=True)
        (tmp_path / "wal" / str(shard) / name).write_bytes(content.ljust(100000, b"\0"))
    assert sorted(disk_shards.on_disk(str(tmp_path))) == [0, 2]


DISKS = {"db1": [0, 3, 6], "db2": [1, 4, 7], "db3": [2, 5]}

PROPOSED: dict[str, tuple[Callable[[RepairWorld], object], dict[str, list[int]], bool, list[str]]] = {
    "each shard on one disk": (lambda _w: None, DISKS, True, ["shard 0: only db1"]),
    "no disk was looked at": (lambda _w: None, {}, False, ["shard 0: it has 1 tables"]),
    "one disk wasn't looked at": (lambda _w: None, {"db1": [0, 3, 6], "db2": [1, 4, 7]}, False, ["disks of db3"]),
    "one shard on two disks": (lambda _w: None, {**DISKS, "db2": [0, 1, 4, 7]}, False, ["shard 0: several hosts"]),
    "a mapped shard on another disk": (lambda _w: None, {**DISKS, "db1": [0, 1, 3, 6]}, False, ["shard 1 is mapped to db2", "were moved"]),
    "files of another cluster": (lambda _w: None, {**DISKS, "db1": [0, 3, 6, 9]}, False, ["files of shard 9", "only 8 shards"]),
    "a shard without tables": (lambda w: w.tables.update({3: 0}), {**DISKS, "db1": [0, 6]}, True, ["shard 3: it has no tables"]),
    "a node serves them": (
        lambda w: w.nodes["db1"].shards.update(dict.fromkeys((0, 3, 6), "Ready")),
        {},
        True,
        ["shard 0: data node db1 reports"],
    ),
    "two nodes say so": (
        lambda w: [w.nodes[host].shards.update({0: "Ready"}) for host in ("db1", "db2")],
        DISKS,
        False,
        ["shard 0: several data nodes"],
    ),
}


@pytest.mark.parametrize("name", PROPOSED)
def test_a_proposal_reports_its_certainty_and_its_reasons(world: RepairWorld, name: str) -> None:
    arrange, disks, sure, words = PROPOSED[name]
    world.forget("db1")
    arrange(world)
    topology = world.topology
    observation = observe(topology, 1.0)
    assert set(disk_shards.tables(topology, observation, (3, 6), 1.0)) == {3, 6}, "and not shard 0, for which HoraeMeta answers always"
    table_counts = disk_shards.tables(topology, observation, (0, 3, 6), 1.0)
    proposal = disk_shards.propose(topology, observation, (0, 3, 6), disks, table_counts)
    assert proposal.sure == sure
    assert [word for word in words if not any(word in why for why in proposal.why)] == []
    if sure:
        assert {shard: host for shard, host in proposal.shards.items() if shard != 3} == {0: "db1", 6: "db1"}


def test_a_shard_without_files_or_table_count_makes_the_proposal_unsure(world: RepairWorld) -> None:
    """A shard must not go to an arbitrary node if it is unknown whether it has data."""
    world.forget("db1")
    proposal = disk_shards.propose(world.topology, observe(world.topology, 1.0), (0, 3, 6), {**DISKS, "db1": [0, 6]})
    assert not proposal.sure and 3 not in proposal.shards


# The modules.


@pytest.fixture
def run(capsys: pytest.CaptureFixture[str], world: RepairWorld) -> Callable[..., dict[str, Any]]:
    def execute(check: bool = False, module: Any = shard_assignment, **options: Any) -> dict[str, Any]:
        common = {"topology": world.topology.to_dict(), "request_timeout": 1.0} if module is shard_assignment else {}
        with patch_module_args({**common, "_ansible_check_mode": check, **options}), pytest.raises(SystemExit) as ended:
            module.main()
        result: dict[str, Any] = json.loads(capsys.readouterr().out)
        assert bool(result.get("failed")) == bool(ended.value.code)
        return result

    return execute


def test_the_default_state_reports_the_plan_and_changes_nothing(world: RepairWorld, run: Callable[..., dict[str, Any]]) -> None:
    """It succeeds even if a repair would be refused."""
    world.forget("db1", serving=True)
    world.members["meta3"].stop()
    result = run()
    assert result["lost"] == {"0": "db1", "3": "db1", "6": "db1"} and result["restart"] == ["db1"]
    assert result["kept"]["db2"] == [1, 4, 7] and result["pending"] and not result["changed"]
    assert "meta3" in result["refusals"][0] and result["proposal"] is None
    assert any("refused: not all members are healthy" in line for line in result["plan"])
    assert {call.method for call in world.calls} <= {"GET", "POST"} and world.transfers == []


@pytest.mark.parametrize("check", [True, False])
def test_state_restored_repairs_once_and_shows_a_diff(world: RepairWorld, run: Callable[..., dict[str, Any]], check: bool) -> None:
    """Check mode must change nothing and report the same result as a real run."""
    world.forget("db1")
    before = list(world.view)
    result = run(check, state="restored")
    assert result["changed"] and result["restored"] == {"0": "db1", "3": "db1", "6": "db1"}
    assert "shard 0" not in result["diff"]["before"] and "shard 0: 192.0.2.21" in result["diff"]["after"]
    assert result["diff"]["after"].startswith("topology type: static\nshard 0")
    assert world.view == before if check else world.whole
    assert check == (world.topology_types == [])
    if not check:
        again = run(state="restored")
        assert (again["changed"], again["restored"]) == (False, {})


@pytest.mark.parametrize("check", [True, False])
def test_state_static_only_resets_the_topology_type(world: RepairWorld, run: Callable[..., dict[str, Any]], check: bool) -> None:
    """The topology type can be reset without a repair."""
    world.forget("db1")
    assert not run(check, state="static")["changed"]
    world.entry["TopologyType"] = "dynamic"
    result = run(check, state="static")
    assert result["changed"] and result["dynamic_left"]
    assert result["diff"]["before"].startswith("topology type: dynamic") and result["diff"]["after"].startswith("topology type: static")
    assert world.entry["TopologyType"] == ("dynamic" if check else "static")
    assert world.transfers == []


def test_refusals_and_invalid_options_fail_the_module_with_a_message(world: RepairWorld, run: Callable[..., dict[str, Any]]) -> None:
    world.forget("db1")
    world.kv.clear()
    for check in (True, False):
        assert "-e horaedb_assignment_file" in run(check, state="restored")["msg"]
    assert "shard 8" in run(shards={"8": "db1"})["msg"]
    assert "option evidence" in run(evidence={"db1": "all"})["msg"]


def test_evidence_is_used_only_when_it_is_sure_and_accepted(world: RepairWorld, run: Callable[..., dict[str, Any]]) -> None:
    world.kv.clear()
    world.forget("db1")
    for options in ({"evidence": DISKS}, {"evidence": {"db1": [0, 3, 6]}, "from_evidence": True}):
        assert run(state="restored", **options)["failed"]
    assert world.topology_types == []
    result = run(state="planned", evidence=DISKS)
    assert result["unplaced"] == [0, 3, 6] and result["proposal"]["sure"] and "proposal (sure):" in result["plan"]
    assert run(state="restored", evidence=DISKS, from_evidence=True)["restored"] == {"0": "db1", "3": "db1", "6": "db1"}
    assert world.whole


@pytest.mark.parametrize("check", [True, False])
def test_an_assignment_file_that_contradicts_the_disks_is_refused(world: RepairWorld, run: Callable[..., dict[str, Any]], check: bool) -> None:
    """A wrong horaedb_assignment_file would open a shard on a node without its tables, and HoraeMeta would then forget them."""
    world.kv.clear()
    world.forget("db1")
    wrong = {"shards": {"0": "db2", "3": "db1", "6": "db1"}, "evidence": DISKS}
    assert "shard 0 are on db1" in "".join(run(**wrong)["refusals"])
    refused = run(check, state="restored", **wrong)
    assert refused["failed"] and "shard 0 are on db1" in refused["msg"] and world.transfers == []
    # Neither an uninspected disk nor files on two disks contradict the file.
    for evidence in ({"db1": [0, 3, 6]}, {"db1": [0, 3, 6], "db2": [0]}):
        assert run(shards=wrong["shards"], evidence=evidence)["refusals"] == []


def test_shard_evidence_lists_the_shards_on_disk_or_reports_the_error(world: RepairWorld, run: Callable[..., dict[str, Any]], tmp_path: pathlib.Path) -> None:
    """It must read the host's WAL directory, and must not treat an unreadable directory as empty."""
    (tmp_path / "wal" / "3").mkdir(parents=True)
    (tmp_path / "wal" / "3" / "1.log").write_text("x")
    topology = world.topology.to_dict()
    for node in topology["nodes"]:
        node["wal_dir"] = str(tmp_path)
    topology["nodes"][1]["wal"] = "Kafka"
    assert run(module=shard_evidence, topology=topology, host="db1")["shards"] == [3]
    assert run(module=shard_evidence, paths=[str(tmp_path)])["found"] == {"3": [str(tmp_path / "wal" / "3")]}
    assert "db2 has the type Kafka" in run(module=shard_evidence, topology=topology, host="db2")["msg"]
    assert "no data node" in run(module=shard_evidence, topology=topology, host="meta1")["msg"]
    missing = run(module=shard_evidence, paths=["%s/none" % tmp_path])
    assert "no data directory %s/none" % tmp_path in missing["msg"] and missing["kind"] == "disk.empty"
    # An unreadable path must not count as empty: replace_disk.yml gives up the data that it doesn't find.
    (tmp_path / "file").write_text("")
    assert run(module=shard_evidence, paths=["%s/file" % tmp_path])["kind"] == "disk.unreadable"


def test_an_unreadable_log_directory_is_an_error(tmp_path: pathlib.Path) -> None:
    """If one log has its own disk and that disk fails, the node must not look as if it had no data."""
    (tmp_path / "manifest").symlink_to("manifest")
    with pytest.raises(disk_shards.DiskUnreadable, match="manifest: Too many levels"):
        disk_shards.on_disk(str(tmp_path))


def test_a_shard_directory_that_vanishes_during_the_scan_is_an_error(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    """Data must not be given up because a node or a person moved something on the disk at that moment."""
    (tmp_path / "wal" / "3").mkdir(parents=True)
    listdir = os.listdir

    def vanishing(path: str) -> list[str]:
        if path.endswith("/3"):
            os.rmdir(path)
        return listdir(path)

    monkeypatch.setattr(os, "listdir", vanishing)
    with pytest.raises(disk_shards.DiskUnreadable, match="wal/3: No such file"):
        disk_shards.on_disk(str(tmp_path))


def test_an_assignment_file_works_despite_an_unreadable_record(world: RepairWorld) -> None:
    world.forget("db1")
    world.kv[KEY] = ("{", 7)
    shards = dict.fromkeys(OF_DB1, world.nodes["db1"].name)
    assert plan(world, shards).lost == OF_DB1 and plan(world, shards).refusals == ()
