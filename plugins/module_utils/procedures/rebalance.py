# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Plan the moves of shards, and record the size of a static cluster. move_shard.py has the steps of one move."""

from __future__ import annotations

import shutil
from dataclasses import asdict
from typing import Any, Dict, List, Mapping, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import HoraeDB
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.move_shard import leader_of, read_record
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance import channel, files, plan
from ansible_collections.horaedb.cluster.plugins.module_utils.rebalance.plan import MoveFailed


def check_request(context: Context, named: str, leaving: Sequence[str]) -> Dict[str, List[str]]:
    """Refuse a request that can't work. Return the hosts of an unfinished move, the source first."""
    topology = context.topology
    if not topology.static:
        raise MoveFailed("horaemeta_topology_type is dynamic, so HoraeMeta places the shards itself. Run horaedb.cluster.site after adding a data node.")
    for host in leaving:
        if topology.node(host) is None or len(set(leaving)) >= len(topology.nodes):
            raise MoveFailed("shard_move_leaving contains %s. Name only hosts of the group horaedb, and keep at least one of them." % host)
    record, first = read_record(context), topology.nodes[0]
    for node in topology.nodes:
        if node.name not in record.nodes and node.host not in leaving:
            raise MoveFailed("%s hasn't joined the cluster. Run horaedb.cluster.site first." % node.host)
        if node.wal == "RocksDB":
            raise MoveFailed("horaedb_wal on %s has the type RocksDB, which keeps all shards in the same files. Its shards can't be moved." % node.host)
        if (node.store, node.wal) != (first.store, first.wal):
            raise MoveFailed("%s and %s have different types in horaedb_object_store or horaedb_wal, so no shard can be moved." % (first.host, node.host))
    plan.parse_moves(named, record.shards, [node.host for node in topology.nodes if node.host not in leaving])
    leader_of(context).check_format()
    names = (record.moving.source, record.moving.target) if record.moving else ()
    return {"interrupted": [node.host for node in map(topology.node_named, names) if node]}


def measure_shards(context: Context) -> Dict[str, Any]:
    """Return the size of each shard of this data node, and its free space."""
    shards = [shard for shard, name in read_record(context).shards.items() if name == context.node.name]
    if not shards and not any(map(context.machine.stat, context.data_dirs)):  # an interrupted run has removed the node
        return {"disk": {"sizes": {}, "free": 0}}
    folders = {shard: files.ShardFiles(context.node, shard, tables) for shard, tables in leader_of(context).tables(*shards).items()}
    sizes = {str(shard): files.size_of([*shard_files.stored, *shard_files.logs]) for shard, shard_files in folders.items()}
    return {"disk": {"sizes": sizes, "free": files.free_bytes(context.node)}}


def plan_moves(context: Context, disks: Mapping[str, Mapping[str, Any]], named: str, leaving: Sequence[str]) -> Dict[str, Any]:
    """Return the moves, and print them. disks: the result of measure_shards by host."""
    owners = {int(shard): host for host, disk in disks.items() for shard in disk["sizes"]}
    sizes = {shard: disks[host]["sizes"][str(shard)] for shard, host in owners.items()}
    moves = plan.plan(owners, sizes, {host: disk["free"] for host, disk in disks.items()}, named, leaving)
    context.messages += plan.table(moves) if moves else ["No shard has to move."]
    for host, disk in disks.items():
        if not (named or leaving or disk["sizes"] or any(move.target == host for move in moves)):
            context.warnings.append("%s gets no shard. Check its free space of %s, or set horaedb_shard_moves." % (host, plan.size_text(disk["free"])))
    context.changed = bool(moves) and context.check_mode
    return {"moves": [asdict(move) for move in moves], "hosts": sorted({host for move in moves for host in (move.source, move.target)})}


def find_programs(context: Context) -> Dict[str, List[str]]:
    """Return the packages that the action plugin has to install."""
    return {"packages": [name for name in channel.PROGRAMS if files.roots(context.node) and not shutil.which(name)]}


def assert_empty(context: Context) -> None:
    """Refuse to remove a data node that has a shard."""
    context.renew_lock("remove the data node on %s" % context.host)
    shards = {*leader_of(context).mapped_shards(context.node), *(shard for shard, name in read_record(context).shards.items() if name == context.node.name)}
    if not context.was_down:
        shards.update(HoraeDB(context.node.http, Client()).shards())
    if shards and not context.check_mode:
        raise MoveFailed("%s still has the shards %s, so it wasn't removed. Run the same command again." % (context.host, ", ".join(map(str, sorted(shards)))))


def record_node_count(context: Context) -> None:
    """Write the inventory's number of data nodes into HoraeMeta's record of the cluster, and name the nodes without shards."""
    context.renew_lock("set the node count to %d" % context.topology.node_count)
    context.changed = leader_of(context).set_node_count(context.topology.node_count)
    owners = read_record(context).shards.values()
    empty = [node.host for node in context.topology.nodes if node.name not in owners]
    if empty:
        context.warnings.append("No shard is on %s yet. To move shards there, run: ansible-playbook horaedb.cluster.rebalance" % ", ".join(empty))
