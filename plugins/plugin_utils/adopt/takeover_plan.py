# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The values of takeover.yml that follow from all hosts' results of the action `former_daemon`."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt import takeover_variables

NAMES = {"horaemeta": "HoraeMeta", "horaedb": "HoraeDB"}


def summary(results: Mapping[str, Mapping[str, Any]], preflight: Mapping[str, Any]) -> dict[str, Any]:
    """results: daemon -> host -> result. preflight: its result, which is empty before preflight."""
    former = {daemon: {host: result for host, result in hosts.items() if result.get("former")} for daemon, hosts in results.items()}
    new = [result for hosts in former.values() for result in hosts.values() if "variables" in result]
    groups = {next(iter(hosts.values()))["group"]: {host: result["variables"] for host, result in hosts.items()} for hosts in former.values() if new and hosts}
    files = takeover_variables.files(new[0]["folder"], json.loads(json.dumps(groups))) if new else []
    # If preflight has refused the first run, the variables exist, but the operator hasn't seen a plan.
    unreviewed = [result for hosts in former.values() for result in hosts.values() if new or not result["has_plan"]]
    values = {
        "files": files,
        "secrets": takeover_variables.vault_names("".join(file["content"] for file in files)),
        "plan_file": "%s/%s" % (unreviewed[0]["folder"], takeover_variables.PLAN) if unreviewed else "",
        "hosts": [{"name": result["host"], **result["variables"], **result["for_this_run"]} for result in new],
        "disks": {host: result["former"]["shards"] for host, result in former["horaedb"].items()},
    }
    return {**values, **_after_preflight(former, preflight)} if preflight.get("topology") else values


def _after_preflight(former: Mapping[str, Mapping[str, Any]], preflight: Mapping[str, Any]) -> dict[str, Any]:
    addresses = {member["host"]: member["address"] for member in preflight["topology"]["members"]}
    # Any other address may be a load balancer's.
    targets = {result["meta_host"] for result in former["horaedb"].values()}
    contacted = [host for host, address in addresses.items() if address in targets or targets - set(addresses.values())]
    members = sorted((host for host in addresses if host in former["horaemeta"]), key=lambda host: (host == preflight["leader"], host in contacted))
    order = [("horaemeta", host) for host in members] + [("horaedb", host) for host in former["horaedb"]]
    moves = {(move["daemon"], move["host"]): move["directories"] for move in preflight["moving"]}
    return {
        "order": [{"host": host, "group": daemon + "_to_take_over"} for daemon, host in order],
        "contacted": contacted,
        "plan": "\n".join(line for daemon, host in order for line in _describe(daemon, host, former[daemon][host], moves.get((daemon, host), ()))),
    }


def _describe(daemon: str, host: str, result: Mapping[str, Any], moves: Sequence[Mapping[str, str]]) -> list[str]:
    former, targets = result["former"], {move["source"]: move["target"] for move in moves}
    lines = ["disable and keep " + starter for starter in former["starters"]] or ["nothing was found that starts it at a boot; if something does, disable it"]
    for name in former["suspects"]:
        doubt = "it only seems to mention the program. If it starts the daemon, add it to horaedb_takeover_include"
        lines.append("leave %s alone, because %s" % (name, "it is in horaedb_takeover_exclude" if name in former["choices"]["exclude"] else doubt))
    for choice, names in former["choices"].items():
        lines += ["%s in horaedb_takeover_%s has no effect on this daemon" % (name, choice) for name in names if name not in former["candidates"]]
    for path in dict.fromkeys(former["directories"].values()):
        reason = takeover_variables.reason_to_move(path, former) or "%s_data_dir is different" % daemon
        lines.append("copy %s to %s, because %s" % (path, targets[path], reason) if path in targets else "keep the data in " + path)
    return ["%s: replace %s, process %d" % (host, NAMES[daemon], former["pid"]), *("  " + line for line in (*lines, *result["notes"]))]
