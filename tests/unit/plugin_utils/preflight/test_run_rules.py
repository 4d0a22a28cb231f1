"""Rules about the run: its strategy and forks, hosts that --limit excludes, and restores."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import MemberStatus, Observation
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import run_rules

from tests.unit.helpers.model_inventory import good
from tests.unit.plugin_utils.preflight.live_cluster import states


def with_voting_members(count: int) -> Observation:
    members = tuple(MemberStatus("meta%d" % (n + 1), reachable=n < count, etcd_healthy=n < count, learner=False) for n in range(3))
    return Observation(members=members, nodes=())


@pytest.mark.parametrize("change", [{"former_http_port": 5441}, {"former_name": "192.0.2.21:8832"}, {}], ids=str)
def test_a_port_change_is_refused_if_limit_excludes_other_hosts(change: dict[str, object]) -> None:
    """After `move.yml --limit db1`, the keepers would no longer find the data node."""
    topology = good()
    moved = replace(topology, nodes=(replace(topology.nodes[0], **change), *topology.nodes[1:]))  # type: ignore[arg-type]
    assert [(finding.rule, finding.hosts) for finding in run_rules.limit(moved, states("db1"))] == ([("run.limit", ("db1",))] if change else [])
    assert run_rules.limit(moved, states()) == []


def test_an_interrupted_restore_gets_a_warning() -> None:
    """If the cluster keeps running with the restored metadata, new tables get the rows of lost tables."""
    host_states = states("meta1", "meta2", "db1")
    assert run_rules.restored(host_states) == []
    [finding] = run_rules.restored({**host_states, "meta2": replace(host_states["meta2"], restored=True)})
    assert (finding.rule, finding.hosts, finding.severity) == ("run.restored", ("meta2",), "warning")
    assert "horaedb.cluster.repair" in finding.change


@pytest.mark.parametrize(
    ("name", "refused"), [("linear", 0), ("ansible.builtin.linear", 0), ("debug", 0), ("mitogen_linear", 0), ("free", 1), ("host_pinned", 1)]
)
def test_the_free_and_host_pinned_strategies_are_refused(name: str, refused: int) -> None:
    assert [finding.rule for finding in run_rules.strategy(name)] == ["run.strategy"] * refused


@pytest.mark.parametrize(
    ("voting", "forks", "refused"),
    [(0, 1, 1), (0, 2, 0), (1, 1, 0), (3, 1, 0)],
)
def test_too_few_forks_to_start_a_quorum_are_refused(voting: int, forks: int, refused: int) -> None:
    """Members that wait for each other can't be started one after the other. A running cluster needs no extra forks."""
    findings = run_rules.forks(good(), with_voting_members(voting), forks)
    assert [finding.rule for finding in findings] == ["run.forks"] * refused
    assert not findings or "2 members have to be started at once" in findings[0].what


@pytest.mark.parametrize(("voting", "refused"), [(0, 0), (1, 0), (2, 1), (3, 1)])
def test_a_restore_needs_a_lost_quorum(voting: int, refused: int) -> None:
    """A restore would discard all changes since the snapshot in a cluster that works, or is only between two leaders."""
    findings = run_rules.restore(good(), with_voting_members(voting), ["meta1", "meta2", "meta3"])
    assert [finding.rule for finding in findings] == ["run.restore"] * refused
    assert not findings or "%d of 3 members" % voting in findings[0].what


def test_a_restore_that_excludes_a_member_is_refused() -> None:
    """Otherwise the remaining members would wait for a quorum that includes the excluded dead member."""
    [finding] = run_rules.restore(good(), Observation((), ()), ["meta2", "meta3", "db1"])
    assert finding.hosts == ("meta1",) and "Remove them from the group" in finding.change


@pytest.mark.parametrize(("hosts", "rules"), [(["db3"], ["run.join"]), (["db1"], []), (["db3", "meta1", "meta2", "meta3"], [])])
def test_a_data_node_only_joins_together_with_the_members(hosts, rules):
    assert [finding.rule for finding in run_rules.partial_join(good(), ["db3"], hosts)] == rules
