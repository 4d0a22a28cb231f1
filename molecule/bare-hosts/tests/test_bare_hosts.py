"""One cluster with firewall and monitoring, from bare hosts to the removal of a data node. The tests build on each other."""

import json
from pathlib import Path

import pytest

from tests.support.cluster import until
from tests.support.machines import Machines
from tests.support.operator import Operator
from tests.support.site import Site

VARIABLES = {
    "horaedb_cluster_firewall": True,
    "horaemeta_topology_type": "STATIC",
    "horaedb_monitoring_receivers": [{"name": name, "webhook_configs": [{"url": "http://127.0.0.1:9/"}]} for name in ("chat", "pager")],
    "horaedb_monitoring_route": {"routes": [{"receiver": "pager", "match": {"severity": "critical"}}]},
}


@pytest.fixture(scope="module")
def on(inventory):
    return Machines(inventory).on


@pytest.fixture(scope="module")
def operator(inventory, tmp_path_factory, on):
    for number, host in enumerate(("h1", "h2", "h3", "mon"), 1):
        on(host).check_output("sh -c %s", Path(__file__).with_name("uninstall.sh").read_text())
        on(host).check_output("ip address add 198.51.100.%d/24 dev eth0 label eth0:1" % number)
    operator = Operator(Site(inventory, tmp_path_factory.mktemp("inventories")))
    operator.done("addresses", extra={"horaedb_cluster_interface": "eth0:1"}, **VARIABLES)
    return operator


def sql(on, statement):
    return json.loads(on("h1").check_output("curl -s -d %s 127.0.0.1:5440/sql", statement))


def query(on, expression):
    return json.loads(on("mon").check_output("curl -s --data-urlencode %s 127.0.0.1:9090/api/v1/query", "query=" + expression))["data"]["result"]


def test_a_failed_package_is_the_last_message(operator, on):
    on("h3").check_output("mv /srv/repository/prometheus-node-exporter.deb /srv")
    run = operator.refused("site")
    on("h3").check_output("mv /srv/prometheus-node-exporter.deb /srv/repository")
    assert "prometheus-node-exporter can't be installed" in run.output.rpartition("fatal: ")[2]


def test_only_the_needed_packages_are_installed(operator, on):
    operator.done("site")
    assert operator.done("site").changed == 0
    for host in ("h1", "h3", "mon"):
        assert on(host).run("dpkg -s prometheus-node-exporter-collectors").rc != 0
        assert "enabled" not in on(host).run("for unit in haproxy prometheus prometheus-node-exporter; do systemctl is-enabled $unit; done").stdout
    assert "198.51.100.1" in on("h1").file("/etc/horaedb/horaedb.toml").content_string
    assert len(query(on, "horaedb_data_keeper_protected == 1")) == 2


def test_every_alert_has_a_receiver(on):
    command = "amtool config routes test --config.file=/opt/horaedb-alertmanager/current/alertmanager.yml severity="
    assert [on("mon").check_output(command + severity) for severity in ("critical", "warning")] == ["pager", "chat"]


def test_a_crashing_node_is_named_and_its_alert_keeps_firing(operator, on):
    on("h2").check_output("chmod 0 /var/lib/horaedb/wal && systemctl restart --no-block horaedb")
    try:
        alert = 'ALERTS{alertname="HoraeDBNodeSilent",alertstate="firing"}'
        assert operator.refused("repair", expect=("horaedb.service on h2 doesn't start", "Permission denied")).seconds < 60
        until(lambda: None if query(on, alert) else "no alert fires", 240, 2)
        operator.refused("site", "--limit", "!h2", extra={"operation_timeout": 35})
        assert query(on, alert + " and on (cluster) max_over_time(horaedb_cluster_operation_running[1m] offset 15s) == 1")
    finally:
        on("h2").check_output("chmod 750 /var/lib/horaedb/wal")
    operator.done("site")


def test_a_stopped_cluster_is_guarded_too(operator, on):
    operator.done("stop")
    assert operator.refused("site", horaemeta_default_cluster_shard_total=9, expect=("live.fixed",)).changed == 0
    operator.refused("site", groups={"horaedb": ["h1"]}, expect=("live.nodes-removed",))
    assert on("h1").run("systemctl is-active horaedb").rc != 0
    operator.done("site")


def test_shards_move_and_the_removed_node_is_explained(operator, on):
    for number in range(8):
        sql(on, "CREATE TABLE t%d (value double, t timestamp NOT NULL, TIMESTAMP KEY(t)) ENGINE=Analytic with (enable_ttl='false')" % number)
        sql(on, "INSERT INTO t%d(t,value) VALUES (1,7)" % number)
    operator.done("remove_node", "--limit", "h2")
    operator.refused("status", expect=("h2", "This data node was removed"))
    assert "horaedb.cluster.start will refuse" in operator.done("stop").output
    operator.done("site", groups={"horaedb": ["h1"]})
    assert [sql(on, "SELECT value FROM t%d" % number) for number in range(8)] == [{"rows": [{"value": 7}]}] * 8
