# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The state of a cluster as one document, for status.yml and for programs. docs/monitoring.md describes its fields."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from datetime import datetime, timedelta
from typing import Any, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import damage, protection
from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks, moved_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.summary import summary
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import ERROR, WARNING
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import data_backups, journal
from ansible_collections.horaedb.cluster.plugins.module_utils.records.downtime import Downtimes
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.disk_rules import NODE_REMEDY
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import crashes
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.host_look import HostStatus
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.site_plan import SiteChange

# Increases if a field is removed or changes its meaning. New fields don't change it.
SCHEMA = 1

# Kind of problem -> remedy. The texts of other kinds contain their remedy.
REMEDIES = {
    checks.SILENT: "Check its log on that host. horaedb.cluster.site starts stopped daemons. If a disk is lost, see docs/troubleshooting.md#disasters.",
    checks.MEMBER: "Check HoraeMeta's log on that host. If the member has lost its disk, run horaedb.cluster.replace_member.",
    checks.STRANGER: (
        "If horaedb.cluster.replace_member has failed, run it again. Otherwise run horaedb.cluster.remove_member, or add the host to the group horaemeta."
    ),
    checks.LEADER: "An election takes up to 16 s. Run this again.",
    checks.CLUSTER: "Check HoraeMeta's log on the leader. If the inventory doesn't match the cluster, preflight names the variable to change.",
    checks.NODE: "Check HoraeDB's log on that host. horaedb.cluster.site starts stopped daemons.",
    checks.SHARD: "This is normal for a few seconds after a restart or an election. If it remains, run horaedb.cluster.repair.",
    checks.FORGOTTEN: "Run horaedb.cluster.repair.",
}
# Preflight refuses these playbooks during a planned downtime.
REFUSED_IN_DOWNTIME = ("cluster.plan", "cluster.remove_member", "cluster.repair", "cluster.replace_member", "cluster.site")
END_DOWNTIME = "horaedb.cluster.downtime -e horaedb_downtime=end --limit %s"
# Minimum free part of a disk.
LITTLE_SPACE = 0.1
# HoraeDB exits a few times at its start if HoraeMeta has no leader yet.
MANY_RESTARTS = 10
# systemd resets its restart counter only at the next manual start. A process that has run for an hour has recovered.
RECOVERED_SECONDS = 3600
# After many restarts, a younger process is taken to be in a crash loop.
CRASH_LOOP_SECONDS = 60
OLD_SNAPSHOT_DAYS = 7
# Seconds after two intervals, as in the alert HoraeDBBackupLate.
LATE_BACKUP = 600
# A snapshot's file name has the time at which saving began, and its record the time at which it ended.
SNAPSHOT_DURATION = timedelta(minutes=5)

# Inventory host -> its state, None if it is unreachable.
HostStates = Mapping[str, Optional[HostStatus]]


@dataclass(frozen=True)
class StatusFinding:
    """A finding of status.yml. host: an inventory host, or None for the whole cluster. kind: identifies the finding for programs."""

    severity: str
    host: Optional[str]
    what: str
    remedy: str
    kind: str = ""


def document(
    topology: Topology,
    info: Mapping[str, Any],
    host_states: HostStates,
    now: datetime,
    drift: Optional[Sequence[SiteChange]] = None,
    further_findings: Sequence[StatusFinding] = (),
) -> dict[str, Any]:
    """Return the document in JSON types. info: the result of cluster_info.

    drift: the changes that site.yml would make; None if the hosts weren't compared with the inventory. further_findings: of open_ports.py and alerts.py.
    """
    observation = Observation.from_dict(info["observation"])
    overview = summary(topology, observation)
    schedule = info.get("schedule") or {}
    downtimes = _downtimes(topology, observation)
    entry = observation.cluster.entry if observation.cluster else None
    # An interrupted repair must be completed first, even before a downtime ends.
    is_repair_interrupted = topology.static and entry is not None and entry.topology_type != "static"
    nodes = [_node(topology, observation, host_states, host, node) for host, node in overview["nodes"].items()]
    backups = info.get("backups") or {"seconds": 0, "saved": {}, "errors": {}}
    for node in nodes:
        saved = backups["saved"].get(node["host"])
        node["unsaved_minutes"] = round(max(0.0, (now - journal.time_of(saved)).total_seconds() / 60), 1) if saved else None
    file_findings = [finding for node in nodes for finding in _file_findings(topology, node, host_states.get(node["host"]))]
    overview["healthy"] &= all(finding.severity != ERROR for finding in file_findings)
    findings = [
        *file_findings,
        *_problems(topology, observation, downtimes, host_states),
        *_downtime_findings(downtimes, is_repair_interrupted),
        *_move_findings(topology, observation, bool(schedule.get("frozen"))),
        *_host_findings(host_states),
        *_drift_findings(drift or ()),
        *further_findings,
        *_backup_findings(backups, nodes),
        *_snapshot_findings(info.get("snapshot"), observation.leader is not None, host_states, now),
    ]
    return {
        "schema": SCHEMA,
        "at": journal.text_of(now),
        **{name: overview[name] for name in ("cluster", "topology_type", "healthy", "simulator", "leader", "shard_total", "cures", "endpoint")},
        "needs_login": any(node.users_file for node in topology.nodes),
        "view_known": observation.cluster is not None and observation.cluster.view is not None,
        "members": [_member(topology, observation, host_states, host, member) for host, member in overview["members"].items()],
        "nodes": nodes,
        "findings": [asdict(finding if is_repair_interrupted else _with_downtime_end(finding, downtimes)) for finding in findings],
        "procedures": schedule.get("procedures"),
        "drift": None if drift is None else [asdict(change) for change in drift],
        "operation": info.get("operation"),
        "journal": list(info.get("journal") or ()),
        "snapshot": info.get("snapshot"),
    }


def _member(topology: Topology, observation: Observation, host_states: HostStates, host: str, overview: Mapping[str, Any]) -> dict[str, Any]:
    state, leader = observation.member(host), observation.member(observation.leader or "")
    applied = state.applied if state else None
    leader_applied = leader.applied if leader else None
    member = topology.member(host)
    return {
        "host": host,
        **overview,
        "learner": state.learner if state else None,
        "database_bytes": state.database_bytes if state else None,
        "entries_behind": None if applied is None or leader_applied is None else max(0, leader_applied - applied),
        "service": _service(host_states, host, "horaemeta"),
        "keeper": _service(host_states, host, "horaedb-shard-keeper"),
        "disk": _disk(host_states, host, member.data_dir if member else ""),
    }


def _node(topology: Topology, observation: Observation, host_states: HostStates, host: str, overview: Mapping[str, Any]) -> dict[str, Any]:
    record = observation.cluster.record if observation.cluster else None
    node, host_state = topology.node(host), host_states.get(host) or HostStatus()
    files, service = host_state.files, host_state.services.get("horaedb")
    damaged = damage.in_shards(files["damaged"], overview["shards"]) if "damaged" in files else None
    is_crashing = service is not None and service.restarts >= MANY_RESTARTS and (service.uptime_seconds or 0) < CRASH_LOOP_SECONDS
    return {
        "host": host,
        **overview,
        "healthy": overview["healthy"] and not damaged and not is_crashing,
        "damaged_tables": damaged,
        "protected": not files["unprotected"] if "unprotected" in files else None,
        "recorded_shards": sorted(shard for shard, name in record.shards.items() if name == overview["name"]) if record else None,
        "service": _service(host_states, host, "horaedb"),
        "proxy": _service(host_states, host, "horaedb-meta-proxy"),
        "disk": _disk(host_states, host, node.data_dir if node else ""),
    }


def _service(host_states: HostStates, host: str, unit: str) -> Optional[dict[str, Any]]:
    host_state = host_states.get(host)
    service = host_state.services.get(unit) if host_state else None
    return asdict(service) if service else None


def _disk(host_states: HostStates, host: str, path: str) -> Optional[dict[str, Any]]:
    host_state = host_states.get(host)
    disk = host_state.disks.get(os.path.normpath(path)) if host_state else None
    return asdict(disk) if disk else None


def _lost_folders(host_states: HostStates, host: str) -> Sequence[str]:
    return (host_states.get(host) or HostStatus()).lost_folders


def _downtimes(topology: Topology, observation: Observation) -> Downtimes:
    """Return the planned downtimes. In dynamic topology, skip data nodes that were removed, because their downtime can't be ended."""
    recorded = observation.cluster.downtimes if observation.cluster else {}
    return {host: downtime for host, downtime in sorted(recorded.items()) if topology.static or topology.node(host)}


def _problems(topology: Topology, observation: Observation, downtimes: Downtimes, host_states: HostStates) -> Iterator[StatusFinding]:
    # A node in a planned downtime isn't a problem. Shards that no node serves are reported separately.
    expected = [checks.node_problem(topology, observation, host) for host in downtimes]
    for problem in checks.problems(topology, observation):
        if problem not in expected:
            yield StatusFinding(ERROR, problem.host, problem.text, _remedy(topology, observation, problem, host_states), problem.kind)


def _remedy(topology: Topology, observation: Observation, problem: checks.Problem, host_states: HostStates) -> str:
    if problem.kind == checks.SHARD and observation.silent_nodes:
        return "This is normal for a few seconds after an election. Start the data nodes that don't answer, and check again."
    if problem.kind == checks.SILENT and problem.host is None:
        return "These tables are unavailable. horaedb.cluster.site starts a stopped data node."
    node_service = _service(host_states, problem.host or "", "horaedb")
    node, record = topology.node(problem.host or ""), observation.record
    is_emptied = node and record and node.name in record.nodes and node.name not in record.shards.values()
    if node and is_emptied and host_states.get(node.host) and not node_service and problem == checks.node_problem(topology, observation, node.host):
        return "This data node was removed. Remove it from the group horaedb and run horaedb.cluster.site."
    if node_service and not node_service["active"] and problem == checks.node_problem(topology, observation, problem.host or ""):
        return "Its service isn't running. horaedb.cluster.site starts it. If its disk is lost, see docs/troubleshooting.md#disasters."
    silent = [member for member in topology.members if (state := observation.member(member.host)) and not state.reachable]
    if problem.kind != checks.SILENT or problem not in [checks.member_problem(topology, observation, member.host) for member in silent]:
        return REMEDIES.get(problem.kind, "")
    # The directory of a member that isn't installed yet is missing too.
    missing = {m.host: m.data_dir for m in silent if _service(host_states, m.host, "horaemeta") and not _disk(host_states, m.host, m.data_dir)}
    missing |= {m.host: m.data_folders[0] for m in silent if m.host not in missing and m.data_folders[0] in _lost_folders(host_states, m.host)}
    replacement = "replace_member -e horaemeta_replace=%s" % problem.host
    if problem.host in missing:
        playbook = "restore" if 2 * len(missing) >= len(topology.members) else replacement
        return "Its data directory %s is missing. Mount the disk, or run horaedb.cluster.%s if it is lost." % (missing[problem.host], playbook)
    if 2 * len(silent) >= len(topology.members):
        return "horaedb.cluster.site starts the stopped members if their disks are intact. If these disks are lost, run horaedb.cluster.restore."
    return "Check its log on that host. horaedb.cluster.site starts a stopped member. If its disk is lost, run horaedb.cluster.%s" % replacement


def _downtime_findings(downtimes: Downtimes, is_repair_interrupted: bool) -> Iterator[StatusFinding]:
    for host, downtime in downtimes.items():
        remedy = "Run horaedb.cluster.repair first." if is_repair_interrupted else "To end the downtime, run %s." % (END_DOWNTIME % host)
        yield StatusFinding(WARNING, host, "it is %s" % downtime, remedy, "downtime")


def _with_downtime_end(finding: StatusFinding, downtimes: Downtimes) -> StatusFinding:
    """Add the end of the downtime to remedies that are refused during a downtime."""
    if not downtimes or not any(name in finding.remedy for name in REFUSED_IN_DOWNTIME):
        return finding
    return replace(finding, remedy="%s Before that, run %s." % (finding.remedy, END_DOWNTIME % next(iter(downtimes))))


def _move_findings(topology: Topology, observation: Observation, frozen: bool) -> Iterator[StatusFinding]:
    """Yield the findings about moved shards."""
    if observation.record and observation.record.moving:
        message = "%s is unfinished" % observation.record.moving.describe(topology)
        yield StatusFinding(WARNING, None, message, "Unless it is still running, repeat horaedb.cluster.rebalance or remove_node.", "moving")
    if observation.record and observation.record.incomplete_shards:
        message = "the restore of the shards %s is unfinished" % list(observation.record.incomplete_shards)
        yield StatusFinding(WARNING, None, message, "Unless it is still running, repeat its command instead of a repair.", "recovery")
    if frozen:
        message = "HoraeMeta's scheduler is frozen, so the shards of a failed data node stay unavailable"
        yield StatusFinding(WARNING, None, message, "Unfreeze it with the module horaedb.cluster.shard. A change of leader also unfreezes it.", "frozen")
    for host in moved_shards.former_owners(topology, observation):
        # A stopped node doesn't need a restart.
        if host in observation.silent_nodes:
            continue
        message = "it gave shards to other data nodes, and HoraeDB may lose rows if one returns before the next restart"
        yield StatusFinding(WARNING, host, message, "Run horaedb.cluster.site, which restarts it.", "gave-shards")


def _file_findings(topology: Topology, entry: Mapping[str, Any], host_state: Optional[HostStatus]) -> Iterator[StatusFinding]:
    """Yield the findings about a data node's files. entry: its part of the document."""
    host, node = entry["host"], topology.node(entry["host"])
    if host_state is None or node is None:
        return
    for folder in [folder for folder in node.data_folders if folder in host_state.lost_folders][:1]:
        severity = WARNING if entry["downtime"] else ERROR
        yield StatusFinding(severity, host, "%s is missing, so HoraeDB refuses to start" % folder, NODE_REMEDY % host, "disk-missing")
    if entry["damaged_tables"]:
        yield StatusFinding(ERROR, host, damage.describe(host, entry["damaged_tables"]), damage.REMEDY, "damaged")
    for cause in host_state.crashes:
        description, remedy = crashes.CAUSES[cause]
        yield StatusFinding(WARNING if entry["healthy"] else ERROR, host, "within the last hour, " + description, remedy, cause)
    if host_state.files.get("unflushed"):
        yield StatusFinding(ERROR, host, "%s, so its WAL grows" % host_state.files["unflushed"], protection.FLUSH_REMEDY % host, "unflushed")
    if "msg" in host_state.files:
        yield StatusFinding(WARNING, host, "its tables weren't checked", str(host_state.files["msg"]), "unchecked")
    # The keeper stops with HoraeDB.
    if entry["protected"] is False and (entry["service"] or {}).get("active"):
        remedy = protection.REMEDY if node.has_data_keeper else "Set horaedb_data_keeper_enabled to true, and run horaedb.cluster.site."
        yield StatusFinding(WARNING, host, protection.describe(host, host_state.files["unprotected"]), remedy, "unprotected")


def _host_findings(host_states: HostStates) -> Iterator[StatusFinding]:
    for host, host_state in host_states.items():
        if host_state is None:
            message = "the command that reads its services and disks didn't run"
            yield StatusFinding(WARNING, host, message, "Log in with ssh and run: sudo sh -c id", "unreachable")
            continue
        for unit, service in host_state.services.items():
            if service.restarts >= MANY_RESTARTS and (service.uptime_seconds or 0) < RECOVERED_SECONDS:
                message = "systemd has restarted %s %d times, most recently within the last hour" % (unit, service.restarts)
                yield StatusFinding(WARNING, host, message, "Check its log on that host.", "restarts")
            if not service.active and unit in ("horaedb-meta-proxy", "horaedb-shard-keeper", "horaedb-https"):
                remedy = "Run horaedb.cluster.site, which starts it unless the inventory disables it."
                yield StatusFinding(WARNING, host, "%s isn't running" % unit, remedy, "stopped")
        for path, disk in host_state.disks.items():
            # Skip a directory inside another one on the same disk.
            if any(path.startswith(other + "/") and disk.total_bytes == outer.total_bytes for other, outer in host_state.disks.items()):
                continue
            if disk.free_bytes < LITTLE_SPACE * disk.total_bytes:
                message = "only %.0f%% of the disk of %s is free" % (100 * disk.free_bytes / disk.total_bytes, path)
                yield StatusFinding(WARNING, host, message, "Free some space.", "disk")


def _drift_findings(drift: Sequence[SiteChange]) -> Iterator[StatusFinding]:
    for change in drift:
        if change.known:
            message = "it differs from the inventory: horaedb.cluster.site would %s %s" % (change.what, change.daemon)
            yield StatusFinding(WARNING, change.host, message, "horaedb.cluster.plan shows the necessary restarts.", "drift")
        else:
            message = "%s can't be compared with the inventory: %s" % (change.daemon, change.what)
            yield StatusFinding(WARNING, change.host, message, "horaedb.cluster.site would fail in the same way.", "drift")


def _backup_findings(backups: Mapping[str, Any], nodes: Sequence[Mapping[str, Any]]) -> Iterator[StatusFinding]:
    if not backups["seconds"]:
        return
    if error := backups["errors"].get(data_backups.UPKEEP):
        yield StatusFinding(WARNING, None, "the retention or the check of the backups has failed", error, "backup")
    for node in nodes:
        if error := backups["errors"].get(node["host"]):
            yield StatusFinding(WARNING, node["host"], "its last backup has failed", error, "backup")
        elif 60 * (node["unsaved_minutes"] or 0) > 2 * backups["seconds"] + LATE_BACKUP:
            message = "its last backup is %d minutes old" % node["unsaved_minutes"]
            yield StatusFinding(WARNING, node["host"], message, "Run horaedb.cluster.backup, and check `systemctl status horaedb-backup` there.", "backup")


def _snapshot_findings(snapshot: Optional[Mapping[str, Any]], has_leader: bool, host_states: HostStates, now: datetime) -> Iterator[StatusFinding]:
    remedy = "Run horaedb.cluster.backup now. For regular backups of rows and metadata, set horaedb_backup_repository: docs/backup.md."
    if snapshot is None and not has_leader:
        message = "without a leader, the time of the last metadata backup can't be read"
        yield StatusFinding(WARNING, None, message, _snapshot_places(host_states), "snapshot")
    elif snapshot is None:
        yield StatusFinding(WARNING, None, "HoraeMeta's metadata has never been saved", remedy, "snapshot")
    elif (days := (now - journal.time_of(snapshot["at"])).days) >= OLD_SNAPSHOT_DAYS:
        yield StatusFinding(WARNING, None, "HoraeMeta's metadata was last saved %d days ago" % days, remedy, "snapshot")
    elif folder := _dir_of_missing_snapshot(snapshot, host_states):
        yield StatusFinding(WARNING, None, "no member has the last snapshot of the metadata in %s" % folder, remedy, "snapshot")


def _snapshot_places(host_states: HostStates) -> str:
    newest = [(max(state.snapshots), host, state.snapshot_dir) for host, state in host_states.items() if state and state.snapshots]
    if not newest:
        return "No snapshot was found on the members that could be checked. Look for a copy on the controller."
    name, host, folder = max(newest)
    return "The last snapshot file is %s:%s. horaedb.cluster.restore lists the members' sources, the best one first." % (host, os.path.join(folder, name))


def _dir_of_missing_snapshot(snapshot: Mapping[str, Any], host_states: HostStates) -> str:
    """Return the snapshot directory of the recorded member, if no member has a snapshot from that time. Empty otherwise."""
    earliest = (journal.time_of(snapshot["at"]) - SNAPSHOT_DURATION).strftime("%Y%m%dT%H%M%SZ")
    recorded = host_states.get(snapshot["host"])
    exists = any(name >= earliest for state in host_states.values() if state for name in state.snapshots)
    return recorded.snapshot_dir if recorded and not exists else ""
