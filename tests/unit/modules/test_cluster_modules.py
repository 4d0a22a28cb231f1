"""The options that cluster_info, cluster_ready and meta_leader share."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.modules import cluster_info, cluster_ready, meta_leader


@pytest.mark.parametrize("module", [cluster_info, cluster_ready, meta_leader])
@pytest.mark.parametrize(
    ("topology", "options", "message"),
    [
        ({"cluster": "c"}, {}, "isn't what horaedb.cluster.topology_check returns"),
        ({"members": [1], "nodes": []}, {}, "isn't what horaedb.cluster.topology_check returns"),
        (None, {"request_timeout": 0}, "request_timeout has to be more than 0"),
    ],
)
def test_invalid_options_get_a_clear_error(run_module, world, module, topology, options, message):
    if module is meta_leader:
        options = {**options, "state": "moved"}
    result = run_module(module, topology or world.topology, **options)
    assert result["failed"]
    assert message in result["msg"]
