"""The variables that site.yml can change on a running cluster."""

from __future__ import annotations

from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import Change

from tests.support.alternatives import of
from tests.support.cluster import Cluster
from tests.support.load import Load
from tests.support.operator import Operator

ROLLING_CHANGES = of(Change.ROLLS)
# Maps each port field of Cluster to its variable.
PORTS = {"http_port": "horaedb_http_port", "api_port": "horaemeta_http_port", "client_port": "horaemeta_client_port"}
# The port through which the data nodes reach the members.
PROXY_PORT = "meta_proxy_port"
NON_PORT_CHANGES = {name: value for name, value in ROLLING_CHANGES.items() if name not in (*PORTS.values(), PROXY_PORT)}
# Variables with these endings need not change a file: they control checks and later operations. Some machines run without private users anyway.
WITHOUT_FILES = ("_version", "_rocksdb_built", "_keep_generations", "_snapshot_dir", "_snapshot_keep", "_ready_timeout", "_package", "_private_users")
MEMBER_CHANGES = {name: value for name, value in NON_PORT_CHANGES.items() if name.startswith(("horaemeta_", "shard_keeper_"))}
NODE_CHANGES = {name: value for name, value in NON_PORT_CHANGES.items() if name not in MEMBER_CHANGES}


def assert_applied(operator: Operator, load: Load, cluster: Cluster, changes: dict[str, object]) -> None:
    """Check that check mode predicts the changes, that site.yml applies them under load, and that a second run changes nothing."""
    view = cluster.assert_whole()
    planned = operator.done("site", "--check", **changes)
    with load.phase("`site.yml`, %s" % (next(iter(changes)) if len(changes) == 1 else "%d variables at once" % len(changes))):
        rolled = operator.done("site", **changes)
    # The host that runs the final test counts as changed only in a real run.
    predicted, changed = ({host for host, counts in run.recap.items() if counts["changed"]} for run in (planned, rolled))
    assert predicted <= changed, (predicted, changed)
    assert predicted or all(name.endswith(WITHOUT_FILES) for name in changes), "the change has no effect"
    assert cluster.assert_whole() == view
    assert operator.done("site").changed == 0
