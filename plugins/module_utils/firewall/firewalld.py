# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Open the daemons' ports in firewalld, with one service for each rule and one policy. A policy applies to all zones without changing any of them."""

from __future__ import annotations

from typing import Dict, List

from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.changes import Changes
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.rules import Ruleset, text_of
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host

POLICY = "/etc/firewalld/policies/horaedb-cluster.xml"
SERVICES = "/etc/firewalld/services"
_PREFIX = "horaedb-cluster-"
_RULE = '<rule family="ipv%d"><source address="%s"/><service name="%s"/><accept/></rule>'


def is_active(host: Host) -> bool:
    return host.stat("/usr/sbin/firewalld") is not None and host.run(["systemctl", "is-active", "--quiet", "firewalld"]).rc == 0


def files(ruleset: Ruleset) -> Dict[str, str]:
    """Return the content by path. The policy is last, because firewalld refuses a policy whose services are missing."""
    contents, policy = {}, ['<ingress-zone name="ANY"/>', '<egress-zone name="HOST"/>']
    for rule in ruleset.rules:
        service = _PREFIX + rule.name
        contents["%s/%s.xml" % (SERVICES, service)] = _document("service", "", ['<port protocol="tcp" port="%d"/>' % port for port in rule.ports])
        policy += [_RULE % (source.version, text_of(source), service) for source in ruleset.sources(rule)]
    return {**contents, POLICY: _document("policy", ' target="CONTINUE"', policy)}


def install(changes: Changes, ruleset: Ruleset, is_loaded: bool) -> None:
    """is_loaded: the last run had the same rules and was complete."""
    contents = files(ruleset)
    written = [changes.write(path, text) for path, text in contents.items()]
    removed = [changes.write(path, None) for path in _services(changes.host) if path not in contents]
    if any(written + removed) or not is_loaded:
        changes.run("firewall-cmd", "--reload")


def remove(changes: Changes, had_rules: bool) -> None:
    """had_rules: an interrupted run may have removed the files without the reload."""
    removed = [changes.write(path, None) for path in (POLICY, *_services(changes.host))]
    if (any(removed) or had_rules) and is_active(changes.host):
        changes.run("firewall-cmd", "--reload")


def _services(host: Host) -> List[str]:
    return ["%s/%s" % (SERVICES, name) for name in host.names(SERVICES) if name.startswith(_PREFIX)]


def _document(tag: str, attributes: str, elements: List[str]) -> str:
    lines = ["<description>Managed by horaedb.cluster</description>", *elements]
    return "\n".join(['<?xml version="1.0" encoding="utf-8"?>', "<%s%s>" % (tag, attributes), *("  " + line for line in lines), "</%s>" % tag, ""])
