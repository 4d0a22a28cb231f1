# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The configuration of the shard keeper of one member, from the model. The keeper itself is in roles/shard_keeper."""

from __future__ import annotations

import hashlib
import json
from dataclasses import dataclass
from typing import Any, Dict, List, Mapping, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api import metadata
from ansible_collections.horaedb.cluster.plugins.module_utils.health.member import ROUTED_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.handover import YOUNG
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.heartbeats import longest_period
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import cures, operation_lock
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.keeper_program import program_config
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.systemd_unit import host_files

NAME = "horaedb-shard-keeper"
# These files are in the RuntimeDirectory of the keeper's unit.
RESTART_REQUEST = "/run/%s/restart-horaemeta" % NAME
KILL_REQUEST = "/run/%s/kill-horaemeta" % NAME

_SYSTEMD = "/etc/systemd/system/"

# A constant of HoraeMeta: seconds after a node's last heartbeat.
FORGOTTEN = 10.0
# Seconds from the decision to move the leadership until the move must be complete: two attempts of a request, and the move.
ROOM = 2.0
# Seconds. The time between two polls.
INTERVAL = 0.5
# Seconds between two moves, and seconds that a running node's shard may be missing in the shard map in dynamic topology.
PAUSE = 5.0
UNMAPPED = 10.0


def keeper_config(topology: Topology, host: str, spec: Mapping[str, Any]) -> Dict[str, Any]:
    """Return the options of the module `daemon` for the keeper on a member's host: `configs`, `files`, `links` and `environment`.

    `config` is the content of keeper.json.
    `spec`: port, silence, silence_locked, user, state_dir, log_dir, and optionally repair and monitoring, the result of topology_check.
    Raises ValueError if the host has no member.
    """
    member = topology.member(host)
    if member is None:
        raise ValueError("%s is not a HoraeMeta member of this topology" % host)
    silence, silence_locked = _silences(topology, float(spec["silence"]), float(spec["silence_locked"]))
    # A single member can't move its leadership, so it is restarted instead. With other members, only a hung member is restarted.
    alone = len(topology.members) == 1
    helpers = [_kill(), _restart()] if alone else [_kill()]
    units = [unit for helper in helpers for unit in helper.units]
    monitoring = spec.get("monitoring") or {}
    settings = {
        "cluster": topology.cluster,
        "topology_type": topology.topology_type,
        "member": member.name,
        "members": [{"name": m.name, "api": m.api.url, "etcd": m.etcd.url, "client_url": m.client_url} for m in topology.members],
        "nodes": {node.name: node.http.url for node in topology.nodes},
        "lock_key": operation_lock.key(topology.cluster),
        "root_path": topology.root_path,
        "leader_key": metadata.leader_key(topology.root_path),
        "view_key": metadata.map_version_key(topology.root_path),
        "cures_prefix": cures.prefix(topology.cluster),
        "silence": silence,
        "silence_locked": silence_locked,
        "repair": bool(spec.get("repair", True)),
        "unmapped": UNMAPPED,
        "pause": PAUSE,
        "interval": INTERVAL,
        "timeout": ROUTED_TIMEOUT,
        "port": int(spec["port"]),
        "metrics_file": "%s/shard_keeper.prom" % spec["state_dir"],
        "addresses_file": "%s/node_addresses.json" % spec["state_dir"],
        "restart_file": RESTART_REQUEST if alone else "",
        "kill_file": KILL_REQUEST,
        "bind": "0.0.0.0" if monitoring else "127.0.0.1",
        "shard_total": topology.shard_total,
        "hosts": {**{m.name: m.host for m in topology.members}, **{node.name: node.host for node in topology.nodes}},
        "hosts_with_rows": [node.host for node in topology.nodes if node.store_dir],
        "backup_ages": monitoring.get("backup_ages", {}),
        "certificates": monitoring.get("certificates", {}),
    }
    return {
        "config": settings,
        "configs": [program_config("shard_keeper", "shard_keeper"), {"name": "keeper.json", "content": json.dumps(settings, indent=4, sort_keys=True)}],
        "files": host_files(NAME, spec["user"], [spec["state_dir"]], spec["log_dir"]) + units,
        # Starts and stops the path units together with the keeper.
        "links": [
            {"path": "/etc/systemd/system/%s.service.wants/%s" % (NAME, helper.path), "target": _SYSTEMD + helper.path} for helper in helpers
        ],
        # Part of the keeper's generation, so that systemd reloads the units when they change.
        "environment": {"HELPER_UNITS": _digest(units)},
    }


def _silences(topology: Topology, silence: float, silence_locked: float) -> Tuple[float, float]:
    """Limit the configured times: a healthy node must not count as silent, and a silent node must be protected before its shards are forgotten."""
    minimum = INTERVAL + ROUTED_TIMEOUT
    maximum = FORGOTTEN - ROOM - longest_period(topology)
    bounded = max(minimum, min(silence, maximum))
    return bounded, max(bounded, min(silence_locked, maximum))


@dataclass(frozen=True)
class _Helper:
    """A unit that runs as root for the unprivileged keeper. The keeper creates the file `request`, and systemd starts the unit."""

    name: str
    request: str
    waits_for: str
    does: str
    start: Tuple[str, ...]

    @property
    def path(self) -> str:
        return "%s-%s.path" % (NAME, self.name)

    @property
    def service(self) -> str:
        return "%s-%s.service" % (NAME, self.name)

    @property
    def units(self) -> List[Dict[str, str]]:
        path = [
            "[Unit]",
            "Description=Waits for the shard keeper's request to %s" % self.waits_for,
            "PartOf=%s.service" % NAME,
            "",
            "[Path]",
            "PathExists=%s" % self.request,
            "Unit=%s" % self.service,
            "",
        ]
        service = [
            "[Unit]",
            "Description=%s" % self.does,
            "StartLimitIntervalSec=0",
            "",
            "[Service]",
            "Type=oneshot",
            # Remove the request first. Otherwise the unit would be started again and again.
            "ExecStartPre=/bin/rm -f %s" % self.request,
            *self.start,
            "",
        ]
        return [
            {"path": _SYSTEMD + name, "content": "\n".join(lines), "mode": "0644", "apply": "none"}
            for name, lines in ((self.path, path), (self.service, service))
        ]


def _restart() -> _Helper:
    """Restart a single member, which then no longer expires the data nodes that sent it heartbeats."""
    return _Helper(
        "restart",
        RESTART_REQUEST,
        "restart HoraeMeta",
        "Restarts HoraeMeta, so that it doesn't expire a silent data node",
        # A member that an operator has stopped stays stopped.
        ("ExecStart=/bin/systemctl try-restart horaemeta.service",),
    )


def _kill() -> _Helper:
    """Kill a hung member, which ignores SIGTERM. Its own unit restarts it, unless the unit is being stopped.

    All processes of the unit are killed. With podman these are the client and the member, with docker only the client, whose unit then removes the
    container. A young process was started after the hung one and is spared.
    """
    script = (
        # Field 22 of the process's stat is its start time in 1/100 s after the boot. Field 2 is its name in brackets, which may contain anything.
        "start() { read -r stat < /proc/$1/stat; set -- ${stat##*) }; echo ${20}; }",
        "pid=$(systemctl show --property=MainPID --value horaemeta.service)",
        'if [ -r "/proc/$pid/stat" ] && [ $(($(start $$) - $(start "$pid"))) -ge %d ]' % (YOUNG * 100),
        "then exec systemctl kill --signal=SIGKILL horaemeta.service; fi",
    )
    return _Helper(
        "kill",
        KILL_REQUEST,
        "kill a HoraeMeta that hangs",
        "Kills a HoraeMeta that hangs, so that its own unit starts it again",
        ("ExecStart=/bin/sh -c '%s'" % "; \\\n    ".join(line.replace("$", "$$") for line in script),),
    )


def _digest(units: Sequence[Mapping[str, str]]) -> str:
    return hashlib.sha256("\0".join(unit["content"] for unit in units).encode()).hexdigest()[:12]
