"""Fixtures for the tests of the modules."""

from __future__ import annotations

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal, operation_lock

from tests.unit.helpers.etcd_server import etcd
from tests.unit.modules.module_calls import call_module


@pytest.fixture
def run_module(capsys):
    def execute(module, topology, check=False, **options):
        options.setdefault("request_timeout", 5)
        return call_module(capsys, module, check, topology=topology if isinstance(topology, dict) else topology.to_dict(), **options)

    return execute


@pytest.fixture
def warnings(monkeypatch):
    """The warnings of the modules. They are missing in the result if another test has imported Ansible's controller code."""
    texts = []
    monkeypatch.setattr(AnsibleModule, "warn", lambda _module, text: texts.append(text))
    return texts


@pytest.fixture
def etcd_world(world, tmp_path, monkeypatch):
    """A fake cluster that stores its keys in a real etcd, because the lock and the journal need leases and transactions."""
    monkeypatch.setattr(operation_lock.OperationLock.__init__, "__defaults__", (2.0, journal.now, str(tmp_path / "run")))
    with etcd(tmp_path) as port:
        world.real_etcd = "http://127.0.0.1:%d" % port
        yield world
