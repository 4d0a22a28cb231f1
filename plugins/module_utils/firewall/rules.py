# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The firewall rules of one host, independent of the firewall that enforces them. Pure."""

from __future__ import annotations

import ipaddress
from dataclasses import asdict, dataclass, field, replace
from typing import Any, Dict, Iterable, List, Mapping, Tuple, Union

Network = Union[ipaddress.IPv4Network, ipaddress.IPv6Network]


@dataclass(frozen=True)
class Rule:
    """TCP ports, and the sources that may connect to them.

    hosts: inventory hosts. networks: other addresses and networks.
    public: the operator has named no sources. The collection's table then admits every source, but ufw and firewalld aren't opened.
    essential: the cluster loses shards if a connection to these ports is blocked by mistake.
    """

    name: str
    ports: Tuple[int, ...]
    hosts: Tuple[str, ...] = ()
    networks: Tuple[str, ...] = ()
    public: bool = False
    essential: bool = False

    @classmethod
    def from_dict(cls, data: Mapping[str, Any]) -> Rule:
        fields: Dict[str, Any] = {name: _union(value, ()) if isinstance(value, (list, tuple)) else value for name, value in data.items()}
        return cls(**fields)

    def including(self, other: Rule) -> Rule:
        return replace(
            self,
            ports=_union(self.ports, other.ports),
            hosts=_union(self.hosts, other.hosts),
            networks=_union(self.networks, other.networks),
            public=self.public or other.public,
        )


@dataclass(frozen=True)
class Ruleset:
    """All rules of a host. addresses: inventory host -> the IP addresses from which it connects."""

    rules: Tuple[Rule, ...] = ()
    addresses: Mapping[str, Tuple[str, ...]] = field(default_factory=dict)

    @classmethod
    def from_dict(cls, data: Mapping[str, Any]) -> Ruleset:
        rules = sorted((Rule.from_dict(rule) for rule in data.get("rules", ())), key=lambda rule: rule.name)
        return cls(tuple(rules), {host: _union(addresses, ()) for host, addresses in data.get("addresses", {}).items()})

    def to_dict(self) -> Dict[str, Any]:
        return asdict(self)

    @property
    def ports(self) -> List[int]:
        return sorted({port for rule in self.rules for port in rule.ports})

    def sources(self, rule: Rule) -> List[Network]:
        """Return the sources of a rule without overlaps, which nftables refuses in a set."""
        texts = [*rule.networks, *(address for host in rule.hosts for address in self.addresses.get(host, ()))]
        networks = sorted({ipaddress.ip_network(text) for text in texts}, key=ipaddress.get_mixed_type_key)
        ranges = [network for network in networks if network.num_addresses > 1]
        return [network for network in networks if not any(network.network_address in other and other.prefixlen < network.prefixlen for other in ranges)]

    def admits(self, address: str, port: int) -> bool:
        source = ipaddress.ip_address(address)
        return any(rule.public or any(source in network for network in self.sources(rule)) for rule in self.rules if port in rule.ports)

    def including(self, other: Ruleset) -> Ruleset:
        """Return rules that admit the connections of both rulesets."""
        rules = {rule.name: rule for rule in other.rules}
        rules.update({rule.name: rule.including(rules.get(rule.name, rule)) for rule in self.rules})
        addresses = {host: _union(self.addresses.get(host, ()), other.addresses.get(host, ())) for host in {*self.addresses, *other.addresses}}
        return Ruleset(tuple(rules[name] for name in sorted(rules)), addresses)


def text_of(network: Network) -> str:
    """Return a single address without its prefix length, as all three firewalls print it."""
    return str(network.network_address if network.num_addresses == 1 else network)


def _union(first: Iterable[Any], second: Iterable[Any]) -> Tuple[Any, ...]:
    return tuple(sorted({*first, *second}))
