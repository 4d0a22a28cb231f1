"""Rules about the run: hosts that --limit excludes, and an interrupted restore."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import run_rules

from tests.unit.helpers.model_inventory import good
from tests.unit.plugin_utils.preflight.live_cluster import states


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
