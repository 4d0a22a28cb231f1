"""The inventory against a living cluster and the hosts' disks: exactly these rules, hosts and words."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import errors
from ansible_collections.horaedb.cluster.plugins.module_utils.records.downtime import Downtime
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import (
    cluster_check,
    model_rules,
    registry,
    run_rules,
    running_rules,
)
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.live_rules import away, expected, may_end, overtaken

from tests.unit.helpers.model_inventory import Case, check, good
from tests.unit.plugin_utils.preflight.live_cases import ACCEPTED, CASES, RUNS, LiveCase, States, cluster, living, silent, state, states


@pytest.mark.parametrize("case", CASES, ids=str)
def test_refused(case: LiveCase) -> None:
    found = case.judged()
    check(found, case.found, case.words)
    # The only one that is said and not refused.
    assert errors(found) == [one for one in found if one.rule != running_rules.left_behind.id]


@pytest.mark.parametrize("case", ACCEPTED, ids=str)
def test_accepted(case: LiveCase) -> None:
    assert [finding.sentence() for finding in case.judged()] == []


def test_another_kind_of_storage_is_nothing_that_a_move_can_do() -> None:
    """Breaks when an operator is sent to move.yml, which refuses it with the same words."""
    case = next(one for one in CASES if {"live.data-place", "live.topology-type"} <= set(one.found))
    [said] = [finding.sentence() for finding in case.judged() if finding.rule == running_rules.data_place.id]
    assert "needs a new cluster" in said and "horaedb.cluster.move" not in said


def test_a_cluster_that_is_down_starts_without_the_member_that_lost_its_disk() -> None:
    """Breaks when what an operator is told to type is refused: the start without it, or the replacement after that."""
    [case] = [case for case in CASES if case.name.startswith("one member empty under one node")]
    there = {host: one for host, one in case.states.items() if host != "meta3"}
    topology = good()
    down = case.see(living())
    assert model_rules.findings(registry.RUNNING, topology, down, there) == []
    assert run_rules.limit(topology, there) == [] and away(topology, ["meta1", "meta2", "meta3"], list(there)) == ["meta3"]
    found = model_rules.findings(registry.RUNNING, topology, living(), case.states)
    assert [one.rule for one in found] == ["live.member-empty"] and expected(found, topology, living(), ["meta3"]) == []


def test_the_same_is_found_in_an_observation_that_came_through_json() -> None:
    for case in CASES:

        def travelled(seen: Observation, see: Callable[[Observation], Observation] = case.see) -> Observation:
            return Observation.from_dict(see(seen).to_dict())

        assert replace(case, see=travelled).judged() == case.judged()


def test_both_daemons_on_one_host_are_not_two_machines() -> None:
    """One inventory name in both groups has one state; nothing about it is said twice."""
    one = {"one": {"ansible_host": "192.0.2.10"}}
    built = Case("standalone", {}, start=(one, one)).built()
    down = Observation((), ())
    assert model_rules.findings(registry.RUNNING, built.topology, down, {"one": state("one", member_holds=False)}) == []
    lost = model_rules.findings(registry.RUNNING, built.topology, down, {"one": state("one", member_holds=False, node_holds=True)})
    check(lost, {"data.members-empty": {"one"}}, ["one"])


def test_a_port_that_the_other_daemon_of_the_host_still_has_is_not_given_away() -> None:
    """Breaks when HoraeMeta, which is restarted first, finds its new port taken; a port that both keep is nothing to refuse."""
    one, runs = {"one": {"ansible_host": "192.0.2.10"}}, {**RUNS["meta1"], **RUNS["db1"]}
    changes = {"one": {"horaemeta_http_port": 5440, "horaedb_http_port": 5441}}
    built = Case("standalone", {}, start=(one, one), members=changes, nodes=changes).built()
    found = running_rules.taken_port(built.topology, living(), {"one": state("one", runs=runs)})
    check(found, {"live.ports": {"one"}}, ["horaemeta_http_port is 5440", "Change horaedb_http_port first"])
    assert len(found) == 1


@pytest.mark.parametrize(("by_hand", "run_hosts", "ended"), [(False, ["db1", "db2"], ["db1", "db2"]), (True, ["db1", "db2"], ["db1"]), (True, ["db2"], ["db2"])])
def test_what_somebody_works_on_is_ended_by_nobody_else(by_hand: bool, run_hosts: list[str], ended: list[str]) -> None:
    """Breaks when move.yml or a nightly backup starts a data node whose disk is being exchanged, or when a run that died can't be typed again."""
    seen = cluster(downtimes={"db2": Downtime("2026-11-24T10:00:00Z", "ann", by_hand)})(living())
    assert may_end(good(), seen, run_hosts, run_hosts) == ended


def test_an_empty_directory_under_a_member_that_answers_is_looked_at_again() -> None:
    """Breaks when a member that a dead run's module started between the two looks is taken for one that lost its disk; or one that is gone for it."""
    [case] = [case for case in CASES if case.name == "a living cluster's member lost its disk"]
    found = case.judged()
    seen = case.see(living())
    assert [finding.hosts for finding in overtaken(found, seen)] == [("meta2",)]
    gone = replace(seen, members=tuple(replace(member, etcd_healthy=member.host != "meta2") for member in seen.members))
    assert overtaken(found, gone) == []
    assert overtaken([replace(finding, rule="live.member-added") for finding in found], seen) == []


def test_only_a_member_that_was_left_out_is_not_waited_for() -> None:
    """Breaks when a data node is taken out alone while a member is missing, or when a dead host can't be left out of a run."""
    topology = good()
    assert away(topology, ["meta2", "db3"], ["meta1", "meta3", "db1", "db2"]) == ["meta2"]
    assert away(topology, ["meta2"], ["db2"]) == []
    assert away(topology, ["meta2"], ["meta1", "meta2", "meta3", "db1"]) == []


UNVERIFIED = states(member_used=False, node_holds=False)
NO_RECORD = cluster(record=None)


@pytest.mark.parametrize(
    ("see", "hosts", "starts_over"),
    [
        (NO_RECORD, UNVERIFIED, True),
        # Without a quorum nobody can read the record: etcd's files decide.
        (silent, UNVERIFIED, True),
        (cluster(), UNVERIFIED, False),
        (cluster(record=None, record_errors=("unreadable",)), UNVERIFIED, False),
        (NO_RECORD, states(node_holds=False), False),
        (NO_RECORD, {**UNVERIFIED, "meta3": state("meta3")}, False),
        # An empty HoraeMeta over the data of an earlier one.
        (NO_RECORD, {**UNVERIFIED, "db1": state("db1")}, False),
        (NO_RECORD, {host: one for host, one in UNVERIFIED.items() if host != "db3"}, False),
    ],
)
def test_only_a_cluster_that_was_never_in_use_is_made_again(see: Callable[[Observation], Observation], hosts: States, starts_over: bool) -> None:
    """Breaks when a wrong address of a first deployment can't be corrected, or when a cluster in use loses its metadata."""
    changed = Case("address", {}, members={"meta1": {"horaemeta_address": "192.0.2.99"}}).built().topology
    unused = ("downtimes", "replaced", "moved", "storage", "connections", "seen_again", "repair", "restore")
    args = {**{name: {} for name in unused}, "deploy": True, "start_over": True}
    judged = cluster_check.judge(changed, see(living()), hosts, args, cluster_check.Run(list(hosts), False, 5, ""))
    assert bool(judged.returned["start_over"]) is starts_over
    assert ("live.member-address" in [finding.rule for finding in judged.findings]) is not starts_over
    if starts_over:
        assert judged.returned["start_over"]["meta1"] == ["/var/lib/horaedb-shard-keeper", "/var/lib/horaemeta"]
