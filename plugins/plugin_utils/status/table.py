# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The status document as text: tables for a terminal of 100 columns, then the findings with their remedies."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import State
from ansible_collections.horaedb.cluster.plugins.module_utils.health.summary import query
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import ERROR
from ansible_collections.horaedb.cluster.plugins.module_utils.records.journal import JournalEntry, Operation
from ansible_collections.horaedb.cluster.plugins.module_utils.records.snapshots import TakenSnapshot

# 100 columns, less Ansible's indentation.
WIDTH = 92
# Columns that are removed first if a table is too wide. Many restarts are also a finding.
OPTIONAL_COLUMNS = ("restarts", "memory", "address", "database", "up")
# Longer lists of shards are replaced by their number.
LONGEST_LIST = 14
# Matches the version in a program's output, or the start of its commit or digest if the build has no version.
_VERSION = re.compile(r"\d+\.\d+\.\d+[\w.+-]*|(?<=sha256 )\w{7}|(?<=Git commit:)[0-9a-f]{7}")


def lines(document: Mapping[str, Any], now: datetime) -> list[str]:
    text = ["cluster %s: %s, %s" % (document["cluster"], health(document), about(document))]
    if not document["leader"]:
        text.append("No leader was found. Without one, the tables of all data nodes are unavailable.")
    if document["simulator"]:
        text.append("THESE ARE SIMULATORS, not HoraeDB. Their speed and data mean nothing for the real daemons")
    text += ["", *fitting([MEMBERS, *map(member_row, document["members"])]), "", *fitting([NODES, *node_rows(document)]), ""]
    text += [finding_line(finding) for finding in document["findings"]]
    text += ["cured:  " + outage for outage in document["cures"]]
    if document["procedures"]:
        text.append("HoraeMeta is moving shards: procedure %s" % ", ".join(map(str, document["procedures"])))
    if document["operation"]:
        text.append("running operation: %s" % Operation.from_dict(document["operation"]))
    entries = [JournalEntry.from_json(json.dumps(entry)) for entry in document["journal"]]
    text += (["journal:"] if entries else []) + ["  " + line for entry in entries for line in entry.lines()]
    # A finding about the snapshot replaces this line.
    if document["snapshot"] and not any(finding["kind"] == "snapshot" for finding in document["findings"]):
        snapshot = TakenSnapshot(**document["snapshot"])
        text.append("last snapshot of the metadata: %s ago, on %s" % (snapshot.age(now), snapshot.host))
    unsaved = {node["host"]: node.get("unsaved_minutes") for node in document["nodes"]}
    if any(minutes is not None for minutes in unsaved.values()):
        text.append("rows without a backup: " + ", ".join("%s %s" % (host, "all" if age is None else "%g min" % age) for host, age in unsaved.items()))
    text += monitoring_lines(document["monitoring"]) if document.get("monitoring") else []
    # Without a leader, a data node can't look up the table.
    if document["endpoint"] and document["leader"]:
        text.append("query:  %s" % query(document["endpoint"], document.get("needs_login", False)))
    return text


def monitoring_lines(monitoring: Mapping[str, Any]) -> list[str]:
    text = [
        "monitoring: Prometheus on %s at %s, firing alerts: %s" % (server["host"], server["listen"], "unknown" if alerts is None else len(alerts))
        for server in monitoring["servers"]
        for alerts in [server["alerts"]]
    ]
    return text + (["monitoring: the files for your Prometheus are in %s" % monitoring["files"]] if monitoring["files"] else [])


def about(document: Mapping[str, Any]) -> str:
    served = sum(len(node["shards"]) for node in document["nodes"])
    mapped = "%d of %d shards mapped" % (served, document["shard_total"]) if document["view_known"] else "shard map unknown"
    return "%s topology, %s, leader %s" % (document["topology_type"], mapped, document["leader"] or "unknown")


MEMBERS = ("", "host", "address", "state", "version", "up", "restarts", "memory", "database", "disk free")
NODES = ("", "host", "address", "state", "shards", "version", "up", "restarts", "memory", "disk free")


def role(member: Mapping[str, Any]) -> str:
    return "leader" if member["leads"] else "learner" if member["learner"] else "member"


def member_row(member: Mapping[str, Any]) -> Sequence[str]:
    state = "HANGS" if member["state"] == State.HUNG.value else health(member)
    behind = member["entries_behind"] or 0
    return (
        *(role(member), member["host"], address(member), "%s, %d behind" % (state, behind) if behind > 100 else state),
        *(_version(member), *_service(member["service"])),
        *(size(member["database_bytes"]), _free(member["disk"])),
    )


def node_rows(document: Mapping[str, Any]) -> list[Sequence[str]]:
    return [_node_row(node, document["view_known"]) for node in document["nodes"]]


def _node_row(node: Mapping[str, Any], view_known: bool) -> Sequence[str]:
    shards = ", ".join(map(str, node["shards"])) or ("none" if view_known else "-")
    # Without HoraeMeta a data node still answers, but may have closed its shards.
    state = "running" if node["healthy"] and not view_known else health(node)
    return (
        *("node", node["host"], address(node), "away" if node["downtime"] else state),
        *(shards if len(shards) <= LONGEST_LIST else "%d shards" % len(node["shards"]), _version(node)),
        *(*_service(node["service"]), _free(node["disk"])),
    )


def columns(rows: Sequence[Sequence[str]]) -> list[str]:
    widths = [max(map(len, column)) for column in zip(*rows)]
    return ["  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in rows]


def fitting(rows: Sequence[Sequence[str]]) -> list[str]:
    """Return the table. While it is too wide, remove the least important column."""
    lines = columns(rows)
    for title in OPTIONAL_COLUMNS:
        if max(map(len, lines)) > WIDTH and title in rows[0]:
            index = rows[0].index(title)
            rows = [[*row[:index], *row[index + 1 :]] for row in rows]
            lines = columns(rows)
    return lines


def finding_line(finding: Mapping[str, Any]) -> str:
    # Some findings already contain the host.
    prefix = "%s: " % finding["host"] if finding["host"] and finding["host"] not in finding["what"] else ""
    return ("%s  %s%s. %s" % ("PROBLEM" if finding["severity"] == ERROR else "warning", prefix, finding["what"], finding["remedy"])).rstrip()


def address(entry: Mapping[str, Any]) -> str:
    return str(entry["address"]).removeprefix("http://")


def health(entry: Mapping[str, Any]) -> str:
    return "healthy" if entry["healthy"] else "NOT HEALTHY"


def _version(entry: Mapping[str, Any]) -> str:
    return version(entry["service"] or {}) or version(entry) or "-"


def version(entry: Mapping[str, Any]) -> str:
    match = _VERSION.search(entry.get("version") or "")
    return match.group(0) if match else ""


def _service(service: Optional[Mapping[str, Any]]) -> tuple[str, str, str]:
    if service is None:
        return "-", "-", "-"
    return _age(service["uptime_seconds"]), str(service["restarts"]), size(service["memory_bytes"])


def _age(seconds: Optional[int]) -> str:
    if seconds is None:
        return "-"
    for unit, length in (("d", 86400), ("h", 3600), ("min", 60)):
        if seconds >= 2 * length:
            return "%d %s" % (seconds // length, unit)
    return "%d s" % seconds


def size(size: Optional[int]) -> str:
    if size is None:
        return "-"
    for unit, length in (("TiB", 2**40), ("GiB", 2**30), ("MiB", 2**20)):
        if size >= length:
            return "%.*f %s" % (1 if size < 10 * length else 0, size / length, unit)
    return "%d KiB" % (size // 1024)


def _free(disk: Optional[Mapping[str, Any]]) -> str:
    return size(disk["free_bytes"]) if disk else "-"
