# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The collection's own table in nftables, and the unit that loads it at boot.

A packet has to pass every table. So this table can close the daemons' ports, but it can't open ports that another firewall closes.
"""

from __future__ import annotations

from typing import List

from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.changes import Changes
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.places import NFT, RULES, TABLE
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.rules import Ruleset, text_of
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host

SERVICE = "horaedb-firewall.service"
UNIT_PATH = "/etc/systemd/system/" + SERVICE
SHOW_STATE = ["systemctl", "show", "--value", "--property=ActiveState,UnitFileState,NeedDaemonReload", SERVICE]
GOOD_STATE = ["active", "enabled", "no"]
_LOAD = {"load": "%s -f %s" % (NFT, RULES)}
UNIT = """\
[Unit]
Description=Firewall rules of HoraeDB
Before=horaemeta.service horaedb.service horaedb-https.service
After=nftables.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=%(load)s
ExecReload=%(load)s

[Install]
WantedBy=multi-user.target
""" % _LOAD
_DROP_INS = "/etc/systemd/system/nftables.service.d"
DROP_IN_PATH = _DROP_INS + "/horaedb-firewall.conf"
DROP_IN = """\
# nftables.service deletes all tables when it starts, reloads or stops, which would open HoraeDB's ports.
[Service]
ExecStartPost=-%(load)s
ExecReload=-%(load)s
ExecStopPost=-%(load)s
""" % _LOAD


def script(ruleset: Ruleset) -> str:
    """Return the file for `nft -f`, which replaces the table in one transaction.

    The rules ignore the state of a connection, so a host that leaves the cluster also loses its open connections.
    """
    lines = ['iifname "lo" accept']
    for rule in ruleset.rules:
        matches = [""] if rule.public else []
        for version, family in ((4, "ip"), (6, "ip6")):
            sources = [text_of(network) for network in ruleset.sources(rule) if network.version == version]
            matches += ["%s saddr %s " % (family, _set(sources))] if sources else []
        lines += ['tcp dport %s %saccept comment "%s"' % (_set(list(map(str, rule.ports))), match, rule.name) for match in matches]
    lines.append("tcp dport %s reject with tcp reset" % _set(list(map(str, ruleset.ports))))
    chain = ["type filter hook input priority -10; policy accept;", *lines]
    # `delete` fails for a missing table, so the first line creates it.
    head = ["# Ansible managed", "table " + TABLE, "delete table " + TABLE, "table %s {" % TABLE, "    chain input {"]
    return "\n".join([*head, *(8 * " " + line for line in chain), "    }", "}", ""])


def listing(host: Host) -> str:
    """Return the table that the kernel has, or an empty text."""
    return host.run([NFT, "list", "table", *TABLE.split()]).out


def install(changes: Changes, ruleset: Ruleset, is_loaded: bool) -> None:
    """is_loaded: the kernel has the table of the last run, and that run had the same rules."""
    has_new_rules = changes.write(RULES, script(ruleset))
    has_new_unit = any([changes.write(DROP_IN_PATH, DROP_IN), changes.write(UNIT_PATH, UNIT)])
    state = changes.host.run(SHOW_STATE).out.split()
    if has_new_unit or sorted(state) != GOOD_STATE:
        # This also reloads systemd.
        changes.run("systemctl", "reenable", "--quiet", SERVICE)
    elif is_loaded and not has_new_rules:
        return
    # Unlike the unit, nft reports the reason of a failure.
    changes.run(NFT, "--check", "-f", RULES)
    changes.run("systemctl", "restart", SERVICE)


def remove(changes: Changes) -> None:
    if changes.write(DROP_IN_PATH, None) and not changes.check_mode and not changes.host.names(_DROP_INS):
        changes.host.remove(_DROP_INS)
    if changes.read(UNIT_PATH) is not None:
        changes.run("systemctl", "disable", "--quiet", "--now", SERVICE)
        changes.write(UNIT_PATH, None)
        changes.run("systemctl", "daemon-reload")
    if listing(changes.host):
        changes.run(NFT, "delete", "table", *TABLE.split())
    changes.write(RULES, None)


def _set(elements: List[str]) -> str:
    return "{ %s }" % ", ".join(elements)
