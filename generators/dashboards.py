"""Build the Grafana dashboards of the role monitoring. generators/generate.py writes them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from grafana_foundation_sdk.builders import dashboard, prometheus, stat, timeseries
from grafana_foundation_sdk.cog.encoder import JSONEncoder
from grafana_foundation_sdk.models.common import DataSourceRef
from grafana_foundation_sdk.models.dashboard import VariableRefresh

SOURCE = DataSourceRef(type_val="prometheus", uid="${datasource}")
# In the queries, `@` stands for the selector of the cluster.
CLUSTER = 'cluster="$cluster"'
NODES, MEMBERS, HOSTS = ('@,job="%s"' % job for job in ("horaedb", "horaemeta", "horaedb-host"))


class Panel(NamedTuple):
    """queries: legend -> PromQL. is_number: show the current value instead of a graph."""

    title: str
    unit: str
    queries: Mapping[str, str]
    is_number: bool = False


def number(title: str, query: str, unit: str = "none") -> Panel:
    return Panel(title, unit, {title: query}, is_number=True)


def graph(title: str, unit: str, query: str, legend: str = "{{instance}}") -> Panel:
    return Panel(title, unit, {legend: query})


def rate(metric: str, selector: str, by: str = "instance") -> str:
    return "sum by (%s) (rate(%s{%s}[$__rate_interval]))" % (by, metric, selector)


def p99(histogram: str, selector: str, by: str = "instance") -> str:
    return "histogram_quantile(0.99, %s)" % rate(histogram + "_bucket", selector, by + ", le")


def keeper_actions(action: str) -> str:
    return 'sum(increase(horaedb_shard_keeper_%s_total{@,result="done"}[$__rate_interval]))' % action


def host_panels(job: str) -> list[Panel]:
    """Return the panels of the hosts on which a job runs."""
    queries = {
        ("Free disk space", "bytes", "{{instance}} {{mountpoint}}"): "node_filesystem_avail_bytes{%s}" % HOSTS,
        ("Available memory", "bytes", "{{instance}}"): "node_memory_MemAvailable_bytes{%s}" % HOSTS,
        ("Busy processors", "none", "{{instance}}"): rate("node_cpu_seconds_total", HOSTS + ',mode!~"idle|iowait"'),
    }
    return [graph(title, unit, '%s and on (instance) up{@,job="%s"}' % (query, job), legend) for (title, unit, legend), query in queries.items()]


DASHBOARDS: Mapping[str, Mapping[str, Sequence[Panel]]] = {
    "cluster": {
        "State": [
            number("Ready shards", 'sum(max by (host) (horaedb_cluster_shards{@,state="ready"}))'),
            number("Unmapped shards", "min(horaedb_cluster_unmapped_shards{@})"),
            number("Silent data nodes", 'min(horaedb_cluster_nodes{@,state="silent"})'),
            number("Healthy members", "sum(max by (host) (horaedb_cluster_member_healthy{@}))"),
            number("Quorum margin", "max(horaedb_cluster_quorum_margin{@})"),
            number("Firing alerts", 'count(ALERTS{@,alertstate="firing"}) or vector(0)'),
        ],
        "Shards": [
            graph("Ready shards by data node", "none", 'max by (host) (horaedb_cluster_shards{@,state="ready"})', "{{host}}"),
            graph("Other shards", "none", 'min by (host, state) (horaedb_cluster_shards{@,state!="ready"})', "{{host}} {{state}}"),
            graph("Silence of the data nodes", "s", "min by (host) (horaedb_cluster_node_silence_seconds{@})", "{{host}}"),
        ],
        "Leader and operations": [
            graph("Leader", "none", "max by (host) (horaedb_cluster_member_leader{@})", "{{host}}"),
            Panel(
                "Playbooks and downtimes",
                "none",
                {
                    "playbook": "max(horaedb_cluster_operation_running{@})",
                    "downtimes": "count(max by (host) (horaedb_cluster_downtime_start_timestamp_seconds{@})) or vector(0)",
                    "shard moves": "max(horaedb_cluster_shard_moving{@}) or vector(0)",
                },
            ),
            Panel("Actions of the keepers", "none", {action: keeper_actions(action) for action in ("moves", "cures", "repairs")}),
            graph("Age of the backups", "s", "time() - (max by (kind, host) (horaedb_cluster_backup_timestamp_seconds{@}) > 0)", "{{kind}} {{host}}"),
        ],
    },
    "data nodes": {
        "Writes": [
            graph("Write requests", "reqps", rate("table_write_request_counter", NODES)),
            graph("Written bytes", "Bps", rate("table_write_bytes_counter", NODES)),
            graph("Write latency by stage, p99", "s", p99("table_write_duration", NODES, "type"), "{{type}}"),
        ],
        "Reads": [
            graph("Table reads", "reqps", rate("table_read_request_counter", NODES)),
            graph("HTTP requests", "reqps", rate("http_handler_duration_count", NODES, "path, code"), "{{path}} {{code}}"),
            graph("SQL latency over HTTP, p99", "s", p99("http_handler_duration", NODES + ',path="/sql"')),
        ],
        "WAL and compaction": [
            graph("WAL write latency, p99", "s", p99("table_write_duration", NODES + ',type="wal"')),
            graph("Waiting compactions", "none", "compaction_pending_request_gauge{%s}" % NODES),
            graph("Compacted bytes", "Bps", "1024 * " + rate("table_compaction_sst_size_sum", NODES + ',type="input"')),  # the metric is in KiB
        ],
        "Object store": [
            graph("Requests", "reqps", rate("object_store_latency_count", NODES, "op"), "{{op}}"),
            graph("Latency, p99", "s", p99("object_store_latency", NODES, "op"), "{{op}}"),
            graph("Throughput", "Bps", rate("object_store_throughput_sum", NODES, "op"), "{{op}}"),
        ],
        "Hosts": host_panels("horaedb"),
    },
    "members": {
        "Consensus": [
            graph("Leader of etcd", "none", "etcd_server_is_leader{%s}" % MEMBERS),
            graph("Elections", "none", "increase(etcd_server_leader_changes_seen_total{%s}[$__rate_interval])" % MEMBERS),
            graph("Committed proposals", "ops", rate("etcd_server_proposals_committed_total", MEMBERS)),
        ],
        "Database": [
            graph("Size, of the quota", "percentunit", "etcd_mvcc_db_total_size_in_bytes{%s} / etcd_server_quota_backend_bytes" % MEMBERS),
            graph("fsync of the log, p99", "s", p99("etcd_disk_wal_fsync_duration_seconds", MEMBERS)),
            graph("Commit of the database, p99", "s", p99("etcd_disk_backend_commit_duration_seconds", MEMBERS)),
        ],
        "Connections": [
            graph("Round trip between members, p99", "s", p99("etcd_network_peer_round_trip_time_seconds", MEMBERS)),
            graph("Usable members by proxy", "none", 'haproxy_backend_active_servers{@,proxy="members"}'),
            graph("Memory of HoraeMeta", "bytes", "go_memstats_sys_bytes{%s}" % MEMBERS),
        ],
        "Hosts": host_panels("horaemeta"),
    },
}


def build_panel(panel: Panel, width: int) -> stat.Panel | timeseries.Panel:
    builder = stat.Panel().height(4) if panel.is_number else timeseries.Panel().height(8)
    builder.title(panel.title).unit(panel.unit).span(width).datasource(SOURCE)
    for reference, (legend, query) in zip("ABCDEF", panel.queries.items()):
        target = prometheus.Dataquery().expr(query.replace("@", CLUSTER)).legend_format(legend).ref_id(reference)
        builder.with_target(target.instant() if panel.is_number else target.range())
    return builder


def build_dashboard(name: str, rows: Mapping[str, Sequence[Panel]]) -> dashboard.Dashboard:
    builder = dashboard.Dashboard("HoraeDB " + name).uid("horaedb-" + name.replace(" ", "-")).tags(["horaedb"]).refresh("30s").time("now-3h", "now")
    builder.with_variable(dashboard.DatasourceVariable("datasource").label("Prometheus").type("prometheus"))
    clusters = dashboard.QueryVariable("cluster").datasource(SOURCE).query('label_values(up{job="horaemeta"}, cluster)')
    builder.with_variable(clusters.refresh(VariableRefresh.ON_TIME_RANGE_CHANGED))
    for title, panels in rows.items():
        builder.with_row(dashboard.Row(title))
        for panel in panels:
            builder.with_panel(build_panel(panel, 24 // len(panels)))
    return builder


def files() -> dict[str, str]:
    """Return the path and the JSON of each dashboard."""
    dashboards = [build_dashboard(name, rows).build() for name, rows in DASHBOARDS.items()]
    return {"roles/monitoring/files/dashboards/%s.json" % model.uid: JSONEncoder(sort_keys=True, indent=1).encode(model) + "\n" for model in dashboards}
