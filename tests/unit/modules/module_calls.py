"""Module calls and operations that the tests of several modules share."""

from __future__ import annotations

import json

import pytest
from ansible.module_utils.testing import patch_module_args
from ansible_collections.horaedb.cluster.plugins.module_utils.records.journal import Operation
from ansible_collections.horaedb.cluster.plugins.modules import cluster_ready


def call_module(capsys, module, check=False, **options):
    """Run a module as Ansible does: options in, one JSON document out."""
    with patch_module_args({"_ansible_check_mode": check, **options}), pytest.raises(SystemExit) as exit_info:
        module.main()
    result = json.loads(capsys.readouterr().out)
    assert bool(result.get("failed")) == bool(exit_info.value.code)
    return result


def run_ready(run_module, world, **options):
    return run_module(cluster_ready, world.topology, **{"timeout": 2, "interval": 0.05, **options})


ANN = Operation("aaaa", "restart.yml", "ann", "laptop", "2026-11-24T10:00:00Z", "laptop boot1", 100, "1").to_dict()
BOB = Operation("bbbb", "site.yml", "bob", "ci", "2026-11-24T10:05:00Z", "ci boot2", 200, "2").to_dict()
