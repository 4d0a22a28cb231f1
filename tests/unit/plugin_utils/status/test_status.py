"""The document of status.yml: it matches its schema whatever is down, and its tables fit a terminal."""

from __future__ import annotations

import json
import pathlib
import re
import subprocess
from collections.abc import Callable
from dataclasses import replace
from datetime import datetime, timezone
from typing import Any

import jsonschema
import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.records import cures, downtime
from ansible_collections.horaedb.cluster.plugins.module_utils.records.journal import JournalEntry, Operation
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import document, host_look, host_report, site_plan, table
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.host_look import Disk, HostStatus, ServiceState

from tests.unit.helpers.cluster_world import World

SCHEMA = json.loads((pathlib.Path(__file__).resolve().parents[4] / "docs" / "status.schema.json").read_text(encoding="utf-8"))


def allow_unknown_fields(schema: Any) -> Any:
    """Return a copy of the schema that allows unknown fields."""
    if isinstance(schema, dict):
        return {name: allow_unknown_fields(part) for name, part in schema.items() if name != "additionalProperties" or part is not False}
    return [allow_unknown_fields(part) for part in schema] if isinstance(schema, list) else schema


# The contract with consumers: docs/status.schema.json as it was when `schema` became 1. Don't change this copy while `schema` is 1.
SCHEMA_1 = allow_unknown_fields(json.loads(pathlib.Path(__file__).with_name("schema_1.json").read_text(encoding="utf-8")))
# jsonschema.validate() would check the schemas themselves at each call.
VALIDATORS = [jsonschema.validators.validator_for(schema)(schema) for schema in (SCHEMA, SCHEMA_1)]
NOW = datetime(2026, 12, 18, 12, 0, tzinfo=timezone.utc)
ANN = Operation(id="0123456789ab", what="restart.yml", who="ann", controller="laptop", since="2026-12-18T11:59:00Z")
SNAPSHOT = {"at": "2026-12-18T10:00:00Z", "host": "meta2", "size": 20512}
PREDICTED_CHANGE = {"changed": True, "stale": False, "running": "g1", "before": {"version": "2.1.0"}}
# Output from a host with systemd 252.
HOST_OUTPUT = """8212.34 16300.01
Id=horaemeta.service
LoadState=loaded
ActiveState=active
ActiveEnterTimestampMonotonic=1012345678
NRestarts=2
MemoryCurrent=47185920
EnvironmentFiles=/opt/horaemeta/generations/0659f33438ef/environment (ignore_errors=no)

Id=horaedb.service
LoadState=not-found
ActiveState=inactive
ActiveEnterTimestampMonotonic=0
NRestarts=0
MemoryCurrent=[not set]

Id=horaedb-shard-keeper.service
LoadState=loaded
ActiveState=failed
ActiveEnterTimestampMonotonic=1012345678
NRestarts=12
MemoryCurrent=18446744073709551615
EnvironmentFiles=/opt/horaedb-shard-keeper/generations/9adb2bbefe83/environment (ignore_errors=no)

manifest=/opt/horaemeta/generations/0659f33438ef {"generation": "0659f33438ef", "version": "HoraeMeta Server, no version in the build (sha256 3fd3a1b2c4d5)"}
manifest=/opt/horaedb-shard-keeper/generations/9adb2bbefe83
disk=/var/lib/horaemeta /dev/vda1 103081248 12345678 85477084 13% /
disk=/nowhere
"""
SERVICE = ServiceState(True, "HoraeDB Server\nVersion: 2.1.0", 7200, 0, 40 * 2**20)
HEALTHY_HOST = HostStatus(
    dict.fromkeys(("horaemeta", "horaedb-shard-keeper", "horaedb", "horaedb-meta-proxy"), SERVICE),
    {"/var/lib/horaemeta": Disk(50 * 2**30, 100 * 2**30), "/var/lib/horaedb": Disk(50 * 2**30, 100 * 2**30)},
)


def status(
    world: World, host_statuses: dict[str, HostStatus | None] | None = None, drift: list[site_plan.SiteChange] | None = None, **info_fields: Any
) -> dict[str, Any]:
    """Build the status document, and check that it matches the schemas and that its tables fit 100 columns."""
    info = {"observation": json.loads(json.dumps(observe(world.topology, 1, identify=True).to_dict())), "snapshot": SNAPSHOT, **info_fields}
    report = document.document(world.topology, info, dict.fromkeys(world.topology.hosts, HEALTHY_HOST) if host_statuses is None else host_statuses, NOW, drift)
    for validator in VALIDATORS:
        validator.validate(json.loads(json.dumps(report)))
    rows = [line for line in table.lines(report, NOW) if line.startswith(("leader ", "member ", "node "))]
    assert len(rows) == len(world.topology.members) + len(world.topology.nodes)
    # Ansible puts 8 characters before each row.
    assert [row for row in rows if len(row) > 92] == []
    return report


def test_long_names_fit_a_terminal(world: World) -> None:
    """A table is unreadable if each row wraps onto two lines."""
    report = status(world)
    for node in report["nodes"]:
        node.update(host="horaedb-%s.example.com" % node["host"], address="http://10.120.114.111:5440")
    lines = [line for line in table.lines(report, NOW) if "example.com" in line]
    assert len(lines) == 3 and max(map(len, lines)) <= 92 and all("healthy" in line and "2.1.0" in line for line in lines)


def test_the_document_stays_compatible_with_schema_1(world: World) -> None:
    """While `schema` is unchanged, fields may be added but must not be removed or change their type."""
    report = status(world)
    assert report["schema"] == document.SCHEMA == 1
    VALIDATORS[0].check_schema(SCHEMA)
    jsonschema.validate({**report, "new": 1, "members": [{**member, "new": 1} for member in report["members"]]}, SCHEMA_1)
    for broken in ({name: value for name, value in report.items() if name != "leader"}, {**report, "shard_total": "8"}):
        with pytest.raises(jsonschema.ValidationError):
            jsonschema.validate(broken, SCHEMA_1)


def test_a_healthy_cluster_shows_its_shards_and_has_no_findings(world: World) -> None:
    report = status(world)
    assert (report["healthy"], report["leader"], report["findings"]) == (True, "meta1", [])
    assert [node["shards"] for node in report["nodes"]] == [[0, 3, 6], [1, 4, 7], [2, 5]]
    assert report["members"][0]["entries_behind"] == 0 and report["members"][0]["disk"] == {"free_bytes": 50 * 2**30, "total_bytes": 100 * 2**30}
    lines = table.lines(report, NOW)
    assert lines[0] == "cluster defaultCluster: healthy, static topology, 8 of 8 shards mapped, leader meta1"
    [db1] = [line for line in lines if line.startswith("node  db1")]
    assert db1.split()[3:] == ["healthy", "0,", "3,", "6", "2.1.0", "2", "h", "0", "40", "MiB", "50", "GiB"]
    assert "last snapshot of the metadata: 2 h ago, on meta2" in lines
    assert lines[-1].startswith("query:  curl ")


@pytest.mark.parametrize("leader", ["meta1", None])
def test_without_a_leader_the_tables_are_unavailable_and_no_query_is_offered(world: World, leader: str | None) -> None:
    report = dict(status(world), leader=leader)
    lines = table.lines(report, NOW)
    assert report["endpoint"]
    assert ("unavailable" in lines[1]) is (leader is None)
    assert any("curl" in line for line in lines) is (leader is not None)


def test_the_status_works_when_every_host_is_unreachable(world: World) -> None:
    topology = world.topology
    world.stop()
    report = status(world, dict.fromkeys(topology.hosts), snapshot=None)
    assert (report["healthy"], report["leader"], report["endpoint"]) == (False, None, None)
    assert {finding["host"] for finding in report["findings"] if finding["kind"] == "unreachable"} == set(topology.hosts)
    lines = table.lines(report, NOW)
    assert "NOT HEALTHY" in lines[0]
    assert any(line.startswith("PROBLEM  member meta2") and "horaedb.cluster.site" in line for line in lines)
    assert [finding["host"] for finding in report["findings"] if "horaedb.cluster.restore" in finding["remedy"]] == ["meta1", "meta2", "meta3"]
    assert any("the last metadata backup can't be read" in line for line in lines)
    assert not any("never been saved" in line for line in lines)


@pytest.mark.parametrize(
    ("stopped", "emptied", "playbook"),
    [(["meta3"], [], "replace_member"), (["meta3"], ["meta3"], "replace_member"), (["meta2", "meta3"], ["meta2", "meta3"], "restore")],
)
def test_a_missing_data_directory_of_a_member_is_named_with_its_remedy(world, stopped, emptied, playbook):
    for host in stopped:
        world.members[host].stop()
    host_statuses = {host: replace(HEALTHY_HOST, disks={}) if host in emptied else HEALTHY_HOST for host in world.topology.hosts}
    [remedy] = [finding["remedy"] for finding in status(world, host_statuses)["findings"] if (finding["kind"], finding["host"]) == ("silent", "meta3")]
    assert ("/var/lib/horaemeta" in remedy, "horaedb.cluster." + playbook in remedy) == (bool(emptied), True)


@pytest.mark.parametrize(("unregistered", "kinds"), [("db2", ["silent", "silent"]), ("db3", ["silent", "silent", "shard"])])
def test_a_stopped_data_node_does_not_lead_to_a_repair(world, unregistered, kinds):
    world.diagnose = {"unregisteredShards": sorted(world.nodes[unregistered].shards), "unreadyShards": {}}
    world.nodes["db2"].stop()
    findings = status(world)["findings"]
    assert [finding["kind"] for finding in findings] == kinds
    assert not any("repair" in finding["remedy"] for finding in findings)


def test_hosts_excluded_by_limit_are_not_reported_as_unreachable(world: World) -> None:
    assert status(world, {"db1": HEALTHY_HOST})["findings"] == []


def test_the_disk_is_found_for_a_directory_with_a_trailing_slash(world: World) -> None:
    topology = replace(world.topology, nodes=tuple(replace(node, data_dir="/var/lib/horaedb/") for node in world.topology.nodes))
    report = document.document(topology, {"observation": observe(topology).to_dict(), "snapshot": SNAPSHOT}, {"db1": HEALTHY_HOST}, NOW)
    assert report["nodes"][0]["disk"] == {"free_bytes": 50 * 2**30, "total_bytes": 100 * 2**30}


def test_a_downtime_is_a_warning_and_unserved_shards_are_an_error(make_world: Callable[..., World]) -> None:
    """The remedy must be to end the downtime, not a command that is refused during a downtime."""
    end = "horaedb.cluster.downtime -e horaedb_downtime=end --limit db1"
    for kind, unserved in (("static", ["error"]), ("dynamic", [])):
        world = make_world(topology_type=kind)
        world.put(downtime.key("defaultCluster"), downtime.to_json({"db1": downtime.Downtime("2026-12-18T11:00:00Z", "ann", by_hand=True)}))
        if kind == "dynamic":
            for shard in (0, 3, 6):
                world.nodes["db2"].shards[shard] = world.nodes["db1"].shards.pop(shard)
                world.view[shard] = (shard, world.nodes["db2"].name)
        world.nodes["db1"].stop()
        *problems, downtime_finding = status(world)["findings"]
        assert (downtime_finding["host"], downtime_finding["severity"], end in downtime_finding["remedy"]) == ("db1", "warning", True)
        assert downtime_finding["what"] == "it is in a planned downtime since 2026-12-18T11:00:00Z, by ann"
        assert [finding["severity"] for finding in problems] == unserved
        assert all(finding["remedy"].endswith("%s." % end) for finding in problems)
    # An interrupted repair must be finished before the downtime can end.
    interrupted_world = make_world()
    interrupted_world.put(downtime.key("defaultCluster"), downtime.to_json({"db1": downtime.Downtime("2026-12-18T11:00:00Z", "ann", by_hand=True)}))
    interrupted_world.clusters[0]["TopologyType"] = "dynamic"
    assert not any(end in finding["remedy"] for finding in status(interrupted_world)["findings"])


def test_metadata_that_was_never_saved_is_a_warning(world: World) -> None:
    assert any(line.startswith("warning  HoraeMeta's metadata has never been saved") for line in table.lines(status(world, snapshot=None), NOW))


def test_a_hung_member_and_the_last_five_cures_are_shown(world: World) -> None:
    for number in range(7):
        cure = cures.Cured("name-meta2", "2026-11-27T10:00:0%dZ" % number, "it hung", 3.2)
        world.put(cures.key("defaultCluster", 1000 + number, "name-meta2"), cure.to_json())
    world.put(cures.key("defaultCluster", 2000, "x"), "nonsense")
    world.hangs, world.leader = {"meta2"}, "meta1"
    lines = table.lines(status(world), NOW)
    assert any(line.startswith("member  meta2") and "HANGS" in line for line in lines)
    assert [line for line in lines if line.startswith("cured")] == [
        "cured:  member name-meta2 was cured at 2026-11-27T10:00:0%dZ after 3.2 s: it hung" % number for number in range(2, 7)
    ]


def test_the_running_operation_and_the_journal_are_shown(world: World) -> None:
    finished = JournalEntry(replace(ANN, what="site.yml", since="2026-12-18T11:00:00Z"), "ok", ended="2026-12-18T11:00:21Z")
    entries = [json.loads(entry.to_json()) for entry in (finished, JournalEntry(ANN))]
    lines = table.lines(status(world, operation=ANN.to_dict(), journal=entries), NOW)
    assert any(line.startswith("running operation: restart.yml by ann on laptop") for line in lines)
    assert any(line.endswith("site.yml by ann on laptop  ok after 21 s") for line in lines)


@pytest.mark.parametrize(
    ("host_status", "kind"),
    [
        (replace(HEALTHY_HOST, disks={"/var/lib/horaedb": Disk(2**30, 100 * 2**30)}), "disk"),
        (replace(HEALTHY_HOST, services={"horaedb": replace(SERVICE, restarts=10, uptime_seconds=600)}), "restarts"),
        (replace(HEALTHY_HOST, services={"horaedb": replace(SERVICE, restarts=10, uptime_seconds=None, active=False)}), "restarts"),
        (replace(HEALTHY_HOST, services={"horaedb-meta-proxy": replace(SERVICE, active=False)}), "stopped"),
    ],
)
def test_low_disk_space_restarts_and_stopped_services_are_warnings(world: World, host_status: HostStatus, kind: str) -> None:
    """The remedy must not suggest journalctl, because the daemons log to files."""
    host_statuses = {**dict.fromkeys(world.topology.hosts, HEALTHY_HOST), "db2": host_status}
    [finding] = status(world, host_statuses)["findings"]
    assert (finding["severity"], finding["host"], finding["kind"]) == ("warning", "db2", kind)
    assert finding["remedy"] and "journalctl" not in finding["remedy"]


def test_restarts_before_the_last_hour_are_not_a_finding(world: World) -> None:
    """Otherwise the restarts after a power cut would remain a warning until the next regular start."""
    recovered = replace(HEALTHY_HOST, services={"horaedb": replace(SERVICE, restarts=83, uptime_seconds=7200)})
    assert status(world, {**dict.fromkeys(world.topology.hosts, HEALTHY_HOST), "db2": recovered})["findings"] == []


def test_each_full_disk_is_reported_once_including_a_separate_wal_disk(world: World) -> None:
    small, data = Disk(2**20, 2**30), "/var/lib/horaedb"
    host_status = replace(HEALTHY_HOST, disks={data: small, data + "/store": small, data + "/wal": Disk(2**20, 2**40)})
    messages = [finding["what"] for finding in status(world, {"db1": host_status})["findings"]]
    assert [word for text in messages for word in text.split() if word.startswith("/")] == [data, data + "/wal"]


def test_an_old_snapshot_is_a_warning(world: World) -> None:
    [finding] = status(world, snapshot={**SNAPSHOT, "at": "2026-12-11T11:00:00Z"})["findings"]
    assert (finding["severity"], finding["what"]) == ("warning", "HoraeMeta's metadata was last saved 7 days ago")


@pytest.mark.parametrize(
    ("files", "is_missing"),
    [
        ({"meta2": ["20261218T095959Z.snapshot"]}, False),
        ({"meta1": ["20261218T095958Z.snapshot"], "meta2": []}, False),
        ({"meta1": []}, False),
        ({"meta2": []}, True),
        ({"meta2": ["20261217T100000Z.snapshot", "other.snapshot"]}, True),
    ],
)
def test_a_deleted_snapshot_is_a_warning(world, tmp_path, files, is_missing):
    host_statuses = {}
    for host, names in files.items():
        folder = tmp_path / ("%s's backups" % host)
        folder.mkdir()
        for name in names:
            (folder / name).touch()
        command = host_look.command(world.topology, host, str(folder))
        host_statuses[host] = replace(
            host_look.parse(subprocess.run(["sh"], input=command, capture_output=True, text=True, check=True).stdout), services={}, disks={}
        )
    report = status(world, host_statuses)
    assert [(finding["kind"], finding["severity"], finding["host"]) for finding in report["findings"]] == [("snapshot", "warning", None)] * is_missing
    assert any(line.startswith("last snapshot") for line in table.lines(report, NOW)) == (not is_missing)


def test_data_nodes_are_not_called_healthy_without_a_shard_map(world):
    rows = table.node_rows({**status(world), "view_known": False})
    assert [row[table.NODES.index("state")] for row in rows] == ["running"] * 3


def test_a_frozen_scheduler_and_moved_shards_are_reported(make_world: Callable[..., World]) -> None:
    """The operator must learn that no shard would be taken over, and that a data node needs a restart."""
    world = make_world(topology_type="dynamic")
    assert status(world)["findings"] == []
    observation = observe(world.topology)
    verify.write_record(world.topology, observation, verify.assignment_of(world.topology, observation), 1.0)
    world.nodes["db2"].shards[0] = world.nodes["db1"].shards.pop(0)
    world.view[0] = (0, world.nodes["db2"].name)
    report = status(world, schedule={"procedures": [17], "frozen": True})
    assert [(finding["host"], finding["severity"], finding["what"].split(",")[0]) for finding in report["findings"]] == [
        (None, "warning", "HoraeMeta's scheduler is frozen"),
        ("db1", "warning", "it gave shards to other data nodes"),
    ]
    assert "HoraeMeta is moving shards: procedure 17" in table.lines(report, NOW)
    world.nodes["db1"].stop()
    assert not any("gave shards" in finding["what"] for finding in status(world)["findings"]), "a stopped data node needs no restart"


def test_drift_from_the_inventory_is_reported_per_host(world: World) -> None:
    """A change that never reached its host must be visible. A cluster that wasn't compared must not appear to be free of drift."""
    assert status(world)["drift"] is None and status(world, drift=[])["drift"] == []
    predicted = {
        "db1": {"horaedb": {**PREDICTED_CHANGE, "stale": True}, "meta_proxy": {**PREDICTED_CHANGE, "changed": False}},
        "db2": {"horaedb": {"failed": True, "msg": "why"}},
    }
    report = status(world, drift=site_plan.changes(predicted))
    assert [(entry["host"], entry["daemon"], entry["known"]) for entry in report["drift"]] == [("db1", "horaedb", True), ("db2", "horaedb", False)]
    assert [(entry["host"], entry["severity"]) for entry in report["findings"]] == [("db1", "warning"), ("db2", "warning")]
    assert "horaedb.cluster.site" in report["findings"][0]["what"] and "why" in report["findings"][1]["what"]


def test_a_long_shard_list_is_shown_as_a_count(world: World) -> None:
    """Otherwise a cluster with 256 shards has lines that are too long for any terminal."""
    report = status(world)
    report["nodes"][0]["shards"] = list(range(100))
    assert any(line.startswith("node  db1") and "  100 shards  " in line for line in table.lines(report, NOW))


def test_host_output_is_parsed_into_services_and_disks() -> None:
    """systemd's placeholder for a missing value isn't a number, and a unit that doesn't exist isn't a stopped unit."""
    host_status = host_look.parse(HOST_OUTPUT.replace("\n", "\r\n"))
    version = "HoraeMeta Server, no version in the build (sha256 3fd3a1b2c4d5)"
    assert host_status.services == {
        "horaemeta": ServiceState(True, version, 7200, 2, 47185920, "0659f33438ef"),
        "horaedb-shard-keeper": ServiceState(False, None, None, 12, None, "9adb2bbefe83"),
    }
    assert host_status.disks == {"/var/lib/horaemeta": Disk(85477084 * 1024, 103081248 * 1024)}
    assert host_look.parse("") == HostStatus()


def test_the_checked_directories_include_the_store_and_the_wal(world: World) -> None:
    """Otherwise the disk of the write-ahead log could fill up without a warning."""
    inside = ["/var/lib/horaedb", "/var/lib/horaedb/store", "/var/lib/horaedb/wal"]
    assert host_look.directories(world.topology, "db1") == inside and host_look.outermost(inside) == inside[:1]


def test_a_multiline_version_is_read_with_both_sh_and_bash(world: World, tmp_path: pathlib.Path) -> None:
    """The real HoraeMeta prints its version on several lines, and the builtin echo differs between shells."""
    folder, data = tmp_path / "generations" / "0659f33438ef", tmp_path / "a disk"
    folder.mkdir(parents=True)
    data.mkdir()
    (folder / "manifest.json").write_text(json.dumps({"version": "HoraeMeta Server\nGit branch:v2.1.0"}), encoding="utf-8")
    systemctl = tmp_path / "systemctl"
    systemctl.write_text(
        "#!/bin/sh\necho \"$@\" >%s/arguments\ncat <<'E'\n%s\nE\n" % (tmp_path, HOST_OUTPUT.split("\n\n")[0].replace("/opt/horaemeta", str(tmp_path)))
    )
    systemctl.chmod(0o755)
    members = [replace(member, data_dir=str(data)) for member in world.topology.members]
    command = host_look.command(replace(world.topology, members=tuple(members)), "meta1")
    for shell in ("sh", "bash"):
        result = subprocess.run([shell], input=command, env={"PATH": "%s:/usr/bin:/bin" % tmp_path}, capture_output=True, text=True, check=True, timeout=30)
        host_status = host_look.parse(result.stdout)
        assert host_status.services["horaemeta"].version == "HoraeMeta Server\nGit branch:v2.1.0", shell
        assert host_status.disks[str(data)].total_bytes > 0 and result.stderr == ""
    assert (tmp_path / "arguments").read_text().split()[2:] == ["horaemeta", "horaedb-shard-keeper"]


def test_the_host_report_command_is_valid_shell_and_reads_the_logs() -> None:
    command = host_report.command(["/var/log/horaedb"], "")
    assert "for folder in /var/log/horaedb;" in command and "--since '2 hours ago'" in command
    assert subprocess.run(["sh", "-n"], input=command, text=True, check=False).returncode == 0


@pytest.mark.parametrize(
    ("results", "nodes", "lost", "patterns"),
    [
        ({"db1": {"horaedb": {**PREDICTED_CHANGE, "changed": False}}}, [], [], ["nothing"]),
        (dict.fromkeys(("meta1", "meta2"), {"horaemeta": {"changed": True, "before": {}}}), [], [], ["site", "install .*horaemeta .*meta1, meta2"]),
        ({"db1": {"horaedb": {**PREDICTED_CHANGE, "stale": True, "differs": ["program"]}}}, [], [], ["site", "the program of horaedb"]),
        (
            {
                "db1": {"horaedb": {**PREDICTED_CHANGE, "stale": True}},
                "db2": {"horaedb": {**PREDICTED_CHANGE, "running": None}},
                "db3": {"meta_proxy": PREDICTED_CHANGE},
            },
            ["db2", "db1"],
            [3, 4],
            ["site", "configuration .*horaedb .*db1", "start horaedb .*db2", "files .*meta_proxy .*db3", "shards 3, 4", "restart .*db2, db1"],
        ),
    ],
)
def test_the_plan_lists_installations_changes_lost_shards_and_restarts(results: Any, nodes: list[str], lost: list[int], patterns: list[str]) -> None:
    assert all(re.search(pattern, line) for pattern, line in zip(patterns, site_plan.lines(results, [], nodes, lost, {}), strict=True))


@pytest.mark.parametrize(("names", "expected"), [((), "No snapshot"), (("20261217T100000Z.snapshot", "20261218T100000Z.snapshot"), "meta2:/b/20261218T")])
def test_without_a_leader_only_snapshots_that_exist_are_named(world, names, expected):
    world.stop()
    states = {"meta1": replace(HEALTHY_HOST, snapshot_dir="/b", snapshots=names[:1]), "meta2": replace(HEALTHY_HOST, snapshot_dir="/b", snapshots=names)}
    [remedy] = [finding["remedy"] for finding in status(world, states, snapshot=None)["findings"] if finding["kind"] == "snapshot"]
    assert expected in remedy


@pytest.mark.parametrize("is_active", [False, True])
def test_a_stopped_service_is_named_as_the_cause_of_a_silent_data_node(world, is_active):
    world.nodes["db2"].stop()
    state = replace(HEALTHY_HOST, services={"horaedb": replace(HEALTHY_HOST.services["horaedb"], active=is_active)})
    [remedy] = [finding["remedy"] for finding in status(world, {"db2": state})["findings"] if finding["host"] == "db2"]
    assert ("isn't running" in remedy, "log" in remedy) == (not is_active, is_active)


DAMAGED = {"name": "cpu", "shard": 0, "missing": 2, "example": "/var/lib/horaedb/store/0/1/5.sst"}


@pytest.mark.parametrize(
    ("changes", "kinds", "is_node_healthy", "is_cluster_healthy"),
    [
        ({"files": {"damaged": [], "unprotected": ""}}, [], True, True),
        ({"files": {"damaged": [DAMAGED], "unprotected": ""}}, ["damaged"], False, False),
        ({"files": {"damaged": [{**DAMAGED, "shard": 99}], "unprotected": ""}}, [], True, True),
        ({"files": {"damaged": [], "unprotected": "the data keeper hangs"}}, ["unprotected"], True, True),
        ({"files": {"msg": "Input/output error"}}, ["unchecked"], True, True),
        ({"lost_folders": ["/var/lib/horaedb/wal/manifest"]}, ["disk-missing"], True, False),
        ({"services": {"horaedb": replace(SERVICE, restarts=20, uptime_seconds=3)}}, ["restarts"], False, True),
    ],
)
def test_the_files_and_crashes_of_a_data_node_decide_its_health(make_world, changes, kinds, is_node_healthy, is_cluster_healthy):
    report = status(make_world(), {"db1": replace(HEALTHY_HOST, **changes)})
    assert [finding["kind"] for finding in report["findings"]] == kinds
    assert (report["nodes"][0]["healthy"], report["healthy"]) == (is_node_healthy, is_cluster_healthy)


def test_a_data_node_with_a_closed_shard_is_not_healthy(make_world):
    world = make_world()
    observation = observe(world.topology, 1, identify=True)
    first = replace(observation.nodes[0], shards=dict.fromkeys(observation.nodes[0].shards, "Opening"))
    report = status(world, observation=replace(observation, nodes=(first, *observation.nodes[1:])).to_dict())
    assert [node["host"] for node in report["nodes"] if not node["healthy"]] == ["db1"]


def test_a_build_of_horaemeta_shows_its_commit():
    assert table.version({"version": "HoraeMeta Server\nGit commit:%s\nGit branch:HEAD\nBuild date:2024/11/01T10:00:00" % ("57ca07b1" * 5)}) == "57ca07b"
