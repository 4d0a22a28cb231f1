# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Examine a manually installed daemon with one shell command: its command, unit, environment and configuration file."""

from __future__ import annotations

import base64
import shlex
from dataclasses import dataclass, field

PROGRAMS = {"horaemeta": "horaemeta-server", "horaedb": "horaedb-server"}

# Prints one line per item, with its name and its text in base64. Writes no files. Files of a container's process are read below its own root.
_SCRIPT = r"""
emit() { printf '%s ' "$1"; base64 | tr -d '\n'; echo; }
root= cwd= pid=
if [ -z "$unit$config" ]; then
    pid=$(pgrep -o -x "$(printf %.15s "$program")")
    [ -z "$pid" ] || unit=$(sed -n 's|.*/\([^/]*\.service\)$|\1|p' "/proc/$pid/cgroup" | tail -n 1)
    # A process from a login or from cron is a part of their units.
    case $unit in ssh* | cron* | rc-local.service | user@*) unit= ;; esac
    [ -n "$pid" ] || unit=$(grep -ls "$program" /etc/systemd/system/*.service /usr/lib/systemd/system/*.service /lib/systemd/system/*.service | head -n 1)
    unit=${unit##*/}
fi
if [ -n "$unit" ]; then
    printf %s "$unit" | emit unit
    systemctl cat "$unit" 2>&1 | emit unit_text
    for file in $(systemctl cat "$unit" 2>/dev/null | sed -n 's/^EnvironmentFile=-*//p'); do cat "$file" 2>/dev/null; echo; done | emit environment_files
    main=$(systemctl show --property=MainPID --value "$unit" 2>/dev/null)
    [ "${main:-0}" = 0 ] || [ -n "$pid" ] || pid=$main
fi
if [ -n "$pid" ] && [ -r "/proc/$pid/environ" ]; then
    tr '\0' '\n' < "/proc/$pid/environ" | emit environ
    tr '\0' '\n' < "/proc/$pid/cmdline" | emit command
    stat -c %U "/proc/$pid" | emit user
    cwd=/proc/$pid/cwd/
    # If the host is a container, even root can't read this. The process then uses the files of the host.
    [ ! -d "/proc/$pid/root/" ] || root=/proc/$pid/root
    [ -n "$config" ] || config=$(tr '\0' '\n' < "/proc/$pid/cmdline" | sed -n -e '/^\(--\?config\|-c\)$/{n;p;q}' -e 's/^--\?config=//p' | head -n 1)
fi
if [ -z "$config" ] && [ -n "$unit" ]; then
    named='s/^ExecStart=.*[[:space:]]\(--\?config[=[:space:]]\|-c[[:space:]]\)[[:space:]]*\([^[:space:]]*\).*/\2/p'
    config=$(systemctl cat "$unit" 2>/dev/null | sed -n "$named" | tail -n 1)
fi
hostname | emit hostname
[ -z "$config" ] || printf %s "$config" | emit config
case $config in
'') ;;
/*) cat "$root$config" 2>/dev/null | emit text ;;
*) cat "$cwd$config" 2>/dev/null | emit text ;;
esac
"""


def script(daemon: str, unit: str, config: str) -> str:
    """Return the script for /bin/sh. If unit and config are empty, it searches for the running process, then for a unit."""
    arguments = (("program", PROGRAMS[daemon]), ("unit", unit), ("config", config))
    return "\n".join("%s=%s" % (name, shlex.quote(value)) for name, value in arguments) + _SCRIPT


@dataclass(frozen=True)
class InstalledDaemon:
    """An installed daemon. Unknown values are empty. `environment`: from the process, or else from its unit. `unit_variables`: the names in its unit."""

    config: str = ""
    text: str = ""
    unit: str = ""
    command: str = ""
    user: str = ""
    hostname: str = ""
    limit_nofile: str = ""
    environment: dict[str, str] = field(default_factory=dict)
    unit_variables: frozenset[str] = frozenset()


def parse(output: str) -> InstalledDaemon:
    """Parse the script's output. Raises ValueError for any other text."""
    values: dict[str, str] = {}
    for line in output.splitlines():
        name, _blank, encoded = line.strip().partition(" ")
        try:
            values[name] = base64.b64decode(encoded, validate=True).decode("utf-8", errors="replace")
        except ValueError:
            # A login shell may print other lines.
            continue
    if "hostname" not in values:
        raise ValueError(output)
    unit = values.get("unit_text", "")
    unit_environment = _assignments(values.get("environment_files", "").splitlines())
    for line in _values(unit, "Environment"):
        unit_environment.update(_assignments(_words(line)))
    environ = _assignments(values.get("environ", "").splitlines())
    return InstalledDaemon(
        config=values.get("config", ""),
        text=values.get("text", ""),
        unit=values.get("unit", ""),
        command=" ".join(values.get("command", "").split()) or (_values(unit, "ExecStart") or [""])[-1],
        user=values.get("user", "").strip() or (_values(unit, "User") or [""])[-1],
        hostname=values["hostname"].strip(),
        limit_nofile=(_values(unit, "LimitNOFILE") or [""])[-1],
        environment=environ or unit_environment,
        unit_variables=frozenset(unit_environment),
    )


def _values(unit: str, name: str) -> list[str]:
    return [line.partition("=")[2].strip() for line in unit.splitlines() if line.startswith(name + "=")]


def _words(line: str) -> list[str]:
    try:
        return shlex.split(line)
    except ValueError:
        return []


def _assignments(lines: list[str]) -> dict[str, str]:
    pairs = (line.strip().partition("=") for line in lines if "=" in line and not line.lstrip().startswith(("#", ";")))
    return {name: value.strip("\"'") for name, _sign, value in pairs}
