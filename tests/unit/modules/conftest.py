"""Fixtures that run a module as Ansible does: options in, one JSON document out."""

from __future__ import annotations

import json

import pytest
from ansible.module_utils.testing import patch_module_args
from ansible_collections.horaedb.cluster.plugins.module_utils.records import operation_lock

from tests.unit.helpers.etcd_server import etcd


@pytest.fixture
def run_module(capsys):
    def execute(module, topology, check=False, **options):
        options.setdefault("request_timeout", 5)
        arguments = {"topology": topology if isinstance(topology, dict) else topology.to_dict(), "_ansible_check_mode": check, **options}
        with patch_module_args(arguments), pytest.raises(SystemExit) as exit_info:
            module.main()
        result = json.loads(capsys.readouterr().out)
        assert bool(result.get("failed")) == bool(exit_info.value.code)
        return result

    return execute


@pytest.fixture
def etcd_world(world, tmp_path, monkeypatch):
    """A fake cluster that stores its keys in a real etcd, because the lock and the journal need leases and transactions."""
    monkeypatch.setattr(operation_lock.OperationLock.__init__, "__defaults__", (2.0, str(tmp_path / "run")))
    with etcd(tmp_path) as port:
        world.real_etcd = "http://127.0.0.1:%d" % port
        yield world
