"""A fourth data node is added and removed while clients write and read."""

from __future__ import annotations

import os
import signal
from dataclasses import replace
from pathlib import Path
from typing import Any

from tests.support import brokers
from tests.support.cluster import Cluster
from tests.support.inventory import hostvars
from tests.support.keys import Keys
from tests.support.kills import Sequences, inside_procedure
from tests.support.load import Load
from tests.support.remote import Operator, Storage
from tests.support.services import process

# Seconds. The shards of a dead node are unavailable for 24.5 s; the rest is for a busy machine.
MAX_OUTAGE = 60


def test_a_fourth_node_joins_and_leaves(operator: Operator, storage: Storage, cluster: Cluster, inventory: Path, on) -> None:
    """The new node gets shards and has none when it is removed, and no row is lost.
    Rows are lost if a shard returns to a process that gave it away: plugins/module_utils/health/moved_shards.py.
    """
    deployed = operator.run()
    assert deployed.rc == 0, deployed.output
    # Simulators write no WAL, so create a topic: while the data nodes are down, HoraeDB's topics identify the Kafka cluster.
    if not os.environ.get("HORAE_DB_BIN"):
        brokers.make_topics(storage.wal["kafka"]["client"]["boost_brokers"][0], ["wal_data_0"])
    load = Load(cluster)
    four_nodes = {"horaedb": [*cluster.nodes, "db4"]}
    larger_cluster = replace(cluster, nodes={**cluster.nodes, "db4": hostvars(inventory)["db4"]["ansible_host"]})
    with load.phase("`site.yml`, a fourth data node") as join_phase:
        joined = operator.run(groups=four_nodes)
        assert joined.rc == 0, joined.output
        assert larger_cluster.problem() is None and "db4" in larger_cluster.view().values()
    with load.phase("`remove_node.yml`, the fourth data node, killed twice") as leave_phase:
        stopped = inside_procedure(on("db4"), "db4", "stopped")
        killer = Sequences({"while the stopped node still holds its shard locks": stopped, "before the proxy is removed": ["TASK [Remove the proxy]"]})
        while killer.left:
            killed_run = operator.run("--limit", "db4", groups=four_nodes, path="playbooks/remove_node.yml", watch=killer.watch())
            assert killed_run.rc == -signal.SIGKILL, "the run wasn't killed %s" % list(killer.left)
        removal = operator.run("--limit", "db4", groups=four_nodes, path="playbooks/remove_node.yml")
        assert removal.rc == 0, removal.output
        # At the end of the run, the other nodes must have its shards.
        assert cluster.problem() is None
    assert max(join_phase.longest(), leave_phase.longest()) < MAX_OUTAGE
    load.assert_kept()
    final_run = operator.run()
    assert final_run.rc == 0, final_run.output


def test_a_former_owner_is_restarted_before_its_shard_returns(operator: Operator, cluster: Cluster, hosts: dict[str, Any]) -> None:
    """A shard must not return to the process that gave it away. The data node is restarted only once for this."""
    # This changes nothing after the previous test.
    deployed = operator.run()
    assert deployed.rc == 0, deployed.output
    before = {node: process(hosts[node], "horaedb") for node in cluster.nodes}
    shard = next(shard for shard, host in cluster.view().items() if host != "db1")
    Keys(cluster).record_elsewhere(shard, "db1")
    refused = operator.run("--limit", "db3", path="playbooks/remove_node.yml")
    assert refused.rc != 0 and "db1 gave shards to other data nodes" in refused.output and "Run horaedb.cluster.site first" in refused.output
    assert {node: process(hosts[node], "horaedb") for node in cluster.nodes} == before
    runs = [operator.run() for _ in range(2)]
    assert [(run.rc, bool(run.changed)) for run in runs] == [(0, True), (0, False)], runs[-1].output
    assert [node for node in cluster.nodes if process(hosts[node], "horaedb") != before[node]] == ["db1"]
