"""The cost of the preflight checks for hundreds of hosts. It is measured in function calls, which are the same on every machine."""

from __future__ import annotations

import cProfile
import pstats

from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import build
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import MEMBER_ROLES, NODE_ROLES
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import model_rules

from tests.unit.helpers.model_inventory import MEMBERS, with_defaults


def count_calls(nodes: int) -> int:
    """Count the function calls needed to build the model and run its topology rules."""
    counts = {"horaemeta_default_cluster_node_count": nodes, "horaemeta_default_cluster_shard_total": nodes}
    members = with_defaults(MEMBERS, {"*": counts}, MEMBER_ROLES)
    hosts = {"db%d" % number: {"ansible_host": "198.18.%d.%d" % divmod(number, 250)} for number in range(nodes)}
    variables = with_defaults(hosts, {}, NODE_ROLES)
    with cProfile.Profile() as profile:
        built = build(members, variables)
        assert model_rules.findings(model_rules.TOPOLOGY, built.topology) == []
    return int(pstats.Stats(profile).total_calls)  # type: ignore[attr-defined]


def test_the_cost_of_the_checks_grows_linearly_with_the_hosts() -> None:
    """No rule may compare every pair of hosts, or repeat for each host the work that is the same for all."""
    calls_for_250, calls_for_1000 = count_calls(250), count_calls(1000)
    assert calls_for_1000 <= 4.2 * calls_for_250, (calls_for_250, calls_for_1000)
