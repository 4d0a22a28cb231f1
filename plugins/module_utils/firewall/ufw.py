# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Open the daemons' ports in ufw, with one application profile for each rule."""

from __future__ import annotations

import re
import zlib
from typing import Iterable, NamedTuple, Set, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.changes import Changes
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.rules import Ruleset, text_of
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host

UFW = "/usr/sbin/ufw"
PROFILES = "/etc/ufw/applications.d/horaedb-cluster"
_PROFILE = "[%s]\ntitle=HoraeDB\ndescription=Managed by horaedb.cluster\nports=%s/tcp\n"
# ufw stores each rule as a comment: ports, destination, source port, source, profile. Unlike `ufw show added`, it contains the ports.
_STORED_RULE = re.compile(r"^### tuple ### allow tcp (\S+) \S+ any (\S+) (horaedb-[a-z]+-[0-9a-f]{8}) - in$", re.MULTILINE)


class UfwRule(NamedTuple):
    ports: str
    source: str
    profile: str

    @property
    def arguments(self) -> Tuple[str, ...]:
        return "allow", "from", self.source, "to", "any", "app", self.profile


def is_active(host: Host) -> bool:
    return host.stat(UFW) is not None and b"ENABLED=yes" in (host.read("/etc/ufw/ufw.conf") or b"").splitlines()


def install(changes: Changes, ruleset: Ruleset) -> None:
    """Add the new rules before the former ones are deleted, so that no connection is blocked in between."""
    stored, desired = _stored_rules(changes), _desired_rules(ruleset)
    if not _has_ipv6(changes):
        # ufw can neither add nor delete these rules.
        skipped = sorted({rule.source for rule in desired if ":" in rule.source})
        stored, desired = ({rule for rule in rules if ":" not in rule.source} for rules in (stored, desired))
        if skipped:
            changes.warnings.append(
                "ufw wasn't opened for %s, because its IPv6 support is off. Set IPV6=yes in /etc/default/ufw, or remove these addresses from horaedb_clients "
                "and horaedb_cluster_administrators." % ", ".join(skipped)
            )
    if stored != desired:
        changes.diff.append({"before_header": "ufw", "after_header": "ufw", "before": _commands(stored), "after": _commands(desired)})
        if not changes.check_mode:
            # ufw can only delete a rule while its profile exists.
            changes.store(PROFILES, _profiles(stored | desired))
    for rule in sorted(desired - stored):
        changes.run(UFW, *rule.arguments)
    for rule in sorted(stored - desired):
        changes.run(UFW, "delete", *rule.arguments)
    changes.write(PROFILES, _profiles(desired) or None)


def remove(changes: Changes) -> None:
    if changes.host.stat(UFW):
        install(changes, Ruleset())
    else:
        changes.write(PROFILES, None)


def _has_ipv6(changes: Changes) -> bool:
    values = re.findall(r'^IPV6="?(\w+)', changes.read("/etc/default/ufw") or "", re.MULTILINE)
    return bool(values) and values[-1].lower() == "yes" and changes.host.stat("/proc/sys/net/ipv6") is not None


def _desired_rules(ruleset: Ruleset) -> Set[UfwRule]:
    """Other ports get another profile, because ufw needs a reload for a changed profile."""
    rules = set()
    for rule in ruleset.rules:
        ports = ",".join(map(str, rule.ports))
        rules |= {UfwRule(ports, text_of(source), "horaedb-%s-%08x" % (rule.name, zlib.crc32(ports.encode()))) for source in ruleset.sources(rule)}
    return rules


def _stored_rules(changes: Changes) -> Set[UfwRule]:
    text = "".join(changes.read("/etc/ufw/" + name) or "" for name in ("user.rules", "user6.rules"))
    return {UfwRule(*fields) for fields in _STORED_RULE.findall(text)}


def _profiles(rules: Iterable[UfwRule]) -> str:
    return "\n".join(_PROFILE % profile for profile in sorted({(rule.profile, rule.ports) for rule in rules}))


def _commands(rules: Iterable[UfwRule]) -> str:
    return "".join("ufw %s  # TCP %s\n" % (" ".join(rule.arguments), rule.ports) for rule in sorted(rules))
