"""The variables of the monitoring: their rules, and the targets, firewall rules and settings that follow from them."""

import json
from dataclasses import replace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.rules import Ruleset
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.access import DEFAULTS, Access
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.monitoring import PREFIX, VARIABLES, Monitoring
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import monitoring_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.inputs import INPUTS
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.keeper_config import keeper_config
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import alerts

from tests.support import certificate
from tests.unit.helpers.model_inventory import good

SECRET = "https://chat.example.com/secret"
RECEIVER = {"name": "chat", "webhook_configs": [{"url": SECRET}]}
TOPOLOGY = good()


class Inventory:
    """Replaces the class Variables. `values`: host -> variables, which get the monitoring's prefix unless they have one."""

    def __init__(self, servers=("mon1",), **values):
        self.groups = {"all": [*TOPOLOGY.hosts, "mon1", "mon2"], "monitoring": list(servers)}
        self._values = {host: {name if "horae" in name else PREFIX + name: value for name, value in by_name.items()} for host, by_name in values.items()}

    def names(self, host):
        return frozenset(self._values.get(host, ()))

    def of(self, host, defaults):
        return {name: self._values.get(host, {}).get(name, default) for name, default in defaults.items()}

    def ssh_address(self, host):
        return host

    def monitoring(self):
        return Monitoring.read(self, TOPOLOGY.hosts)

    def check(self, topology=TOPOLOGY):
        return monitoring_rules.check(self, topology, self.monitoring())


def inventory(**values):
    return Inventory(mon1={"receivers": [RECEIVER], **values})


@pytest.mark.parametrize(
    ("subject", "rule", "words"),
    [
        (inventory(retention=30), "value.type", "horaedb_monitoring_retention"),
        (inventory(retention="30 days"), "value.type", "30d"),
        (inventory(listen="9090"), "value.type", "horaedb_monitoring_listen"),
        (inventory(label="a b"), "value.type", "horaedb_monitoring_label"),
        (inventory(receivers=[SECRET]), "value.type", "horaedb_monitoring_receivers[0]"),
        (inventory(recievers=[]), "inventory.variable", "Did you mean horaedb_monitoring_receivers"),
        (inventory(receivers=[RECEIVER, RECEIVER]), "monitoring.receiver", "different `name`"),
        (inventory(receivers=[{"webhook_configs": [{"url": SECRET}]}]), "monitoring.receiver", "different `name`"),
        (inventory(receivers=[{"name": "a", "webhook_config": [{"url": SECRET}]}]), "monitoring.receiver", "like webhook_configs"),
        (inventory(receivers=[{"name": "a", "slak_configs": [{"url": SECRET}]}]), "monitoring.receiver", "like slack_configs"),
        (inventory(receivers=[{"name": "a", "webhook_configs": {"url": SECRET}}]), "monitoring.receiver", "isn't a list"),
        (inventory(route={"routes": "chat"}), "monitoring.receiver", "isn't a list"),
        (inventory(route={"routes": [{"routes": [{"receiver": "nobody"}]}]}), "monitoring.receiver", "unknown receiver nobody"),
        (inventory(proxy_port=5440), "monitoring.port", "horaedb_http_port and horaedb_monitoring_proxy_port"),
        (inventory(alertmanager_port=9090), "monitoring.port", "horaedb_monitoring_listen"),
        (inventory(node_exporter_port=80), "monitoring.port", "1024"),
        (inventory(dir="prom9:/etc/prometheus"), "monitoring.host", "horaedb_monitoring_dir"),
        (inventory(dir="mon2:prometheus"), "monitoring.host", "absolute"),
        (Inventory(meta1={"group": "monitors"}), "monitoring.host", "horaedb_monitoring_group"),
        (Inventory(mon1={"receivers": [], "label": "a"}, db1={"label": "b"}), "monitoring.differ", "horaedb_monitoring_label"),
        (Inventory((), db1={"dir": "files", "retention": "1y"}), "monitoring.unused", "horaedb_monitoring_retention"),
        (Inventory((), db1={"label": "a"}), "monitoring.unused", "horaedb_monitoring_label"),
        (Inventory(), "monitoring.incomplete", "horaedb_monitoring_receivers"),
    ],
)
def test_a_mistake_is_reported_without_a_secret(subject, rule, words):
    findings, _plan = subject.check()
    assert {finding.rule for finding in findings} == {rule}
    assert words in findings[0].sentence() and SECRET not in findings[0].sentence()


def test_a_cluster_without_keepers_gets_a_warning_and_no_keeper_targets():
    findings, plan = inventory().check(replace(TOPOLOGY, members=tuple(replace(member, keeper_port=0) for member in TOPOLOGY.members)))
    assert [finding.rule for finding in findings] == ["monitoring.incomplete"] and "horaedb-keeper" not in json.dumps(plan)


def test_every_variable_is_an_input():
    assert set(VARIABLES) == {name for name in INPUTS if name.startswith(PREFIX)}


@pytest.mark.parametrize("subject", [Inventory(()), Inventory(meta1={"group": ""})])
def test_without_monitoring_there_is_no_plan_and_the_keeper_stays_on_loopback(subject):
    assert subject.check() == ([], {})
    spec = {"port": 1, "silence": 2, "silence_locked": 3, "user": "k", "state_dir": "/s", "log_dir": "/l", "monitoring": {}}
    assert keeper_config(TOPOLOGY, "meta1", spec)["config"]["bind"] == "127.0.0.1"


def test_the_plan_has_every_target_and_the_certificates_but_no_secret():
    findings, plan = Inventory(mon1={"receivers": [RECEIVER]}, db1=certificate.variables(), db2={"node_exporter": "no"}).check()
    jobs = {target["labels"]["job"]: target["targets"] for target in plan["targets"] if target["labels"]["instance"] in ("meta1", "db1")}
    assert jobs == {"horaemeta": ["192.0.2.11:2379"], "horaedb-keeper": ["192.0.2.11:12380"], "horaedb": ["192.0.2.21:5440"], "horaedb-proxy": ["192.0.2.21:12391"], "horaedb-data-keeper": ["192.0.2.21:12392"]}
    assert findings == [] and list(plan["certificates"]) == ["db1"] and SECRET not in json.dumps(plan)


def test_the_firewall_admits_the_monitoring_hosts_to_the_metrics_only():
    access = Access.from_variables({**DEFAULTS, "horaedb_clients": [], "horaedb_cluster_administrators": ["192.0.2.7"]})
    rules = access.firewall_rules(TOPOLOGY, "db1", inventory().check()[1])
    ruleset = Ruleset.from_dict({"rules": rules, "addresses": {"mon1": ["192.0.2.31"]}})
    assert [port for port in ruleset.ports if ruleset.admits("192.0.2.31", port)] == [5440, 12390, 12391, 12392]
    assert all(ruleset.admits("192.0.2.7", port) for port in (12390, 12391))


def test_a_monitoring_host_uses_its_own_value_before_the_clusters():
    monitoring = Inventory(("mon1", "mon2"), db1={"retention": "1y"}, mon1={"retention": "7d", "receivers": [RECEIVER]}).monitoring()
    first, second = map(monitoring.server_settings, ("mon1", "mon2"))
    assert (first["retention"], first["secrets"], second["retention"], second["secrets"]) == ("7d", [SECRET], "1y", [])
    assert json.loads(first["alertmanager_config"])["route"]["routes"] == [{"receiver": "chat", "continue": True}]


def test_the_status_has_this_clusters_firing_alerts_and_silent_servers():
    def alert(cluster, state):
        return {"state": state, "labels": {"alertname": "A", "cluster": cluster, "severity": "warning"}, "annotations": {"summary": state, "description": "d"}}

    answer = {"item": "mon1", "json": {"data": {"alerts": [alert(TOPOLOGY.cluster, "firing"), alert(TOPOLOGY.cluster, "pending"), alert("other", "firing")]}}}
    monitoring = alerts.describe(Inventory(("mon1", "mon2")).check()[1], [answer, {"item": "mon2", "unreachable": True}])
    assert len(monitoring["servers"][0]["alerts"]) == 1
    assert [(finding.kind, finding.host) for finding in alerts.findings(monitoring)] == [("monitoring", "mon2"), ("alert", None)]


@pytest.mark.parametrize(
    ("routed", "more", "unmatched"), [(["pager"], {}, ["chat"]), (["pager", "chat"], {}, ["chat", "pager"]), (["chat"], {"receiver": "chat"}, ["chat"])]
)
def test_an_alert_without_a_route_reaches_a_receiver(routed, more, unmatched):
    own = {"routes": [{"receiver": name, "match": {"severity": "critical"}} for name in routed], **more}
    route = json.loads(inventory(receivers=[RECEIVER, {"name": "pager"}], route=own).monitoring().server_settings("mon1")["alertmanager_config"])["route"]
    assert ([child["receiver"] for child in route["routes"] if "match" not in child] or [route["receiver"]]) == unmatched


def test_a_key_without_entries_is_accepted():
    subject = inventory(receivers=[{**RECEIVER, "email_configs": None}], route={"routes": None})
    assert subject.check()[0] == []
    assert json.loads(subject.monitoring().server_settings("mon1")["alertmanager_config"])["route"]["receiver"] == "chat"
