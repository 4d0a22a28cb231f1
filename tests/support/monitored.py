"""A cluster with monitoring, its Prometheus, and a webhook that receives its alerts."""

from __future__ import annotations

import http.server
import json
import threading
import time

import pytest

from tests.support import canary, certificate, hangs
from tests.support.cluster import until
from tests.support.operator import Operator
from tests.support.remote import facing
from tests.support.resizing import PASSWORD, Resizable
from tests.support.site import Site
from tests.support.traffic import logged_in

SERVER = "mon1"
SECRET_PATH = "/" + canary.PREFIX + "webhook"
# systemd may delay the timer of the snapshots by a minute.
SNAPSHOT_HOURS = 0.025
SCHEDULE = {"horaemeta_snapshot_calendar": "*:*:0/10"}


class Webhook(http.server.HTTPServer):
    """`alerts` has the last notification for each alert name and host."""

    def __init__(self, address):
        alerts = self.alerts = {}

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                for alert in json.loads(self.rfile.read(int(self.headers["Content-Length"])))["alerts"]:
                    alerts[alert["labels"]["alertname"], alert["labels"].get("host")] = alert
                self.send_response(200)
                self.end_headers()

            def log_message(self, *_arguments):
                pass

        super().__init__((address, 0), Handler)
        self.url = "http://%s:%d%s" % (address, self.server_port, SECRET_PATH)

    def firing(self):
        return {key for key, alert in dict(self.alerts).items() if alert["status"] == "firing"}

    def expect(self, name, host, remedy, since, within):
        until(lambda: None if (name, host) in self.firing() else "no %s for %s, only %s" % (name, host, self.firing()), since + within - time.monotonic())
        print("%s had arrived after %.0f s" % (name, time.monotonic() - since))
        annotations = self.alerts[name, host]["annotations"]
        assert (host or "") in annotations["summary"] and remedy in annotations["description"], annotations

    def wait_until_resolved(self, timeout):
        until(lambda: "%s still fire" % self.firing() if self.firing() else None, timeout)


class Prometheus:
    """The Prometheus on the monitoring host, which only listens on its loopback address."""

    def __init__(self, host):
        self.host = host

    def query(self, expression):
        answer = json.loads(self.host.check_output("curl -s http://127.0.0.1:9090/api/v1/query --data-urlencode %s", "query=" + expression))
        assert answer["status"] == "success", (expression, answer)
        return answer["data"]["result"]

    def targets(self):
        answer = json.loads(self.host.check_output("curl -s http://127.0.0.1:9090/api/v1/targets"))
        return {(target["labels"]["instance"], target["labels"]["job"]): target["health"] for target in answer["data"]["activeTargets"]}


@pytest.fixture(scope="session")
def webhook(machines):
    with Webhook(facing(machines.addresses[SERVER])) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture(scope="session")
def prometheus(machines):
    return Prometheus(machines.on(SERVER))


@pytest.fixture(scope="session")
def files(tmp_path_factory):
    return tmp_path_factory.mktemp("controller") / "prometheus"


@pytest.fixture(scope="session")
def site(inventory, tmp_path_factory, cluster, machines, webhook, files):
    variables = {
        **certificate.variables(machines.addresses.values()),
        "horaedb_users": {"mover": PASSWORD},
        "horaedb_cluster_firewall": True,
        "horaedb_cluster_administrators": [webhook.server_address[0]],
        "horaedb_monitoring_dir": str(files),
        "horaedb_monitoring_receivers": [{"name": "test", "webhook_configs": [{"url": webhook.url}]}],
        "horaedb_monitoring_route": {"group_interval": "5s"},
        "horaedb_monitoring_snapshot_hours": SNAPSHOT_HOURS,
    }
    for host in ("meta1", "db1"):
        # The node exporter ignores the overlay that is a container's root.
        machines.on(host).check_output("mkdir /mnt/data && mount -t tmpfs -o size=10m disk /mnt/data")
    hangs.set_chance(machines.on, cluster)
    with logged_in("mover", PASSWORD):
        site = Resizable(Operator(Site(inventory, tmp_path_factory.mktemp("inventories"))), cluster, machines, **variables)
        site.done("schedule_backups", extra=SCHEDULE)
        yield site
