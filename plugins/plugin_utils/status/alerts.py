# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The monitoring hosts and their firing alerts, for the status document."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.document import StatusFinding


def describe(plan: Mapping[str, Any], answers: Sequence[Mapping[str, Any]]) -> Optional[dict[str, Any]]:
    """Return the field `monitoring`. answers: the results of the module `uri` for /api/v1/alerts, with the monitoring host as `item`."""
    if not plan:
        return None
    by_host = {answer["item"]: answer for answer in answers}
    servers = [{"host": host, "listen": server["listen"], "alerts": _firing(by_host.get(host, {}), plan["label"])} for host, server in plan["servers"].items()]
    return {"servers": servers, "files": ":".join(filter(None, (plan["dir"]["host"], plan["dir"]["path"]))) or None}


def _firing(answer: Mapping[str, Any], cluster: str) -> Optional[list[dict[str, Any]]]:
    """Return this cluster's firing alerts, or None if Prometheus didn't answer."""
    try:
        alerts = [alert for alert in answer["json"]["data"]["alerts"] if alert["state"] == "firing" and alert["labels"].get("cluster") == cluster]
    except (KeyError, TypeError):
        return None
    return [
        {"name": alert["labels"]["alertname"], "host": alert["labels"].get("host"), "severity": alert["labels"]["severity"], **alert["annotations"]}
        for alert in alerts
    ]


def findings(monitoring: Optional[Mapping[str, Any]]) -> Iterator[StatusFinding]:
    """Yield warnings, because an alert may lag behind the cluster. Alerts of several monitoring hosts appear once."""
    servers = monitoring["servers"] if monitoring else ()
    for server in servers:
        if server["alerts"] is None:
            yield StatusFinding(WARNING, server["host"], "its Prometheus doesn't answer, so it sends no alerts", "Run horaedb.cluster.site.", "monitoring")
    alerts = {(alert["name"], alert["summary"]): alert for server in servers for alert in server["alerts"] or ()}
    for (name, summary), alert in sorted(alerts.items()):
        yield StatusFinding(WARNING, alert["host"], "alert %s: %s" % (name, summary.rstrip(".")), alert["description"], "alert")
