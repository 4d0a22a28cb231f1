"""What Ansible was told to run on, against what has changed."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import run_rules

from tests.unit.helpers.model_inventory import good
from tests.unit.plugin_utils.preflight.live_cases import states


@pytest.mark.parametrize("change", [{"former_http_port": 5441}, {"former_name": "192.0.2.21:8832"}, {}], ids=str)
def test_who_asks_a_daemon_is_not_left_out_of_its_change(change: dict[str, object]) -> None:
    """Breaks when `move.yml --limit db1` leaves the keepers with a node that they no longer find."""
    topology = good()
    moved = replace(topology, nodes=(replace(topology.nodes[0], **change), *topology.nodes[1:]))  # type: ignore[arg-type]
    assert [(finding.rule, finding.hosts) for finding in run_rules.limit(moved, states("db1"))] == ([("run.limit", ("db1",))] if change else [])
    assert run_rules.limit(moved, states()) == []


def test_a_restore_that_was_cut_off_is_told() -> None:
    """Breaks when a cluster runs on with restored metadata, and new tables get the rows of lost ones."""
    looked = states("meta1", "meta2", "db1")
    assert run_rules.restored(looked) == []
    [found] = run_rules.restored({**looked, "meta2": replace(looked["meta2"], restored=True)})
    assert (found.rule, found.hosts, found.severity) == ("run.restored", ("meta2",), "warning")
    assert "horaedb.cluster.repair" in found.change
