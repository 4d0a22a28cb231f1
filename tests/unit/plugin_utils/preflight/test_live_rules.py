"""Compare the inventory with a running cluster and the hosts' disks. Each case expects specific rules, hosts and words."""

from __future__ import annotations

from collections import defaultdict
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
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.live_rules import away, expected, may_end, outdated_findings

from tests.unit.helpers.model_inventory import Case, check, good
from tests.unit.plugin_utils.preflight.live_cases import ACCEPTED, CASES
from tests.unit.plugin_utils.preflight.live_cluster import (
    RUNNING_CONFIGS,
    LiveCase,
    States,
    all_down,
    running_cluster,
    state,
    states,
    with_cluster,
)


@pytest.mark.parametrize("case", CASES, ids=str)
def test_a_conflict_with_the_cluster_gets_the_expected_findings(case: LiveCase) -> None:
    findings = case.findings()
    check(findings, case.found, case.words)
    # left_behind is the only warning among these rules.
    assert errors(findings) == [finding for finding in findings if finding.rule not in (running_rules.left_behind.id, "live.shard-move")]


@pytest.mark.parametrize("case", ACCEPTED, ids=str)
def test_an_inventory_compatible_with_the_cluster_has_no_findings(case: LiveCase) -> None:
    assert [finding.sentence() for finding in case.findings()] == []


def test_changing_the_storage_type_requires_a_new_cluster() -> None:
    """The message must not recommend move.yml, which refuses the change with the same message."""
    case = next(candidate for candidate in CASES if {"live.data-place", "live.topology-type"} <= set(candidate.found))
    [message] = [finding.sentence() for finding in case.findings() if finding.rule == running_rules.data_place.id]
    assert "needs a new cluster" in message and "horaedb.cluster.move" not in message


def test_a_stopped_cluster_starts_without_the_member_that_lost_its_disk() -> None:
    """Both recommended steps must be accepted: the start without the member, and its replacement afterwards."""
    [case] = [case for case in CASES if case.name.startswith("stopped cluster, one empty member")]
    remaining = {host: host_state for host, host_state in case.states.items() if host != "meta3"}
    topology = good()
    down = case.transform(running_cluster())
    assert model_rules.findings(registry.RUNNING, topology, down, remaining) == []
    assert run_rules.limit(topology, remaining) == [] and away(topology, ["meta1", "meta2", "meta3"], list(remaining)) == ["meta3"]
    findings = model_rules.findings(registry.RUNNING, topology, running_cluster(), case.states)
    assert [finding.rule for finding in findings] == ["live.member-empty"] and expected(findings, topology, running_cluster(), ["meta3"]) == []


def test_findings_are_unchanged_after_a_json_round_trip_of_the_observation() -> None:
    for case in CASES:

        def round_trip(observation: Observation, transform: Callable[[Observation], Observation] = case.transform) -> Observation:
            return Observation.from_dict(transform(observation).to_dict())

        assert replace(case, transform=round_trip).findings() == case.findings()


def test_both_daemons_on_one_host_are_not_two_machines() -> None:
    """A host in both groups has a single state, so nothing is reported twice."""
    hosts = {"one": {"ansible_host": "192.0.2.10"}}
    built = Case("standalone", {}, start=(hosts, hosts)).built()
    down = Observation((), ())
    assert model_rules.findings(registry.RUNNING, built.topology, down, {"one": state("one", member_holds=False)}) == []
    findings = model_rules.findings(registry.RUNNING, built.topology, down, {"one": state("one", member_holds=False, node_holds=True)})
    check(findings, {"data.members-empty": {"one"}}, ["one"])


def test_a_port_still_used_by_the_other_daemon_is_refused() -> None:
    """HoraeMeta is restarted first and would find its new port in use. Unchanged ports get no finding."""
    hosts, runs = {"one": {"ansible_host": "192.0.2.10"}}, {**RUNNING_CONFIGS["meta1"], **RUNNING_CONFIGS["db1"]}
    changes = {"one": {"horaemeta_http_port": 5440, "horaedb_http_port": 5441}}
    built = Case("standalone", {}, start=(hosts, hosts), members=changes, nodes=changes).built()
    findings = running_rules.taken_port(built.topology, running_cluster(), {"one": state("one", runs=runs)})
    check(findings, {"live.ports": {"one"}}, ["horaemeta_http_port is 5440", "Change horaedb_http_port first"])
    assert len(findings) == 1


@pytest.mark.parametrize(
    ("by_hand", "run_hosts", "ended"), [(False, ["db1", "db2"], ["db1", "db2"]), (True, ["db1", "db2"], ["db1"]), (True, ["db2"], ["db2"])]
)
def test_a_manual_downtime_ends_only_in_a_run_for_that_node(by_hand: bool, run_hosts: list[str], ended: list[str]) -> None:
    """move.yml or a nightly backup must not start a data node whose disk is being replaced. An interrupted run must still be repeatable."""
    observation = with_cluster(downtimes={"db2": Downtime("2026-11-24T10:00:00Z", "ann", by_hand)})(running_cluster())
    assert may_end(good(), observation, run_hosts, run_hosts) == ended


def test_an_empty_directory_of_a_healthy_member_is_checked_again() -> None:
    """An interrupted run may start a member between the host check and the cluster check. That member hasn't lost its disk."""
    [case] = [case for case in CASES if case.name == "a member of a running cluster lost its disk"]
    findings = case.findings()
    observation = case.transform(running_cluster())
    assert [finding.hosts for finding in outdated_findings(findings, observation)] == [("meta2",)]
    member_down = replace(observation, members=tuple(replace(member, etcd_healthy=member.host != "meta2") for member in observation.members))
    assert outdated_findings(findings, member_down) == []
    assert outdated_findings([replace(finding, rule="live.member-added") for finding in findings], observation) == []


def test_only_excluded_members_that_are_down_are_not_waited_for() -> None:
    """A run must be able to exclude a dead host. A run on a single data node must not take it out of service while a member is missing."""
    topology = good()
    assert away(topology, ["meta2", "db3"], ["meta1", "meta3", "db1", "db2"]) == ["meta2"]
    assert away(topology, ["meta2"], ["db2"]) == []
    assert away(topology, ["meta2"], ["meta1", "meta2", "meta3", "db1"]) == []


UNVERIFIED = states(member_used=False, node_holds=False)
NO_RECORD = with_cluster(record=None)


@pytest.mark.parametrize(
    ("transform", "hosts", "starts_over"),
    [
        (NO_RECORD, UNVERIFIED, True),
        # Without a quorum the record can't be read, so etcd's files decide.
        (all_down, UNVERIFIED, True),
        (with_cluster(), UNVERIFIED, False),
        (with_cluster(record=None, record_errors=("unreadable",)), UNVERIFIED, False),
        (NO_RECORD, states(node_holds=False), False),
        (NO_RECORD, {**UNVERIFIED, "meta3": state("meta3")}, False),
        # HoraeMeta is empty, but a data node has data from an earlier cluster.
        (NO_RECORD, {**UNVERIFIED, "db1": state("db1")}, False),
        (NO_RECORD, {host: host_state for host, host_state in UNVERIFIED.items() if host != "db3"}, False),
    ],
)
def test_only_a_cluster_that_was_never_in_use_is_recreated(transform: Callable[[Observation], Observation], hosts: States, starts_over: bool) -> None:
    """A wrong address in a first deployment must be correctable, but a cluster in use must never lose its metadata."""
    changed = Case("address", {}, members={"meta1": {"horaemeta_address": "192.0.2.99"}}).built().topology
    unused = ("downtimes", "replaced", "moved", "storage", "connections", "seen_again", "repair", "restore", "recover", "only_stops")
    args = {**{name: {} for name in unused}, "deploy": True, "start_over": True}
    verdict = cluster_check.check_cluster(changed, transform(running_cluster()), hosts, args, cluster_check.Run(list(hosts), False, 5, ""))
    assert bool(verdict.returned["start_over"]) is starts_over
    assert ("live.member-address" in [finding.rule for finding in verdict.findings]) is not starts_over
    if starts_over:
        assert verdict.returned["start_over"]["meta1"] == ["/var/lib/horaedb-shard-keeper", "/var/lib/horaemeta"]


@pytest.mark.parametrize(
    ("operation", "is_refused"),
    [({}, True), ({"repair": True}, True), ({"downtimes": ["db1"]}, True), ({"downtimes": ["db2"]}, False), ({"only_stops": True}, False), ({"replaced": ["meta1"]}, False)],
)
def test_only_its_remedies_accept_an_empty_data_node(operation, is_refused):
    hosts = {**states(), **states("db2", missing_folders={"/var/lib/horaedb/store": True})}
    verdict = cluster_check.check_cluster(good(), running_cluster(), hosts, defaultdict(dict, operation), cluster_check.Run(list(hosts), False, 5, ""))
    assert ("data.node-empty" in [finding.rule for finding in verdict.findings]) is is_refused
    assert verdict.returned["empty_nodes"] == ["db2"]
