# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The files that protect a daemon's data: the drop-in of its unit, and the data keeper, whose code is in roles/horaedb/files.

A drop-in needs no restart, so the running daemons of earlier releases get it at once.
"""

from __future__ import annotations

import posixpath
import shlex
from collections.abc import Mapping
from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.protection import KEEPER
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import crashes
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.keeper_program import ROOT, program_config
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.systemd_unit import host_files, service_unit


def was_used_command(daemon: str, root: str, folder: str) -> str:
    """Return a shell command that succeeds if the daemon has been ready with this one of its data_folders. root: its install directory."""
    return 'grep -qsx "data.dir = .%s." %s/current/%s.toml' % (posixpath.dirname(folder), root, daemon)


def drop_in(process: Member | Node) -> dict[str, str]:
    """Return the file that prevents a start on an empty directory, and that calls the data keeper's hooks."""
    daemon = "horaedb" if isinstance(process, Node) else "horaemeta"
    lines = ["[Service]", *(crashes.UNIT_LINES if isinstance(process, Node) else ())]
    for folder in process.data_folders:
        was_used = was_used_command(daemon, process.directories[daemon + "_install_dir"], folder)
        message = "ERROR: %s is missing, although %s has had data there. Mount its disk. If it is lost, see docs/troubleshooting.md." % (folder, daemon)
        # Not 1, which HoraeDB's unit counts as a success.
        lines.append("""ExecStartPre=/bin/sh -c 'if [ ! -d %s ] && %s; then echo "%s"; exit 78; fi'""" % (folder, was_used, message))
    if isinstance(process, Node) and process.has_data_keeper:
        hooks = process.keeper_hooks
        for key, moment in (("ExecStartPre=", "before-start"), ("ExecStopPost=-", "after-stop")):
            lines.append("%s/bin/sh -c '[ ! -e %s ] || exec /bin/sh %s %s'" % (key, hooks, hooks, moment))
    return {"path": "/etc/systemd/system/%s.service.d/horaedb-cluster.conf" % daemon, "content": "\n".join([*lines, ""]), "mode": "0644", "apply": "none"}


def data_keeper(node: Node, spec: Mapping[str, Any]) -> dict[str, Any]:
    """Return the options `configs`, `unit` and `files` of the module `daemon`. spec: python, private_users, wal_limit, and the port for Prometheus or 0."""
    values = {"python": spec["python"], "user": node.user, "wal_dir": node.wal_dir, "store_dir": node.store_dir}
    hooks = "".join("%s=%s\n" % (name, shlex.quote(value)) for name, value in values.items())
    hooks += (ROOT / "roles/horaedb/files/hooks.sh").read_text(encoding="utf-8")
    account = host_files("horaedb", node.user, [node.data_dir], "")[0]
    return {
        "configs": [program_config("horaedb", "data_keeper"), {"name": "hooks.sh", "content": hooks, "code": True}],
        "unit": service_unit(
            "Protects HoraeDB's files from a power cut",
            node.user,
            node.user,
            "%s -IBS @dir@/data_keeper.pyz keep --wal-dir=%s --store-dir=%s --port=%d --url=%s --wal-limit=%d"
            % (spec["python"], node.wal_dir, node.store_dir, spec["port"], node.http.url, spec["wal_limit"]),
            writable=sorted({node.wal_dir, node.store_dir} - {""}),
            # HoraeDB's stop waits for the keeper's.
            stop_timeout=2,
            private_users=spec["private_users"],
            extra={"RuntimeDirectory": KEEPER},
            part_of="horaedb.service",
        ),
        # The keeper is installed before HoraeDB, whose first start may already need a recovery. sysusers.d gets HoraeDB's own copy.
        "files": [{**account, "path": "/etc/%s/sysusers.conf" % KEEPER}],
    }
