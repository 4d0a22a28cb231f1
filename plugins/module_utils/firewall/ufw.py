# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Open the daemons' ports in ufw, with one application profile for each rule."""

from __future__ import annotations

import re
from typing import Dict, Set, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.changes import Changes
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.rules import Ruleset, text_of
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host

UFW = "/usr/sbin/ufw"
PROFILES = "/etc/ufw/applications.d/horaedb-cluster"
_PROFILE = "[horaedb-%(name)s]\ntitle=HoraeDB\ndescription=Managed by horaedb.cluster\nports=%(ports)s/tcp\n"
# ufw stores each rule as a comment: ports, destination, source port, source, profile. Unlike `ufw show added`, it contains the ports.
_STORED_RULE = re.compile(r"^### tuple ### allow tcp (\S+) \S+ any (\S+) horaedb-(\S+) - in$", re.MULTILINE)


def is_active(host: Host) -> bool:
    return host.stat(UFW) is not None and b"ENABLED=yes" in (host.read("/etc/ufw/ufw.conf") or b"").splitlines()


def install(changes: Changes, ruleset: Ruleset) -> None:
    """Add the new rules before the obsolete ones are deleted, so that no connection is blocked in between."""
    stored = _stored_rules(changes)
    wanted = {(rule.name, text_of(source)) for rule in ruleset.rules for source in ruleset.sources(rule)}
    profiles = [_PROFILE % {"name": rule.name, "ports": ",".join(map(str, rule.ports))} for rule in ruleset.rules]
    # ufw can only delete a rule while its profile exists.
    names = {rule.name for rule in ruleset.rules}
    _delete(changes, {rule for rule in stored if rule[0] not in names})
    changes.write(PROFILES, "\n".join(profiles))
    for rule in ruleset.rules:
        if any(name == rule.name and ports != set(rule.ports) for (name, _source), ports in stored.items()):
            changes.run(UFW, "app", "update", "horaedb-" + rule.name)
    if wanted != set(stored):
        changes.diff.append({"before_header": "ufw", "after_header": "ufw", "before": _commands(set(stored)), "after": _commands(wanted)})
    for name, source in sorted(wanted - set(stored)):
        changes.run(UFW, *_arguments(name, source))
    _delete(changes, {rule for rule in set(stored) - wanted if rule[0] in names})


def remove(changes: Changes) -> None:
    if changes.read(PROFILES) is not None and changes.host.stat(UFW):
        _delete(changes, set(_stored_rules(changes)))
    changes.write(PROFILES, None)


def _stored_rules(changes: Changes) -> Dict[Tuple[str, str], Set[int]]:
    """Return the ports of the collection's rules, by name and source."""
    text = "".join(changes.read("/etc/ufw/" + name) or "" for name in ("user.rules", "user6.rules"))
    return {(name, source): set(map(int, ports.split(","))) for ports, source, name in _STORED_RULE.findall(text)}


def _delete(changes: Changes, rules: Set[Tuple[str, str]]) -> None:
    for name, source in sorted(rules):
        changes.run(UFW, "delete", *_arguments(name, source))


def _arguments(name: str, source: str) -> Tuple[str, ...]:
    return "allow", "from", source, "to", "any", "app", "horaedb-" + name


def _commands(rules: Set[Tuple[str, str]]) -> str:
    return "".join("ufw %s\n" % " ".join(_arguments(*rule)) for rule in sorted(rules))
