# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Apply the firewall rules of one host.

A playbook calls this twice. Before it starts or moves a daemon, the rules admit the former and the new connections. At its end they admit only the new ones.
"""

from __future__ import annotations

import ipaddress
import json
import socket
from dataclasses import dataclass, replace
from typing import Any, Dict, Iterator, List, Mapping, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.firewall import firewalld, nftables, ufw
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.changes import Changes, FirewallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.places import FOLDER, NFT, OWN_ADDRESSES, RECORD
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.rules import Ruleset
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host
from ansible_collections.horaedb.cluster.plugins.module_utils.service.preconditions import parse_endpoint

_ESTABLISHED = "01"


@dataclass(frozen=True)
class Record:
    """The result of the last complete run. listing: the table as nft printed it. firewalls: the other firewalls that were opened."""

    ruleset: Ruleset
    listing: str
    firewalls: Sequence[str]

    def text(self) -> str:
        return json.dumps({**self.ruleset.to_dict(), "listing": self.listing, "firewalls": self.firewalls}, indent=1, sort_keys=True)


def apply_rules(changes: Changes, options: Mapping[str, Any]) -> Dict[str, Any]:
    """Apply the options of the module `firewall` and return its result. Raises FirewallFailed."""
    host, last_run = changes.host, read_record(changes)
    firewalls = [name for name, firewall in (("firewalld", firewalld), ("ufw", ufw)) if options["open_ports"] and firewall.is_active(host)]
    if not options["table"] and not firewalls:
        nftables.remove(changes)
        # Rules in a stopped firewall stay, because the cluster needs them when it starts again.
        if last_run.firewalls:
            write_record(changes, replace(last_run, listing=""))
        else:
            remove_record(changes)
        return {"has_former_rules": False, "opens": False}
    new_rules = wanted_rules(options, last_run.ruleset)
    ruleset = new_rules.including(last_run.ruleset) if options["state"] == "extended" else new_rules
    table = nftables.listing(host)
    if options["table"] and not table:
        refuse_to_cut_connections(host, ruleset)

    if "ufw" in firewalls:
        ufw.install(changes, ruleset)
    if "firewalld" in firewalls:
        firewalld.install(changes, ruleset)
    has_opened_others = bool(changes.steps)
    if options["table"]:
        nftables.install(changes, ruleset, ruleset == last_run.ruleset and bool(table) and table == last_run.listing)
    else:
        nftables.remove(changes)
    if changes.steps and options["table"] and not changes.check_mode:
        table = nftables.listing(host)
        if not table:
            raise FirewallFailed("%s was started, but nftables doesn't have its table. Check `systemctl status %s`." % (nftables.SERVICE, nftables.SERVICE))
    # Until the end of the run, it isn't certain that the other hosts admit this host's new addresses.
    former_own, own = (changes.read(OWN_ADDRESSES) or "").split(), sorted(options["own_addresses"])
    kept_own = former_own if former_own and options["state"] == "extended" else own
    write_record(changes, Record(ruleset, table if options["table"] else "", sorted({*firewalls, *last_run.firewalls})), kept_own)
    if has_opened_others and any(rule.public for rule in new_rules.rules):
        changes.warnings.append("%s was opened for the cluster's hosts only. To open it for clients, set horaedb_clients." % " and ".join(firewalls))
    return {"has_former_rules": ruleset != new_rules or (bool(own) and kept_own != own), "opens": has_opened_others or bool(last_run.listing and changes.steps)}


def remove_rules(changes: Changes) -> Dict[str, Any]:
    nftables.remove(changes)
    ufw.remove(changes)
    firewalld.remove(changes, "firewalld" in read_record(changes).firewalls)
    remove_record(changes)
    return {}


def needs_nft(host: Host, options: Mapping[str, Any]) -> bool:
    return bool(options["table"]) and options["state"] != "absent" and host.stat(NFT) is None


def wanted_rules(options: Mapping[str, Any], former: Ruleset) -> Ruleset:
    """Resolve the hosts' names. A host outside of this run hasn't reported its addresses, so it keeps its former ones."""
    addresses = {}
    for host, names in options["addresses"].items():
        addresses[host] = [address for name in names for address in resolve(name)]
        addresses[host] += former.addresses.get(host, ()) if host in options["excluded"] else ()
    try:
        ruleset = Ruleset.from_dict({"rules": options["rules"], "addresses": addresses})
        for rule in ruleset.rules:
            ruleset.sources(rule)
    except ValueError as error:
        raise FirewallFailed("rules: %s." % error) from None
    return ruleset


def resolve(name: str) -> List[str]:
    """Return the IPv4 addresses of a name, except loopback addresses. The daemons don't use IPv6."""
    try:
        addresses = socket.gethostbyname_ex(name)[2]
    except OSError:
        # The host's own report has its addresses, and the connection test finds unknown names.
        return []
    return [address for address in addresses if not address.startswith("127.")]


def refuse_to_cut_connections(host: Host, ruleset: Ruleset) -> None:
    """Refuse a new table that would cut an open connection to HoraeMeta. Behind NAT it may be a data node's, which would lose its shards after 10 s."""
    ports = {port for rule in ruleset.rules if rule.essential for port in rule.ports}
    blocked = sorted({source for source, port in open_connections(host) if port in ports and not ruleset.admits(source, port)})
    if blocked:
        raise FirewallFailed(
            "the firewall would cut the connections from %s to HoraeMeta. Add these addresses to horaedb_cluster_administrators, or stop the programs "
            "that connect from there." % ", ".join(blocked)
        )


def open_connections(host: Host) -> Iterator[Tuple[str, int]]:
    """Yield the remote address and the local port of each TCP connection with another host."""
    for table in ("tcp", "tcp6"):
        for line in (host.read("/proc/net/" + table) or b"").decode().splitlines()[1:]:
            _number, local, remote, state = line.split()[:4]
            source, _source_port = parse_endpoint(remote)
            target, port = parse_endpoint(local)
            if state == _ESTABLISHED and source != target and not ipaddress.ip_address(source).is_loopback:
                yield source, port


def read_record(changes: Changes) -> Record:
    try:
        data = json.loads(changes.read(RECORD) or "{}")
        return Record(Ruleset.from_dict(data), data.get("listing", ""), data.get("firewalls", []))
    except (AttributeError, TypeError, ValueError):
        # An edited record counts as missing.
        return Record(Ruleset(), "", [])


def write_record(changes: Changes, record: Record, own_addresses: Sequence[str] = ()) -> None:
    """Write the record last, so that the run after an interruption loads the rules again."""
    texts = {OWN_ADDRESSES: " ".join(own_addresses) + "\n"} if own_addresses else {}
    texts[RECORD] = record.text()
    for path, text in texts.items():
        if changes.read(path) != text:
            changes.steps.append("write " + path)
            if not changes.check_mode:
                changes.store(path, text)


def remove_record(changes: Changes) -> None:
    if changes.host.stat(FOLDER):
        changes.steps.append("remove " + FOLDER)
        if not changes.check_mode:
            changes.host.remove(FOLDER)
