# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The units and the settings of a data node's backups. roles/backup/files has their program."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any, Dict, Mapping

from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology

FOLDER = "/opt/horaedb-backup"
MINUTES = 5
KEEP = {"last": 60, "hourly": 48, "daily": 30}
# As root, for its ssh keys and for shares. Each call of restic has its own time limit.
SERVICE = """\
[Unit]
Description=%(description)s
After=network-online.target horaedb.service

[Service]
Type=oneshot
ExecStart=%(python)s -IBS %(folder)s/backup.pyz %(command)s
TimeoutStartSec=1d
KillSignal=SIGINT
TimeoutStopSec=15
Nice=10
CPUWeight=20
IOSchedulingPriority=7
OOMScoreAdjust=500
NoNewPrivileges=yes
PrivateTmp=yes
ProtectSystem=full
"""
TIMER = """\
[Unit]
Description=%(description)s

[Timer]
OnActiveSec=%(minutes)dmin
OnUnitActiveSec=%(minutes)dmin
AccuracySec=1s

[Install]
WantedBy=timers.target
"""


def files(topology: Topology, host: str, python: str, minutes: int, keep: Mapping[str, Any]) -> Dict[str, str]:
    """Return the texts by path. They have no former ports and no other data nodes, whose changes would need a new first backup."""
    members = tuple(replace(member, node_count=0, former_http_port=0, former_client_port=0, former_client_url="") for member in topology.members)
    nodes = tuple(replace(node, former_http_port=0, former_meta_addr="") for node in topology.nodes if node.host == host)
    model = replace(topology, node_count=0, members=members, nodes=nodes)
    settings = {"seconds": 60 * minutes, "keep": {rule: int(count) for rule, count in keep.items()}, "topology": model.to_dict()}
    texts = {FOLDER + "/settings.json": json.dumps(settings, indent=1, sort_keys=True) + "\n"}
    for name, command, interval, description in (
        ("horaedb-backup", "save", minutes, "Backup of HoraeDB's rows and metadata"),
        ("horaedb-backup-upkeep", "upkeep", 60, "Retention and checks of HoraeDB's backups"),
    ):
        values = {"description": description, "python": python, "folder": FOLDER, "command": command, "minutes": interval}
        texts.update({"/etc/systemd/system/%s.%s" % (name, kind): text % values for kind, text in (("service", SERVICE), ("timer", TIMER))})
    return texts
