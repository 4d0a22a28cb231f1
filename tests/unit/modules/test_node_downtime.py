"""The module node_downtime."""

from __future__ import annotations

from ansible_collections.horaedb.cluster.plugins.modules import cluster_info, node_downtime

from tests.unit.modules.module_calls import run_ready


def test_a_downtime_is_recorded_shown_and_ended(run_module, etcd_world):
    topology = etcd_world.topology
    assert run_module(node_downtime, topology, check=True, state="begun", host="db1", who="ann")["changed"]
    assert run_module(node_downtime, topology, state="ended", host="db1")["changed"] is False
    begun = run_module(node_downtime, topology, state="begun", host="db1", who="ann")
    assert begun["changed"] and begun["diff"]["before"] == ""
    again = run_module(node_downtime, topology, state="begun", host="db1", who="bob")
    assert (again["changed"], again["since"]) == (False, begun["since"])
    info = run_module(cluster_info, topology)
    assert info["observation"]["cluster"]["downtimes"] == {"db1": {"since": begun["since"], "who": "ann", "by_hand": False}}
    assert info["summary"]["nodes"]["db1"]["downtime"] == "in a planned downtime since %s, by ann" % begun["since"]
    ended = run_module(node_downtime, topology, state="ended", host="db1")
    assert ended["changed"] and ended["seconds"] >= 0
    assert run_module(node_downtime, topology, state="ended", host="db1")["seconds"] is None
    assert "they are on db1, db2, db3" in run_module(node_downtime, topology, state="begun", host="meta1")["msg"]


def test_ending_a_downtime_marks_the_other_nodes_for_a_restart(run_module, make_world, warnings):
    """They had the shards of the node during its downtime."""
    world = make_world(topology_type="dynamic")
    others = [node.host for node in world.topology.nodes if node.host != "db1"]
    run_module(node_downtime, world.topology, state="begun", host="db1")
    assert run_ready(run_module, world, record=True)["former_owners"] == []
    run_module(node_downtime, world.topology, state="ended", host="db1")
    ended = run_ready(run_module, world, record=True)
    assert ended["former_owners"] == others and "horaedb.cluster.site" in warnings[0]


def test_ending_a_downtime_that_never_began_marks_no_node(run_module, make_world):
    """Ending a downtime twice must not mark healthy data nodes for a restart."""
    world = make_world(topology_type="dynamic")
    run_ready(run_module, world, record=True)
    run_module(node_downtime, world.topology, state="ended", host="db1")
    assert run_ready(run_module, world, record=True)["former_owners"] == []
