"""`promtool test rules` for every alert: each case lists all alerts that fire at a minute."""

import json

import pytest
import yaml

from lab import engine
from tests.support.monitored import SERVER
from tests.support.playbook import ROOT

RULES = ROOT / "roles/monitoring/files/rules/horaedb.yml"
SILENT = {'node_up{host="db1"}': "0x90", 'shards{host="db1",state="unavailable"}': "3x90", 'up{job="horaedb",instance="db1"}': "0x90"}
PLAYBOOK = {"operation_running": "1x90"}
DOWN = {'member_healthy{host="m1"}': "0x90", 'member_healthy{host="m2"}': "1x90"}
LEADER = {'etcd_server_is_leader{job="horaemeta",instance="m1"}': "1x90", 'up{job="horaedb-keeper",instance="m2"}': "1x90"}
CURE = {'horaedb_shard_keeper_cures_total{instance="m1",result="done"}': "0x4 1x90"}
FAILURES = {'horaedb_shard_keeper_%s_total{instance="m1",result="failed"}' % name: "0x90" for name in ("moves", "cures", "repairs")}
DISK = 'node_filesystem_%s_bytes{job="horaedb-host",instance="db1",mountpoint="/"}'
ETCD, FSYNC = '{job="horaemeta",instance="m1"}', 'etcd_disk_wal_fsync_duration_seconds_bucket{job="horaemeta",instance="m1",le="%s"}'
ROWS, ROWS_AGE = 'backup_timestamp_seconds{kind="rows",host="db1"}', 'backup_max_age_seconds{kind="rows"}'
MOVE = {'shard_moving{shard="3",host="db1",target="db2"}': "1x90"}
CERTIFICATE = 'certificate_expiry_timestamp_seconds{host="db1"}'
DATA_KEEPER, PROTECTED = ('%s{job="horaedb-data-keeper",instance="db1"}' % name for name in ("up", "horaedb_data_keeper_protected"))
CRASH = 'horaedb_crash_timestamp_seconds{instance="db1",cause="%s"}'
# Name, series with one value a minute, the minute, and the alerts as `name host`. Time begins at 0. The prefix horaedb_cluster_ is omitted.
CASES = [
    ("silent node", SILENT, 10, ["HoraeDBNodeSilent db1"]),
    ("short silence", {'node_up{host="db1"}': "1 0 1x9"}, 2, []),
    ("one keeper is cut off", {'node_up{host="db1",instance="m1"}': "0x9", 'node_up{host="db1",instance="m2"}': "1x9"}, 5, []),
    ("during a playbook", {**SILENT, **PLAYBOOK}, 14, []),
    ("too long during a playbook", {**SILENT, **PLAYBOOK}, 17, ["HoraeDBNodeSilent db1"]),
    ("before a playbook", {**SILENT, **MOVE, "operation_running": "0x7 1x9"}, 10, ["HoraeDBNodeSilent db1", "HoraeDBMoveUnfinished db1"]),
    ("solved by a playbook", {'node_up{host="db1"}': "0x5 1x9", "operation_running": "0x3 1x9"}, 7, []),
    ("during a downtime", {**SILENT, 'downtime_start_timestamp_seconds{host="db1"}': "0x90"}, 60, []),
    ("downtime of another node", {**SILENT, 'downtime_start_timestamp_seconds{host="db2"}': "0x90"}, 5, ["HoraeDBNodeSilent db1"]),
    ("forgotten downtime", {'downtime_start_timestamp_seconds{host="db1"}': "0x300"}, 241, ["HoraeDBDowntimeForgotten db1"]),
    ("long playbook", {"operation_start_timestamp_seconds": "0x300"}, 241, ["HoraeDBOperationTooLong"]),
    ("closed shard", {'shards{host="db1",state="unavailable"}': "1x9"}, 3, ["HoraeDBShardsUnavailable db1"]),
    ("misplaced shard", {'shards{host="db1",state="misplaced"}': "1x9"}, 2, ["HoraeDBShardsMisplaced db1"]),
    ("forgotten shard", {'forgotten_shards{host="db1"}': "2x9", "unmapped_shards": "2x9"}, 5, ["HoraeDBShardsForgotten db1"]),
    ("unmapped shard", {"unmapped_shards": "2x9"}, 3, ["HoraeDBShardsUnmapped"]),
    ("one of five members", {**DOWN, "quorum_margin": "1x9"}, 2, ["HoraeMetaMemberDown m1"]),
    ("one of three members", {**DOWN, "quorum_margin": "0x9"}, 2, ["HoraeMetaNoQuorumMargin m1"]),
    ("single member", {'member_healthy{host="m1"}': "1x9", "quorum_margin": "0x9"}, 5, []),
    ("no quorum", {**DOWN, **LEADER, "quorum_margin": "-2x9", "has_leader": "0x9"}, 2, ["HoraeMetaNoLeader"]),
    ("lasting hang", {'horaedb_shard_keeper_hung{instance="m1"}': "1x9"}, 1, ["HoraeMetaLeaderHangs m1"]),
    ("cure", CURE, 6, ["HoraeMetaLeaderCured m1"]),
    ("cure during a playbook", {**CURE, **PLAYBOOK}, 6, []),
    ("no keeper", LEADER, 2, ["HoraeDBNoActiveKeeper m1"]),
    ("active keeper", {**LEADER, 'horaedb_shard_keeper_state{state="watch"}': "1x9"}, 5, []),
    ("failing keeper", {**FAILURES, next(iter(FAILURES)): "0+1x20"}, 10, ["HoraeDBKeeperCannotAct m1"]),
    ("stopped proxy", {'up{job="horaedb-proxy",instance="db1"}': "0x9", 'up{job="other",instance="x"}': "0x9"}, 6, ["HoraeDBTargetDown db1"]),
    ("dead data keeper", {DATA_KEEPER: "0x9"}, 6, ["HoraeDBNodeUnprotected db1"]),
    ("failing data keeper", {DATA_KEEPER: "1x9", PROTECTED: "0x9"}, 3, ["HoraeDBNodeUnprotected db1"]),
    ("working data keeper", {DATA_KEEPER: "1x9", PROTECTED: "1x9"}, 6, []),
    ("data keeper of a silent node", {**SILENT, DATA_KEEPER: "0x9"}, 6, ["HoraeDBNodeSilent db1"]),
    ("damaged table", {'horaedb_data_keeper_missing_files{instance="db1",table="cpu"}': "2x9"}, 1, ["HoraeDBTableDamaged db1"]),
    ("out of memory", {CRASH % "out-of-memory": "0x20"}, 1, ["HoraeDBOutOfMemory db1"]),
    ("SIGBUS", {CRASH % "disk-full": "0x20"}, 1, ["HoraeDBKilledByFullDisk db1"]),
    ("earlier crash", {CRASH % "out-of-memory": "0x20"}, 16, []),
    ("failed flush", {'horaedb_data_keeper_flush_failed{instance="db1"}': "1x9"}, 1, ["HoraeDBFlushFails db1"]),
    ("failed backup", {'backup_failed{host="db1"}': "1x9", 'backup_failed{host="db2"}': "0x9"}, 3, ["HoraeDBBackupFails db1"]),
    ("late backup", {ROWS: "1x20", "backup_interval_seconds": "60x20"}, 13, ["HoraeDBBackupLate db1"]),
    ("slow backup", {ROWS: "1x20", "backup_interval_seconds": "60x20"}, 11, []),
    ("full etcd", {"etcd_mvcc_db_total_size_in_bytes" + ETCD: "9x9", "etcd_server_quota_backend_bytes" + ETCD: "10x9"}, 6, ["HoraeMetaDatabaseNearQuota m1"]),
    ("slow fsync", {FSYNC % "0.5": "0x20", FSYNC % "1": "0+9x20", FSYNC % "+Inf": "0+9x20"}, 15, ["HoraeMetaSlowFsync m1"]),
    ("fast fsync", {FSYNC % "0.5": "0+9x20", FSYNC % "1": "0+9x20", FSYNC % "+Inf": "0+9x20"}, 15, []),
    ("filling disk", {DISK % "avail": "200-1x60", DISK % "size": "1000x60"}, 30, ["HoraeDBDiskFillsUp db1"]),
    ("steady disk", {DISK % "avail": "200x60", DISK % "size": "1000x60"}, 30, []),
    ("full disk", {DISK % "avail": "0x9", DISK % "size": "1000x9"}, 3, ["HoraeDBDiskFillsUp db1"]),
    ("old backup", {ROWS: "1x20", ROWS_AGE: "600x20"}, 11, ["HoraeDBBackupOld db1"]),
    ("recent backup", {ROWS: "1x20", ROWS_AGE: "600x20"}, 9, []),
    ("no limit for backups", {ROWS: "1x20", ROWS_AGE: "0x20"}, 11, []),
    ("no backup yet", {ROWS: "0x90", ROWS_AGE: "600x90"}, 60, []),
    ("no backup for a day", {ROWS: "0x1500", ROWS_AGE: "600x1500"}, 1441, ["HoraeDBBackupMissing db1"]),
    ("interrupted move", MOVE, 6, ["HoraeDBMoveUnfinished db1"]),
    ("running move", {**MOVE, **PLAYBOOK}, 60, []),
    ("expiring certificate", {CERTIFICATE: "%dx9" % (13 * 86400)}, 1, ["HoraeDBCertificateExpires db1"]),
    ("valid certificate", {CERTIFICATE: "%dx9" % (15 * 86400)}, 1, []),
]


def with_cluster(series):
    name, _brace, labels = series.partition("{")
    prefix = "" if name == "up" or name.startswith(("horaedb_", "etcd_", "node_filesystem")) else "horaedb_cluster_"
    return '%s%s{cluster="c",%s' % (prefix, name, labels or "}")


def test_every_alert_has_a_case_and_names_a_playbook():
    alerts = [rule for group in yaml.safe_load(RULES.read_text())["groups"] for rule in group["rules"] if "alert" in rule]
    assert {alert["alert"] for alert in alerts} == {alert.split()[0] for case in CASES for alert in case[3]}
    assert all("horaedb.cluster." in alert["annotations"]["description"] for alert in alerts)


@pytest.mark.parametrize(("series", "minute", "alerts"), [pytest.param(*case[1:], id=case[0]) for case in CASES])
def test_alerts(machines, tmp_path, series, minute, alerts):
    samples = [{"labels": '{alertname="%s",host="%s"}' % alert.partition(" ")[::2], "value": 1} for alert in alerts]
    case = {
        "interval": "1m",
        "input_series": [{"series": with_cluster(name), "values": values} for name, values in series.items()],
        "promql_expr_test": [{"expr": 'count by (alertname, host) (ALERTS{alertstate="firing"})', "eval_time": "%dm" % minute, "exp_samples": samples}],
    }
    (tmp_path / "case.yml").write_text(json.dumps({"rule_files": ["rules.yml"], "evaluation_interval": "15s", "tests": [case]}).replace(',host=\\"\\"', ""))
    (tmp_path / "rules.yml").write_text(RULES.read_text())
    engine.docker("cp", "%s/." % tmp_path, machines.container(SERVER) + ":/srv/")
    assert "SUCCESS" in machines.on(SERVER).check_output("promtool test rules /srv/case.yml")
