"""Targets, files and dashboards, and planned operations without alerts."""

import json

from lab import engine
from tests.support import canary
from tests.support.cluster import until
from tests.support.monitored import SERVER


def healthy_targets(cluster):
    members = [(host, job) for host in cluster.members for job in ("horaemeta", "horaedb-keeper", "horaedb-host")]
    return dict.fromkeys([*members, *((host, job) for host in cluster.nodes for job in ("horaedb", "horaedb-proxy", "horaedb-data-keeper", "horaedb-host"))], "up")


def test_all_targets_are_up_and_a_second_run_changes_nothing(site, prometheus):
    assert prometheus.targets() == healthy_targets(site.cluster)
    assert site.done("site").changed == 0
    assert site.done("site", "--check").changed == 0


def test_a_stranger_reaches_no_port_of_the_monitoring(site):
    ports = {"meta1": (2379, 12380, 12390), "db1": (5440, 12390, 12391), SERVER: (9090, 9093, 9094, 9100)}
    urls = ["http://%s:%d/metrics" % (site.machines.addresses[host], port) for host in ports for port in ports[host]]
    # curl's exit code for a refused connection.
    assert {url: site.machines.on("db3").run("curl -s --max-time 5 %s", url).rc for url in urls} == dict.fromkeys(urls, 7)


def test_a_wrong_receiver_changes_nothing_and_shows_no_secret(site):
    receivers = [{"name": "chat", "webhook_configs": [{"url": "htp://" + canary.PREFIX + "token/%zz"}]}]
    run = site.refused("site", "--diff", "-v", horaedb_monitoring_receivers=receivers, expect=("Alertmanager on mon1", "horaedb_monitoring_receivers"))
    server = site.machines.on(SERVER)
    assert canary.leaks("the output", run.output) == [] and site.machines.runs(SERVER, "horaedb-alertmanager")
    assert canary.holders(server) and canary.leaks_on(server, units=["horaedb-alertmanager", "horaedb-prometheus"]) == []


def test_promtool_accepts_the_files_and_the_keepers_metrics(site, files):
    engine.docker("cp", str(files), site.machines.container(SERVER) + ":/srv/")
    commands = ["check rules --lint-fatal rules/horaedb.yml", "check config scrape_configs/horaedb.yml"]
    for command in commands:
        assert "WARNING" not in site.machines.on(SERVER).check_output("cd /srv/prometheus && promtool %s 2>&1" % command)
    for address in site.cluster.members.values():
        site.machines.on(SERVER).check_output("curl -sf http://%s:12380/metrics > /srv/metrics && promtool check metrics < /srv/metrics" % address)


def test_growth_rebalance_restart_and_backup_raise_no_alert(site, prometheus, webhook):
    site.use("db1", "db2", "db3")
    site.done("site")
    assert prometheus.targets() == healthy_targets(site.cluster)
    with site.under_load():
        site.done("rebalance")
        site.done("restart")
    site.done("backup_data", extra={"horaedb_data_backup_dir": "/srv", "horaedb_data_backup_same_disk": True})
    until(lambda: None if len(prometheus.query("max by (host) (horaedb_cluster_backup_timestamp_seconds) > 0")) == 4 else "a backup is missing", 40)
    assert prometheus.query('max_over_time(ALERTS{alertstate="firing"}[1h])') == [] and webhook.alerts == {}


def test_every_query_of_the_dashboards_returns_data(site, prometheus, files):
    """The simulator has only a few of HoraeDB's metrics, so its queries only have to be valid."""
    panels = [panel for path in (files / "dashboards").iterdir() for panel in json.loads(path.read_text())["panels"]]
    queries = [target["expr"] for panel in panels for target in panel.get("targets", ())]
    queries = [query.replace("$cluster", "defaultCluster").replace("$__rate_interval", "1m") for query in queries]

    def find_empty():
        empty = [query for query in queries if not prometheus.query(query) and (site.is_real or 'job="horaedb"' not in query)]
        return "no data for %s" % empty if empty else None

    with site.under_load():
        until(find_empty, 90, interval=5)
    assert len(queries) > 30


def test_a_removed_node_is_no_longer_scraped(site, prometheus, webhook):
    site.done("remove_node", "--limit", "db3")
    site.use("db1", "db2")
    site.done("site")
    until(lambda: None if prometheus.targets() == healthy_targets(site.cluster) else str(prometheus.targets()), 20)
    assert not site.machines.runs("db3", "horaedb-node-exporter") and webhook.alerts == {}
