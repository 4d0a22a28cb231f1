"""The playbooks only skip the module `firewall` if it would change nothing."""

import base64
import hashlib
import json
from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.access import DEFAULTS, Access, advertised_addresses
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import access_needs, current_rules

from tests.unit.helpers.model_inventory import good
from tests.unit.module_utils.firewall.test_apply import Host, run
from tests.unit.plugin_utils.preflight.live_cluster import state

ACCESS = Access.from_variables({**DEFAULTS, "horaedb_cluster_firewall": True})


@pytest.fixture
def is_current(tmp_path):
    """Apply the rules on all hosts, and then compare them after changes on db1."""

    def compare(topology=None, wanted=ACCESS, present=(), edited="", monitoring=None, **reported):
        topology, states = topology or good(), {}
        addresses = advertised_addresses(topology)
        for name in topology.hosts:
            (tmp_path / name).mkdir()
            host = Host(tmp_path / name)
            run(host, rules=ACCESS.firewall_rules(topology, name), addresses=addresses, own_addresses=addresses[name])
            if edited and name == "db1":
                host.put(edited, "by hand")
            lines = {
                "digest": hashlib.sha256(b"".join(map(host.read, current_rules._FILES))).hexdigest() + "  -",
                "table": base64.b64encode(host.table.encode()).decode(),
                "unit": "no active enabled",
                "sources": json.dumps({"addresses": addresses[name]}),
            }
            states[name] = replace(state(name), firewall=lines | (reported if name == "db1" else {}))
        hosts = dict.fromkeys(states, access_needs.Host(ACCESS, (), True)) | {"db1": access_needs.Host(wanted, present, True)}
        return current_rules.has_current_rules(topology, hosts, states, monitoring or {})

    return compare


def test_applied_rules_are_current(is_current):
    assert is_current()


@pytest.mark.parametrize(
    "change",
    [
        *({"edited": path} for path in current_rules._FILES),
        {"table": ""},
        {"unit": "no active disabled"},
        {"sources": ""},
        {"sources": "Activating the environment"},
        {"sources": '{"addresses": ["198.51.100.1"]}'},
        {"present": ["ufw"]},
        {"monitoring": {"servers": {"mon1": {}}}},
        {"wanted": replace(ACCESS, firewall=False)},
        {"wanted": replace(ACCESS, clients=["198.51.100.0/24"])},
        {"wanted": replace(ACCESS, clients=["no network"])},
        {"topology": replace(good(), members=tuple(replace(member, former_client_port=12379) for member in good().members))},
    ],
)
def test_any_difference_needs_the_module(is_current, change):
    assert not is_current(**change)
