"""The document that status.yml shows: it keeps to its schema, whatever is down, and its tables fit a terminal."""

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
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.host_look import Disk, HostLook, ServiceState

from tests.unit.helpers.cluster_world import World

SCHEMA = json.loads((pathlib.Path(__file__).resolve().parents[4] / "docs" / "status.schema.json").read_text(encoding="utf-8"))


def open_for_more(schema: Any) -> Any:
    """The same schema, but that there may be fields that it doesn't know."""
    if isinstance(schema, dict):
        return {name: open_for_more(part) for name, part in schema.items() if name != "additionalProperties" or part is not False}
    return [open_for_more(part) for part in schema] if isinstance(schema, list) else schema


# What programs were promised: docs/status.schema.json as it was when `schema` became 1. It stays as it is for as long as that is 1.
PROMISED = open_for_more(json.loads(pathlib.Path(__file__).with_name("schema_1.json").read_text(encoding="utf-8")))
NOW = datetime(2026, 12, 18, 12, 0, tzinfo=timezone.utc)
ANN = Operation(id="0123456789ab", what="restart.yml", who="ann", controller="laptop", since="2026-12-18T11:59:00Z")
SAVED = {"at": "2026-12-18T10:00:00Z", "host": "meta2", "size": 20512}
# As a host with systemd 252 answers.
SAID = """8212.34 16300.01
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
LOOK = HostLook(
    dict.fromkeys(("horaemeta", "horaedb-shard-keeper", "horaedb", "horaedb-meta-proxy"), SERVICE),
    {"/var/lib/horaemeta": Disk(50 * 2**30, 100 * 2**30), "/var/lib/horaedb": Disk(50 * 2**30, 100 * 2**30)},
)


def status(world: World, looks: dict[str, HostLook | None] | None = None, drift: list[site_plan.SiteChange] | None = None, **more: Any) -> dict[str, Any]:
    """Every document of these tests keeps to the schema, and its tables to 100 columns."""
    info = {"observation": json.loads(json.dumps(observe(world.topology, 1, identify=True).to_dict())), "snapshot": SAVED, **more}
    made = document.document(world.topology, info, dict.fromkeys(world.topology.hosts, LOOK) if looks is None else looks, NOW, drift)
    for schema in (SCHEMA, PROMISED):
        jsonschema.validate(json.loads(json.dumps(made)), schema)
    rows = [line for line in table.lines(made, NOW) if line.startswith(("leader ", "member ", "node "))]
    assert len(rows) == len(world.topology.members) + len(world.topology.nodes)
    # Ansible puts 8 characters before each.
    assert [row for row in rows if len(row) > 92] == []
    return made


def test_long_names_fit_a_terminal(world: World) -> None:
    """Breaks when each row of a table takes two lines, and nobody can read it."""
    made = status(world)
    for node in made["nodes"]:
        node.update(host="horaedb-%s.example.com" % node["host"], address="http://10.120.114.111:5440")
    lines = [line for line in table.lines(made, NOW) if "example.com" in line]
    assert len(lines) == 3 and max(map(len, lines)) <= 92 and all("healthy" in line and "2.1.0" in line for line in lines)


def test_a_program_that_reads_the_document_can_go_on_doing_so(world: World) -> None:
    """Breaks when a field goes, or gets another type, while `schema` is the same. A new one does no harm."""
    made = status(world)
    assert made["schema"] == document.SCHEMA == 1
    jsonschema.validate({**made, "new": 1, "members": [{**member, "new": 1} for member in made["members"]]}, PROMISED)
    for broken in ({name: value for name, value in made.items() if name != "leader"}, {**made, "shard_total": "8"}):
        with pytest.raises(jsonschema.ValidationError):
            jsonschema.validate(broken, PROMISED)


def test_a_healthy_cluster(world: World) -> None:
    """Breaks when somebody is told of a problem that there isn't, or isn't told who has what."""
    made = status(world)
    assert (made["healthy"], made["leader"], made["findings"]) == (True, "meta1", [])
    assert [node["shards"] for node in made["nodes"]] == [[0, 3, 6], [1, 4, 7], [2, 5]]
    assert made["members"][0]["entries_behind"] == 0 and made["members"][0]["disk"] == {"free_bytes": 50 * 2**30, "total_bytes": 100 * 2**30}
    said = table.lines(made, NOW)
    assert said[0] == "cluster defaultCluster: healthy, static topology, 8 of 8 shards mapped, leader meta1"
    [db1] = [line for line in said if line.startswith("node  db1")]
    assert db1.split()[3:] == ["healthy", "0,", "3,", "6", "2.1.0", "2", "h", "0", "40", "MiB", "50", "GiB"]
    assert "last snapshot of the metadata: 2 h ago, on meta2" in said
    assert said[-1].startswith("query:  curl ")


def test_nothing_answers_and_nobody_could_be_reached(world: World) -> None:
    """Breaks when status fails just when somebody needs it."""
    topology = world.topology
    world.stop()
    made = status(world, dict.fromkeys(topology.hosts), snapshot=None)
    assert (made["healthy"], made["leader"], made["endpoint"]) == (False, None, None)
    assert {finding["host"] for finding in made["findings"] if finding["kind"] == "unreachable"} == set(topology.hosts)
    said = table.lines(made, NOW)
    assert "NOT HEALTHY" in said[0]
    assert any(line.startswith("PROBLEM  member meta2") and "horaedb.cluster.site" in line for line in said)
    assert any("the last metadata backup can't be read" in line for line in said)
    assert not any("never been saved" in line for line in said)


def test_a_host_that_nobody_asked(world: World) -> None:
    """Breaks when --limit calls all other hosts unreachable."""
    assert status(world, {"db1": LOOK})["findings"] == []


def test_a_directory_with_a_slash_at_its_end_has_a_disk(world: World) -> None:
    topology = replace(world.topology, nodes=tuple(replace(node, data_dir="/var/lib/horaedb/") for node in world.topology.nodes))
    made = document.document(topology, {"observation": observe(topology).to_dict(), "snapshot": SAVED}, {"db1": LOOK}, NOW)
    assert made["nodes"][0]["disk"] == {"free_bytes": 50 * 2**30, "total_bytes": 100 * 2**30}


def test_a_data_node_that_is_away_on_purpose(make_world: Callable[..., World]) -> None:
    """Breaks when the advice is one that the downtime has refused, when tables that can't be read are no problem, or when a downtime alone is one."""
    end = "horaedb.cluster.downtime -e horaedb_downtime=end --limit db1"
    for kind, unserved in (("static", ["error"]), ("dynamic", [])):
        world = make_world(topology_type=kind)
        world.put(downtime.key("defaultCluster"), downtime.to_json({"db1": downtime.Downtime("2026-12-18T11:00:00Z", "ann", by_hand=True)}))
        if kind == "dynamic":
            for shard in (0, 3, 6):
                world.nodes["db2"].shards[shard] = world.nodes["db1"].shards.pop(shard)
                world.view[shard] = (shard, world.nodes["db2"].name)
        world.nodes["db1"].stop()
        *problems, away = status(world)["findings"]
        assert (away["host"], away["severity"], end in away["remedy"]) == ("db1", "warning", True)
        assert away["what"] == "it is in a planned downtime since 2026-12-18T11:00:00Z, by ann"
        assert [one["severity"] for one in problems] == unserved
        assert all(one["remedy"].endswith("%s." % end) for one in problems)
    # A repair that was cut off is ended before a downtime can be.
    cut_off = make_world()
    cut_off.put(downtime.key("defaultCluster"), downtime.to_json({"db1": downtime.Downtime("2026-12-18T11:00:00Z", "ann", by_hand=True)}))
    cut_off.clusters[0]["TopologyType"] = "dynamic"
    assert not any(end in one["remedy"] for one in status(cut_off)["findings"])


def test_metadata_that_were_never_saved(world: World) -> None:
    assert any(line.startswith("warning  HoraeMeta's metadata has never been saved") for line in table.lines(status(world, snapshot=None), NOW))


def test_who_hangs_and_what_was_cured(world: World) -> None:
    for number in range(7):
        one = cures.Cured("name-meta2", "2026-11-27T10:00:0%dZ" % number, "it hung", 3.2)
        world.put(cures.key("defaultCluster", 1000 + number, "name-meta2"), one.to_json())
    world.put(cures.key("defaultCluster", 2000, "x"), "nonsense")
    world.hangs, world.leader = {"meta2"}, "meta1"
    said = table.lines(status(world), NOW)
    assert any(line.startswith("member  meta2") and "HANGS" in line for line in said)
    assert [line for line in said if line.startswith("cured")] == [
        "cured:  member name-meta2 was cured at 2026-11-27T10:00:0%dZ after 3.2 s: it hung" % number for number in range(2, 7)
    ]


def test_who_is_at_work_and_what_was_done(world: World) -> None:
    done = JournalEntry(replace(ANN, what="site.yml", since="2026-12-18T11:00:00Z"), "ok", ended="2026-12-18T11:00:21Z")
    entries = [json.loads(entry.to_json()) for entry in (done, JournalEntry(ANN))]
    said = table.lines(status(world, operation=ANN.to_dict(), journal=entries), NOW)
    assert any(line.startswith("running operation: restart.yml by ann on laptop") for line in said)
    assert any(line.endswith("site.yml by ann on laptop  ok after 21 s") for line in said)


@pytest.mark.parametrize(
    ("look", "kind"),
    [
        (replace(LOOK, disks={"/var/lib/horaedb": Disk(2**30, 100 * 2**30)}), "disk"),
        (replace(LOOK, services={"horaedb": replace(SERVICE, restarts=10, uptime_seconds=600)}), "restarts"),
        (replace(LOOK, services={"horaedb": replace(SERVICE, restarts=10, uptime_seconds=None, active=False)}), "restarts"),
        (replace(LOOK, services={"horaedb-meta-proxy": replace(SERVICE, active=False)}), "stopped"),
    ],
)
def test_what_a_host_is_warned_of(world: World, look: HostLook, kind: str) -> None:
    """Breaks when one isn't told of, or when somebody is sent to the journal: the daemons write into files."""
    looks = {**dict.fromkeys(world.topology.hosts, LOOK), "db2": look}
    [finding] = status(world, looks)["findings"]
    assert (finding["severity"], finding["host"], finding["kind"]) == ("warning", "db2", kind)
    assert finding["remedy"] and "journalctl" not in finding["remedy"]


def test_restarts_before_the_last_hour_are_no_finding(world: World) -> None:
    """Breaks when the restarts after a power cut stay a warning until the next regular start."""
    recovered = replace(LOOK, services={"horaedb": replace(SERVICE, restarts=83, uptime_seconds=7200)})
    assert status(world, {**dict.fromkeys(world.topology.hosts, LOOK), "db2": recovered})["findings"] == []


def test_a_full_disk_is_told_once_unless_the_log_has_one_of_its_own(world: World) -> None:
    """Breaks when the disk of the write-ahead log may run full, and nobody is warned."""
    small, data = Disk(2**20, 2**30), "/var/lib/horaedb"
    look = replace(LOOK, disks={data: small, data + "/store": small, data + "/wal": Disk(2**20, 2**40)})
    found = [finding["what"] for finding in status(world, {"db1": look})["findings"]]
    assert [word for text in found for word in text.split() if word.startswith("/")] == [data, data + "/wal"]


def test_an_old_snapshot_is_warned_of(world: World) -> None:
    [finding] = status(world, snapshot={**SAVED, "at": "2026-12-11T11:00:00Z"})["findings"]
    assert finding["what"] == "HoraeMeta's metadata was last saved 7 days ago"


@pytest.mark.parametrize(
    ("files", "hosts"),
    [
        ({"meta2": ["20261218T095959Z.snapshot"]}, []),
        ({"meta1": ["20261218T095958Z.snapshot"], "meta2": []}, []),
        ({"meta1": []}, []),
        ({"meta2": []}, ["meta2"]),
        ({"meta2": ["20261217T100000Z.snapshot", "other.snapshot"]}, ["meta2"]),
    ],
)
def test_a_deleted_snapshot_is_a_warning(world, tmp_path, files, hosts):
    looks = {}
    for host, names in files.items():
        folder = tmp_path / ("%s's backups" % host)
        folder.mkdir()
        for name in names:
            (folder / name).touch()
        command = host_look.command(world.topology, host, str(folder))
        looks[host] = replace(host_look.parse(subprocess.run(["sh"], input=command, capture_output=True, text=True, check=True).stdout), services={}, disks={})
    assert [(finding["kind"], finding["host"]) for finding in status(world, looks)["findings"]] == [("snapshot", host) for host in hosts]


def test_data_nodes_are_not_called_healthy_without_a_shard_map(world):
    rows = table.node_rows({**status(world), "view_known": False})
    assert [row[table.NODES.index("state")] for row in rows] == ["running"] * 3


def test_what_the_scheduler_does_and_who_gave_shards_away(make_world: Callable[..., World]) -> None:
    """Breaks when nobody is told that no shard would be taken over, or that a data node has to be restarted."""
    world = make_world(topology_type="dynamic")
    assert status(world)["findings"] == []
    seen = observe(world.topology)
    verify.write_record(world.topology, seen, verify.assignment_of(world.topology, seen), 1.0)
    world.nodes["db2"].shards[0] = world.nodes["db1"].shards.pop(0)
    world.view[0] = (0, world.nodes["db2"].name)
    made = status(world, schedule={"procedures": [17], "frozen": True})
    assert [(one["host"], one["severity"], one["what"].split(",")[0]) for one in made["findings"]] == [
        (None, "warning", "HoraeMeta's scheduler is frozen"),
        ("db1", "warning", "it gave shards to other data nodes"),
    ]
    assert "HoraeMeta is moving shards: procedure 17" in table.lines(made, NOW)
    world.nodes["db1"].stop()
    assert not any("gave shards" in one["what"] for one in status(world)["findings"]), "it is dead"


def test_where_hosts_differ_from_the_inventory(world: World) -> None:
    """Breaks when a change that was never brought to its host is seen by nobody, or when a cluster that nobody has compared passes for equal."""
    assert status(world)["drift"] is None and status(world, drift=[])["drift"] == []
    foreseen = {"db1": {"horaedb": {**FORESEEN, "stale": True}, "meta_proxy": {**FORESEEN, "changed": False}}, "db2": {"horaedb": {"failed": True, "msg": "why"}}}
    made = status(world, drift=site_plan.changes(foreseen))
    assert [(one["host"], one["daemon"], one["known"]) for one in made["drift"]] == [("db1", "horaedb", True), ("db2", "horaedb", False)]
    assert [(one["host"], one["severity"]) for one in made["findings"]] == [("db1", "warning"), ("db2", "warning")]
    assert "horaedb.cluster.site" in made["findings"][0]["what"] and "why" in made["findings"][1]["what"]


def test_many_shards_are_counted(world: World) -> None:
    """Breaks when a cluster of 256 shards has lines that no terminal shows."""
    made = status(world)
    made["nodes"][0]["shards"] = list(range(100))
    assert any(line.startswith("node  db1") and "  100 shards  " in line for line in table.lines(made, NOW))


def test_a_host_s_answer() -> None:
    """Breaks when a number that systemd doesn't have is taken for one, or a unit that isn't there for one that is down."""
    look = host_look.parse(SAID.replace("\n", "\r\n"))
    version = "HoraeMeta Server, no version in the build (sha256 3fd3a1b2c4d5)"
    assert look.services == {
        "horaemeta": ServiceState(True, version, 7200, 2, 47185920, "0659f33438ef"),
        "horaedb-shard-keeper": ServiceState(False, None, None, 12, None, "9adb2bbefe83"),
    }
    assert look.disks == {"/var/lib/horaemeta": Disk(85477084 * 1024, 103081248 * 1024)}
    assert host_look.parse("") == HostLook()


def test_directories_are_those_of_the_host(world: World) -> None:
    """Breaks when the disk of the write-ahead log may run full, and nobody is warned."""
    inside = ["/var/lib/horaedb", "/var/lib/horaedb/store", "/var/lib/horaedb/wal"]
    assert host_look.directories(world.topology, "db1") == inside and host_look.outermost(inside) == inside[:1]


def test_what_the_shell_says(world: World, tmp_path: pathlib.Path) -> None:
    """Breaks when nobody is told the version of the real HoraeMeta, which says several lines, on a host whose shell has an echo of its own."""
    folder, data = tmp_path / "generations" / "0659f33438ef", tmp_path / "a disk"
    folder.mkdir(parents=True)
    data.mkdir()
    (folder / "manifest.json").write_text(json.dumps({"version": "HoraeMeta Server\nGit branch:v2.1.0"}), encoding="utf-8")
    systemctl = tmp_path / "systemctl"
    systemctl.write_text("#!/bin/sh\necho \"$@\" >%s/asked\ncat <<'E'\n%s\nE\n" % (tmp_path, SAID.split("\n\n")[0].replace("/opt/horaemeta", str(tmp_path))))
    systemctl.chmod(0o755)
    members = [replace(member, data_dir=str(data)) for member in world.topology.members]
    command = host_look.command(replace(world.topology, members=tuple(members)), "meta1")
    for shell in ("sh", "bash"):
        said = subprocess.run([shell], input=command, env={"PATH": "%s:/usr/bin:/bin" % tmp_path}, capture_output=True, text=True, check=True, timeout=30)
        look = host_look.parse(said.stdout)
        assert look.services["horaemeta"].version == "HoraeMeta Server\nGit branch:v2.1.0", shell
        assert look.disks[str(data)].total_bytes > 0 and said.stderr == ""
    assert (tmp_path / "asked").read_text().split()[2:] == ["horaemeta", "horaedb-shard-keeper"]


def test_what_a_host_reports_is_read_from_its_logs() -> None:
    said = host_report.command(["/var/log/horaedb"], "")
    assert "for folder in /var/log/horaedb;" in said and "--since '2 hours ago'" in said
    assert subprocess.run(["sh", "-n"], input=said, text=True, check=False).returncode == 0


FORESEEN = {"changed": True, "stale": False, "running": "g1", "before": {"version": "2.1.0"}}


@pytest.mark.parametrize(
    ("results", "members", "nodes", "lost", "patterns"),
    [
        ({"db1": {"horaedb": {**FORESEEN, "changed": False}}}, [], [], [], ["nothing"]),
        (
            {"meta1": {"horaemeta": {"changed": True, "before": {}}}, "meta2": {"horaemeta": {"changed": True, "before": {}}}},
            *([], [], []),
            ["site", "install .*horaemeta .*meta1, meta2"],
        ),
        ({"db1": {"horaedb": {**FORESEEN, "stale": True, "differs": ["program"]}}}, [], [], [], ["site", "the program of horaedb"]),
        (
            {"db1": {"horaedb": {**FORESEEN, "stale": True}}, "db2": {"horaedb": {**FORESEEN, "running": None}}, "db3": {"meta_proxy": FORESEEN}},
            *([], ["db2", "db1"], [3, 4]),
            ["site", "configuration .*horaedb .*db1", "start horaedb .*db2", "files .*meta_proxy .*db3", "shards 3, 4", "restart .*db2, db1"],
        ),
    ],
)
def test_a_plan(results: Any, members: list[str], nodes: list[str], lost: list[int], patterns: list[str]) -> None:
    assert all(re.search(pattern, line) for pattern, line in zip(patterns, site_plan.lines(results, members, nodes, lost, {}), strict=True))
