# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Open the daemons' ports in firewalld with one policy, which applies to all zones without changing any of them.

firewalld drops new connections during a reload, including haproxy's health checks. So only a new policy is loaded with a reload.
"""

from __future__ import annotations

from typing import List

from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.changes import Changes
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.rules import Ruleset, text_of
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host

POLICY = "/etc/firewalld/policies/horaedb-cluster.xml"
SERVICES = "/etc/firewalld/services"
_COMMAND = ("firewall-cmd", "--policy=horaedb-cluster")
_DOCUMENT = """\
<?xml version="1.0" encoding="utf-8"?>
<policy target="CONTINUE">
  <description>Managed by horaedb.cluster</description>
  <ingress-zone name="ANY"/>
  <egress-zone name="HOST"/>
%s</policy>
"""
# One rule, in the file and as firewall-cmd prints it.
_STORED_RULE = '  <rule family="ipv%d"><source address="%s"/><port port="%d" protocol="tcp"/><accept/></rule>\n'
_RICH_RULE = 'rule family="ipv%d" source address="%s" port port="%d" protocol="tcp" accept'


def is_active(host: Host) -> bool:
    return host.stat("/usr/sbin/firewalld") is not None and host.run(["systemctl", "is-active", "--quiet", "firewalld"]).rc == 0


def install(changes: Changes, ruleset: Ruleset) -> None:
    """Add the new rules before the former ones are removed, so that no connection is blocked in between."""
    rules = sorted({(source.version, text_of(source), port) for rule in ruleset.rules for source in ruleset.sources(rule) for port in rule.ports})
    changes.write(POLICY, _DOCUMENT % "".join(_STORED_RULE % rule for rule in rules))
    listing = changes.host.run([*_COMMAND, "--list-rich-rules"])
    if listing.rc != 0:
        changes.run("firewall-cmd", "--reload")
    else:
        loaded, desired = set(listing.out.strip().splitlines()), {_RICH_RULE % rule for rule in rules}
        for option, texts in (("--add-rich-rule=", desired - loaded), ("--remove-rich-rule=", loaded - desired)):
            if texts:
                changes.run(*_COMMAND, *(option + text for text in sorted(texts)))
    for path in _services(changes.host):
        changes.write(path, None)


def remove(changes: Changes, had_rules: bool) -> None:
    """had_rules: an interrupted run may have removed the files without the reload."""
    removed = [changes.write(path, None) for path in (POLICY, *_services(changes.host))]
    if (any(removed) or had_rules) and is_active(changes.host):
        changes.run("firewall-cmd", "--reload")


def _services(host: Host) -> List[str]:
    """Return the files of the services that the policy of earlier releases used."""
    return ["%s/%s" % (SERVICES, name) for name in host.names(SERVICES) if name.startswith("horaedb-cluster-")]
