# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The systemd unit of every daemon of this collection, with one sandbox and one restart policy.

With these settings both 2.1.0 daemons started, created a cluster, accepted writes and
flushed (systemd 252, exposure 1.2). Arguments define the exceptions.
"""

from __future__ import annotations

from typing import Any, Dict, List, Mapping, Optional, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.service import container as service_container
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import ACCOUNT_MARK, FURTHER
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import container_unit

SANDBOX = (
    "NoNewPrivileges=yes",
    "ProtectSystem=strict",
    "ProtectHome=yes",
    "PrivateTmp=yes",
    "PrivateDevices=yes",
    "ProtectClock=yes",
    "ProtectHostname=yes",
    "ProtectKernelTunables=yes",
    "ProtectKernelModules=yes",
    "ProtectKernelLogs=yes",
    "ProtectControlGroups=yes",
    "ProtectProc=invisible",
    "ProcSubset=pid",
    "RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX",
    "RestrictNamespaces=yes",
    "RestrictRealtime=yes",
    "RestrictSUIDSGID=yes",
    "LockPersonality=yes",
    "MemoryDenyWriteExecute=yes",
    "RemoveIPC=yes",
    "CapabilityBoundingSet=",
    "AmbientCapabilities=",
    "SystemCallArchitectures=native",
    "SystemCallFilter=@system-service",
    "SystemCallFilter=~@privileged @resources",
    "SystemCallErrorNumber=EPERM",
    "KeyringMode=private",
    "DevicePolicy=closed",
    "UMask=0027",
)


def service_unit(
    description: str,
    user: str,
    group: str,
    command: str,
    writable: Sequence[str] = (),
    log: Optional[str] = None,
    after: Sequence[str] = (),
    success_exit_status: Sequence[int] = (),
    stop_timeout: int = 30,
    limit_nofile: int = 65536,
    private_users: bool = True,
    extra: Optional[Mapping[str, str]] = None,
    container: Optional[Mapping[str, Any]] = None,
    directory: str = "",
    part_of: str = "",
) -> str:
    """Return the text of a unit for the module `daemon`, which replaces @dir@, @generation@ and @image@.

    `writable`: the only directories that the process may write to. `log`: file for stdout and
    stderr, which contain secrets and must not reach the journal. `extra`: additional [Service] lines. They override the others, and
    the host's systemd must know them.
    `container`: `engine`, `name`, the names of the variables in `environment`, and additional `options` of the engine. The command then
    runs inside the image, started by the engine's client, which needs root and provides the sandbox. `directory`: the working directory.
    `part_of`: a service that starts and stops this unit, and without which it never runs.
    """
    dependencies = "network-online.target"
    identity = ["User=%s" % user, "Group=%s" % group]
    start = [*(["WorkingDirectory=" + directory] if directory else []), "ExecStart=%s" % command]
    confinement = [*SANDBOX, "PrivateUsers=%s" % ("yes" if private_users else "no")]
    if writable:
        confinement.append("ReadWritePaths=%s" % " ".join(writable))
    if part_of:
        after, start = [*after, part_of], ["ExecCondition=+/bin/systemctl is-active --quiet %s" % part_of, *start]
    if container:
        engine = service_container.engine_of(container["engine"])
        # With Requires instead of Wants, a restart of docker would leave the service stopped.
        dependencies = " ".join([dependencies, *engine.services])
        variables = container.get("environment") or ()
        options = [*(["--workdir=" + directory] if directory else []), *(container.get("options") or ())]
        identity, confinement = [], ["UMask=0027"]
        start = container_unit.service_lines(engine, container["name"], user, group, command, writable, variables, limit_nofile, options)
    unit: List[str] = [
        "[Unit]",
        "Description=%s" % description,
        "Wants=%s" % dependencies,
        # Without its disk a single member would start from nothing and assign shards and table IDs from zero.
        *(["RequiresMountsFor=%s" % " ".join(writable)] if writable else []),
        " ".join(["After=%s" % dependencies, *after]),
        *(["PartOf=%s" % part_of] if part_of else []),
        # Both daemons exit if a peer isn't available yet, HoraeMeta even with code 0. systemd must restart them without a limit.
        "StartLimitIntervalSec=0",
        "",
        "[Service]",
        "Type=exec",
        *identity,
        "Environment=HORAE_GENERATION=@generation@",
        "EnvironmentFile=@dir@/environment",
        *start,
        "Restart=always",
        "RestartSec=1s",
        "TimeoutStopSec=%d" % stop_timeout,
        "LimitNOFILE=%d" % limit_nofile,
    ]
    if success_exit_status:
        unit.append("SuccessExitStatus=%s" % " ".join(str(status) for status in success_exit_status))
    if log:
        unit += ["StandardOutput=append:%s" % log, "StandardError=append:%s" % log]
    unit += confinement
    if extra:
        unit += [FURTHER, *("%s=%s" % (key, value) for key, value in extra.items())]
    return "\n".join([*unit, "", "[Install]", "WantedBy=%s" % (part_of or "multi-user.target"), ""])


def host_files(name: str, user: str, data_dirs: Sequence[str], log_dir: str) -> List[Dict[str, str]]:
    """Return the files that declare a daemon's user, directories and log rotation, and exclude its units from needrestart.

    Create the log file in advance: systemd opens it before it creates a LogsDirectory, so only root could access the file.
    Rotate it by copying, because the daemon keeps it open.
    """
    log = "%s/%s.log" % (log_dir, name)
    home = data_dirs[0] if data_dirs else log_dir
    folders = ["d %s 0750 %s %s -" % (path, user, user) for path in (*data_dirs, log_dir)]
    rotate = ["weekly", "maxsize 100M", "rotate 8", "compress", "delaycompress", "copytruncate", "missingok", "notifempty", "su root %s" % user]
    return [
        {
            "path": "/etc/sysusers.d/%s.conf" % name,
            "content": 'u %s - "%s %s" %s\n' % (user, name, ACCOUNT_MARK, home),
            "mode": "0644",
            "apply": "sysusers",
        },
        {
            "path": "/etc/tmpfiles.d/%s.conf" % name,
            "content": "\n".join([*folders, "f %s 0640 root %s -" % (log, user), ""]),
            "mode": "0644",
            "apply": "tmpfiles",
        },
        {
            "path": "/etc/logrotate.d/%s" % name,
            "content": "\n".join(["%s {" % log, *("    " + line for line in rotate), "}", ""]),
            "mode": "0644",
            "apply": "none",
        },
        # Ubuntu runs needrestart after each package update, so several hosts would restart their daemons at once.
        {
            "path": "/etc/needrestart/conf.d/%s.conf" % name,
            "content": "# Restart the cluster with horaedb.cluster.restart, one host at a time.\n$nrconf{override_rc}{qr(^%s[-.])} = 0;\n" % name,
            "mode": "0644",
            "apply": "none",
        },
    ]
