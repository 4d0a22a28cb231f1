"""One cluster for all tests of this scenario, which run in the order of their file. This machine is the administrator."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from network import LOGIN, Network

from tests.support import certificate, traffic
from tests.support.cluster import Cluster
from tests.support.machines import Machines

# pytest finds fixtures by their names in this file, so ruff reports them as unused (F401).
from tests.support.operated import load, machines, on  # noqa: F401
from tests.support.operator import Operator
from tests.support.site import Site


@pytest.fixture(scope="session")
def network(machines: Machines) -> Network:  # noqa: F811 (the parameter requests the imported fixture)
    return Network(machines)


@pytest.fixture(scope="session")
def secured(network: Network, cluster: Cluster) -> dict[str, object]:
    """The variables of the first deployment."""
    return {
        "horaedb_cluster_firewall": True,
        "horaedb_cluster_administrators": [network.administrator],
        "horaedb_clients": [network.client],
        "horaedb_users": {LOGIN[0]: LOGIN[1], "app": {"password": "canary-old, päss:word"}},
        **certificate.variables(cluster.nodes.values()),
    }


@pytest.fixture(scope="session")
def operator(inventory: Path, tmp_path_factory: pytest.TempPathFactory, network: Network) -> Iterator[Operator]:
    network.enable_other_firewalls()
    with traffic.logged_in(*LOGIN):
        yield Operator(Site(inventory, tmp_path_factory.mktemp("inventories")))
