"""The monitoring can be turned off and goes with the cluster. Another Prometheus is never replaced."""

import re
import time

from tests.support.captured_files import FILES, add_file
from tests.support.cluster import NAME, until
from tests.support.monitored import SERVER

TARGETS = "file_sd/horaedb-%s.json" % NAME


def test_the_monitoring_is_turned_off_and_on_under_load(site, prometheus, files):
    with site.under_load():
        site.done("site", horaedb_monitoring_group="", horaedb_monitoring_dir="")
        for host in ("meta1", "db1"):
            assert not re.search(r"(0\.0\.0\.0|\*):(12380|1239[012])", site.machines.on(host).check_output("ss -ltn"))
        site.done("site", horaedb_monitoring_group="monitoring", horaedb_monitoring_dir="db3:/srv/prometheus")
    site.clients.assert_kept()
    assert set(prometheus.targets().values()) == {"up"}
    assert site.machines.on("db3").file("/srv/prometheus/" + TARGETS).content_string == (files / TARGETS).read_text()


def test_a_damaged_table_and_a_dead_data_keeper_raise_alerts(site, webhook):
    began = time.monotonic()
    add_file(site.machines.on("db1"), "manifest/99/seg_0", FILES["manifest/0/seg_0"])
    with site.machines.stopped("horaedb-data-keeper", "db2"):
        webhook.expect("HoraeDBTableDamaged", "db1", "horaedb.cluster.recover", began, 150)
        webhook.expect("HoraeDBNodeUnprotected", "db2", "horaedb.cluster.site", began, 270)


def test_destroy_removes_the_monitoring(site):
    site.done("destroy", extra={"horaedb_cluster_destroy": NAME, "horaedb_cluster_destroy_data": True})
    for host in (SERVER, "meta1", "db1"):
        remains = site.machines.on(host).run("ls /opt /etc /etc/systemd/system /var/lib /var/log | grep -E 'horaedb-(prometheus|alert|node)'")
        assert remains.stdout == "" and site.machines.on(host).run("pgrep prometheus").stdout == ""


def test_a_host_with_its_own_prometheus_is_refused_before_any_change(site):
    server = site.machines.on(SERVER)
    server.check_output("systemctl start prometheus")
    until(lambda: server.run("curl -sSf http://127.0.0.1:9090/-/ready").stderr or None, 30)
    assert site.refused("site", expect=(SERVER, "horaedb_monitoring_group")).changed == 0
    assert not site.machines.on("meta1").file("/opt/horaemeta").exists
