# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: horaemeta
short_description: Reads the hosts of a running cluster from a HoraeMeta member
version_added: 0.6.0
description:
  - Queries a member for the other members, the leader, and the data nodes with their shards. Use it for clusters that this collection didn't install.
    Clusters of this collection already have an inventory.
  - The names of the hosts are the members' names and the data nodes' addresses.
  - The groups are C(horaemeta), C(horaemeta_leader) and C(horaedb).
  - Members have the variables C(horaemeta_learner) and, if they answer, C(horaemeta_etcd_version). Data nodes have C(horaedb_shards), C(horaedb_grpc_port)
    and C(horaedb_registered_as), the name by which HoraeMeta knows them.
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - constructed
  - inventory_cache
options:
  plugin:
    description: Must be V(horaedb.cluster.horaemeta). The name of the file must end in C(horaemeta.yml).
    type: str
    required: true
    choices: [horaedb.cluster.horaemeta]
  members:
    description: Client URLs of members. The first member that answers is used.
    type: list
    elements: str
    required: true
  http_port:
    description: Port of HoraeMeta's HTTP API. It must be the same on all members.
    type: int
    default: 8080
  cluster:
    description: Name of the cluster whose data nodes are read.
    type: str
    default: defaultCluster
  timeout:
    description: Timeout of the requests to a member in seconds.
    type: float
    default: 5
"""

EXAMPLES = r"""
# production.horaemeta.yml:   ansible -i production.horaemeta.yml horaedb -m ansible.builtin.command -a uptime
plugin: horaedb.cluster.horaemeta
members: [http://192.0.2.11:2379, http://192.0.2.12:2379]
keyed_groups:
  - key: horaedb_shards | length | string
    prefix: shards
"""

import ipaddress
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any
from urllib.parse import urlsplit

from ansible.errors import AnsibleParserError
from ansible.plugins.inventory import BaseInventoryPlugin, Cacheable, Constructable
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client, Unreachable, run_parallel, split
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Place

Hosts = dict[str, dict[str, Any]]


class InventoryModule(BaseInventoryPlugin, Constructable, Cacheable):
    NAME = "horaedb.cluster.horaemeta"

    def verify_file(self, path: str) -> bool:
        return bool(super().verify_file(path)) and path.endswith(("horaemeta.yml", "horaemeta.yaml"))

    def parse(self, inventory: Any, loader: Any, path: str, cache: bool = True) -> None:
        super().parse(inventory, loader, path)
        self._read_config_data(path)
        key = self.get_cache_key(path)
        is_cache_enabled = self.get_option("cache")
        hosts: Hosts | None = self._cache.get(key) if cache and is_cache_enabled else None
        if hosts is None:
            hosts = self._query()
            if is_cache_enabled:
                self._cache[key] = hosts
        for group in ("horaemeta", "horaemeta_leader", "horaedb"):
            self.inventory.add_group(group)
        for host, entry in hosts.items():
            self._add(host, entry)

    def _add(self, host: str, entry: Mapping[str, Any]) -> None:
        for group in entry["groups"]:
            self.inventory.add_host(host, group=group)
        for name, value in entry["variables"].items():
            self.inventory.set_variable(host, name, value)
        strict = self.get_option("strict")
        self._set_composite_vars(self.get_option("compose"), entry["variables"], host, strict=strict)
        self._add_host_to_composed_groups(self.get_option("groups"), entry["variables"], host, strict=strict)
        self._add_host_to_keyed_groups(self.get_option("keyed_groups"), entry["variables"], host, strict=strict)

    def _query(self) -> Hosts:
        failures = []
        for url in self.get_option("members"):
            client = Client(self.get_option("timeout"))
            try:
                return self._hosts(url, client)
            except CallFailed as error:
                failures.append(str(error))
        raise AnsibleParserError("no member returned the member list: %s. Correct the option members." % "; ".join(failures))

    def _hosts(self, url: str, client: Client) -> Hosts:
        try:
            address, _port, _path = split(url)
        except ValueError as error:
            raise Unreachable(url, "%s; write it as http://HOST:2379" % error) from None
        meta = HoraeMeta(Place("http://%s:%d" % (address, self.get_option("http_port"))), client)
        leader = meta.leader_url().rstrip("/")
        hosts: Hosts = {}
        members = Etcd(Place(url.rstrip("/")), client).members()
        for member in members:
            urls = [client_url.rstrip("/") for client_url in member.client_urls]
            groups = ["horaemeta", *(["horaemeta_leader"] if leader in urls else [])]
            advertised = [str(urlsplit(member_url).hostname) for member_url in (*urls, *member.peer_urls)]
            member_host = _reachable_address(advertised, address, len(members) == 1, "member " + member.name)
            hosts[member.name or "%x" % member.id] = {"groups": groups, "variables": {"ansible_host": member_host, "horaemeta_learner": member.learner}}
        shards: dict[str, list[int]] = {}
        for shard, nodes in sorted(meta.shard_nodes(self.get_option("cluster")).items()):
            for node in nodes:
                shards.setdefault(node, []).append(shard)
        for node, node_shards in shards.items():
            host, _colon, port = node.rpartition(":")
            host = _reachable_address([host], address, len(members) == 1, "data node " + node)
            inventory_name = next((name for name, entry in hosts.items() if entry["variables"]["ansible_host"] == host), host)
            entry = hosts.setdefault(inventory_name, {"groups": [], "variables": {"ansible_host": host}})
            entry["groups"].append("horaedb")
            entry["variables"].update(horaedb_grpc_port=int(port), horaedb_shards=node_shards, horaedb_registered_as=node)
        # Members that don't answer delay every command by 1 s at most.
        client = Client(min(1.0, client.left()))
        requests = {member.name: partial(_version, member.client_urls[0], client) for member in members if member.name and member.client_urls}
        for name, version in run_parallel(requests, client.left()).items():
            hosts[name]["variables"].update({"horaemeta_etcd_version": version} if version else {})
        return hosts


def _version(url: str, client: Client) -> str:
    """Return the member's etcd version, or an empty string if it doesn't answer."""
    try:
        return Etcd(Place(url.rstrip("/")), client).status().version
    except CallFailed:
        return ""


def _reachable_address(names: Sequence[str], address: str, is_single_member: bool, label: str) -> str:
    """Return the first address that is reachable from another machine. Upstream's defaults are not: 0.0.0.0 and 127.0.0.1.

    address: the address of the queried member. It is also the address of a single member.
    """
    reachable = next((name for name in names if not _is_local(name)), None)
    if reachable is None and not is_single_member and not _is_local(address):
        raise AnsibleParserError("%s advertises the address %s, which can't be used from here. Correct its configuration." % (label, names[0]))
    return reachable or address


def _is_local(name: str) -> bool:
    try:
        address = ipaddress.ip_address(name)
    except ValueError:
        return name == "localhost"
    return address.is_loopback or address.is_unspecified
